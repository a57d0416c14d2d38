// The links to the leaders of followed partitions, one per broker.

import type { BrokerId, MetadataDelta } from '@samsa/controller/image'
import type { PeerLink, PeerLinks } from '../partition/replica/peer-link.ts'
import { LeaderLink, type LeaderLinkOptions } from './leader-link.ts'

export type ReplicationClientOptions = Omit<LeaderLinkOptions, 'leaderId'>

export class ReplicationClient implements PeerLinks {
  readonly #options: ReplicationClientOptions
  readonly #links = new Map<BrokerId, LeaderLink>()

  constructor(options: ReplicationClientOptions) {
    this.#options = options
  }

  linkTo(leaderId: BrokerId): PeerLink {
    let link = this.#links.get(leaderId)
    if (link === undefined) {
      link = new LeaderLink({ ...this.#options, leaderId })
      this.#links.set(leaderId, link)
    }
    return link
  }

  /** Call for each metadata change. */
  onMetadata({ brokersChanged, changedConfigs }: MetadataDelta): void {
    if (brokersChanged) for (const link of this.#links.values()) link.refresh()
    if (changedConfigs.size === 0) return
    const topics = new Set(
      [...changedConfigs].flatMap((key) => (key.startsWith('topic:') ? [key.slice(6)] : [])),
    )
    for (const link of this.#links.values()) link.onConfigs(topics)
  }

  close(): void {
    for (const link of this.#links.values()) link.close()
    this.#links.clear()
  }
}
