// The AMQP events of a history. A message is `publisher:number`. Each connection has a new name.

/** Every message goes to the first two; the third gets what is rejected in the first. */
export const amqpQueues = ['amqp-work', 'amqp-audit', 'amqp-dead'] as const
export type AmqpQueue = (typeof amqpQueues)[number]

export type AmqpHappening =
  | { readonly type: 'amqpPublished'; readonly message: string }
  | { readonly type: 'amqpConfirmed'; readonly message: string; readonly node: number }
  | {
      readonly type: 'amqpDelivered'
      readonly message: string
      readonly queue: AmqpQueue
      readonly consumer: string
      readonly isRedelivered: boolean
    }
  | {
      /** The consumer has sent this answer. AMQP does not tell whether it arrives. */
      readonly type: 'amqpAnswered'
      readonly message: string
      readonly queue: AmqpQueue
      readonly response: 'ack' | 'requeue' | 'reject'
    }
