// The topics and groups that the brokers list for a user. Cached for `seenKeptMs`, however many
// views and requests need them.

import { setTimeout } from '@samsa/base/timers'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { type ListedGroup, listGroups } from '@samsa/kafka-client/groups/groups'
import { seenKeptMs } from '../limits.ts'
import { Listings } from './listings.ts'

export class Seen {
  /** The queue for requests about all topics; shared by all users, and used by routes, too. */
  readonly listings: Listings
  readonly #topics: Kept<ReadonlySet<string>>
  readonly #groups: Kept<readonly ListedGroup[]>

  constructor(cluster: Cluster, listings = new Listings()) {
    this.listings = listings
    this.#topics = new Kept(async () => {
      return await listings.run(
        async () => new Set((await cluster.listTopics()).map(({ name }) => name)),
      )
    })
    this.#groups = new Kept(async () => await listGroups(cluster))
  }

  async topics(): Promise<ReadonlySet<string>> {
    return await this.#topics.get()
  }

  async groups(): Promise<readonly ListedGroup[]> {
    return await this.#groups.get()
  }

  /** Clears the cache, so that a change is visible at once. */
  forget(): void {
    this.#topics.forget()
    this.#groups.forget()
  }
}

/** A cached value that is dropped when it expires, so that idle sessions hold no lists. */
class Kept<T> {
  readonly #call: () => Promise<T>
  #value: Promise<T> | undefined

  constructor(call: () => Promise<T>) {
    this.#call = call
  }

  async get(): Promise<T> {
    if (this.#value !== undefined) return await this.#value
    const value = this.#call()
    this.#value = value
    const forget = () => {
      if (this.#value === value) this.#value = undefined
    }
    value.then(() => setTimeout(forget, seenKeptMs).unref(), forget)
    return await value
  }

  forget(): void {
    this.#value = undefined
  }
}
