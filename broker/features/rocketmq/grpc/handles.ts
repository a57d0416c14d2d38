// A receipt handle names one delivery of a message, and so all that any node needs to change its
// lock: `TAG.PARTITION.OFFSET.COUNT`. The tag stands for the topic and the group. Pure.

import { hash } from 'node:crypto'
import type { QueueId } from '../../../protocols/shared/receives/shapes.ts'
import type { Lock } from '../share-groups/locks.ts'

const form = /^([\w-]{8})\.(\d{1,9})\.(\d{1,15})\.([1-9]\d{0,4})$/

/** Returns 1 if the text is not a handle. */
export function deliveryCountOf(handle: string): number {
  return Number(form.exec(handle)?.[4] ?? 1)
}

export class Handles {
  readonly #tag: string

  constructor({ topicId, groupId }: QueueId) {
    this.#tag = hash('sha256', `${topicId}:${groupId}`, 'base64url').slice(0, 8)
  }

  of({ partition, offset, deliveryCount }: Lock): string {
    return `${this.#tag}.${partition}.${offset}.${deliveryCount}`
  }

  /** Null if the text is not a handle of this topic and group. */
  read(handle: string): Lock | null {
    const [, tag, ...numbers] = form.exec(handle) ?? []
    const [partition = 0, offset = 0, deliveryCount = 0] = numbers.map(Number)
    return tag === this.#tag ? { partition, offset, deliveryCount } : null
  }
}
