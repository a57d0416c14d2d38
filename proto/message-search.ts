// The admin operations by which the console finds messages by a key or an id, with their JSON.

export const searchOperations = { find: 'rocketmq.find', read: 'rocketmq.read' } as const

export interface FindMessages {
  readonly topic: string
  /** A message's id, one of its keys, or the key of its record. */
  readonly text: string
  readonly beginMs: number
  readonly endMs: number
  readonly limit: number
  /** A partition that is not listed is searched from its end. */
  readonly before: readonly (readonly [partition: number, offset: number])[]
}

export interface FoundMessages {
  /** Newest first. `batch` has the record, in base64. */
  readonly messages: readonly { partition: number; isWaiting: boolean; batch: string }[]
  /** Older messages may match, too. */
  readonly isFull: boolean
  /** Why a message may be missing; null if all of the topic was searched. */
  readonly problem: string | null
}

/** The response is a batch in base64, or null. */
export interface ReadMessage {
  readonly topic: string
  readonly partition: number
  readonly offset: number
}
