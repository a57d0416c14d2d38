// The admin operations by which `samsa import` adds RocketMQ's topics and groups, with their JSON.
// Names and settings are RocketMQ's.

export const importOperations = {
  topic: 'rocketmq.import-topic',
  group: 'rocketmq.import-group',
} as const

export interface ImportTopic {
  readonly name: string
  readonly queues: number
  readonly perm: number
  /** Such as `message.type=FIFO`. */
  readonly attributes: readonly string[]
  readonly execute: boolean
}

export interface ImportGroup {
  readonly name: string
  /** A SubscriptionGroupConfig. */
  readonly config: Readonly<Record<string, unknown>>
  readonly execute: boolean
}

export interface Imported {
  readonly outcome: 'new' | 'exists' | 'left out'
  readonly remarks: readonly string[]
}
