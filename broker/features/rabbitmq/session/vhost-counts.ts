// Counts and limits the channels or consumers of each vhost on this node, and of each user there.

import { UserShares } from '../../../runtime/user-shares.ts'
import { MessagingError } from '../errors.ts'
import { type Rights, withoutRights } from '../rights.ts'
import type { Actor } from '../topology/model.ts'
import { nameOf } from '../topology/user-settings.ts'
import { channelsWithoutRightsMax } from './limits.ts'

export class VhostCounts {
  total = 0
  /** Also those that have ended. */
  added = 0
  readonly #what: string
  readonly #countMax: number
  readonly #rights: Pick<Rights, 'hasAny'>
  readonly #byVhost = new Map<string, UserShares>()

  constructor(what: 'channels' | 'consumers', countMax: number, rights: Pick<Rights, 'hasAny'>) {
    this.#what = what
    this.#countMax = countMax
    this.#rights = rights
  }

  /** `userMax` counts for all vhosts together. */
  add(actor: Actor, userMax?: number): void {
    const { vhost, principal } = actor
    if (userMax !== undefined && this.#heldBy(principal) >= userMax) {
      throw new MessagingError(
        'NOT_ALLOWED',
        `number of ${this.#what} opened for user '${nameOf(principal)}' has reached the maximum ` +
          `allowed user limit of (${userMax})`,
      )
    }
    const shares = this.#byVhost.get(vhost) ?? new UserShares(this.#countMax)
    if (shares.heldBy(principal) >= channelsWithoutRightsMax && !this.#rights.hasAny(actor)) {
      throw withoutRights(actor, `more than ${channelsWithoutRightsMax} ${this.#what}`)
    }
    if (!shares.tryTake(principal, 1)) {
      throw new MessagingError(
        'NOT_ALLOWED',
        `number of ${this.#what} in vhost '${vhost}' on this node has reached the maximum ` +
          `allowed limit of (${this.#countMax}): close some, or connect to another node`,
      )
    }
    this.#byVhost.set(vhost, shares)
    this.total++
    this.added++
  }

  remove({ vhost, principal }: Actor): void {
    const shares = this.#byVhost.get(vhost)
    shares?.give(principal, 1)
    if (shares?.total === 0) this.#byVhost.delete(vhost)
    this.total--
  }

  #heldBy(principal: string): number {
    return [...this.#byVhost.values()].reduce((sum, shares) => sum + shares.heldBy(principal), 0)
  }
}
