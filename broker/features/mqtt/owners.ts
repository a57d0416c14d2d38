// Whose claim to a client id counts. A session belongs to its user, but not to one who is
// anonymous, has been removed, or has no right at all. Keeps nothing.

import type { MetadataImage } from '@samsa/controller/image'
import { hasPassword } from '@samsa/controller/scram-credentials'
import { Caller, type CallerServices } from '../../protocols/shared/rules/caller.ts'
import type { Actor } from './rights.ts'

export interface OwnersServices extends CallerServices {
  metadata(): MetadataImage
}

const anonymous = 'User:ANONYMOUS'

export class Owners {
  readonly #services: OwnersServices

  constructor(services: OwnersServices) {
    this.#services = services
  }

  hasRights(actor: Actor): boolean {
    return new Caller(this.#services, actor).hasRights()
  }

  mayTakeOver(incoming: Actor, holder: Actor): boolean {
    if (incoming.principal === holder.principal) return true
    if (!this.hasRights(incoming)) return false
    return holder.principal === anonymous || this.#isRemoved(holder) || !this.hasRights(holder)
  }

  #isRemoved({ principal, isStoredUser }: Actor): boolean {
    const name = principal.slice('User:'.length)
    return isStoredUser === true && !hasPassword(this.#services.metadata(), name)
  }
}

/** A device that is given a user keeps its queued messages; each is checked when it is sent. */
export function mayResume(incoming: Actor, holder: Actor): boolean {
  return holder.principal === incoming.principal || holder.principal === anonymous
}

/**
 * To whose share of the memory a session counts. Those that end with their connections have a share
 * of their own, or the abandoned sessions of a user would lock its working clients out.
 */
export function holderOf(client: {
  readonly actor: Actor
  readonly expirySeconds: number
}): string {
  const { principal } = client.actor
  return client.expirySeconds > 0 ? principal : `clean ${principal}`
}
