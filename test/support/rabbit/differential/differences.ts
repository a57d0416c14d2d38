// The one list of what differs from RabbitMQ. The table in docs/reference/RABBITMQ.md is made from
// it, and the differential test fails at any other difference. Those without signs need a restart,
// a plugin, a burst or Kafka's clients, which its sequences do not have.

import * as harmless from './harmless.ts'
import * as signs from './signs.ts'
import type { Seen, Situation } from './situation.ts'

export interface Difference {
  readonly topic: string
  readonly samsa: string
  readonly why: string
  readonly overlook?: (seen: Seen, situation: Situation) => void
  readonly signs?: readonly signs.Sign[]
}

export const differences: readonly Difference[] = [
  {
    topic: 'restarts',
    samsa: 'Exchanges and stored queues survive a restart, even if they are not durable.',
    why: 'A rolling restart loses nothing.',
  },
  {
    topic: 'dead letters',
    samsa:
      'Dead letters of stored queues are [delivered at least ' +
      'once](../guides/rabbitmq-queues.md#handle-dead-letters), also from classic queues. Samsa ' +
      'continues the count in an `x-death` header that a publisher sends, as RabbitMQ 3.x does. ' +
      'A dead letter starts with a delivery count of 0, and a new routing key removes the `CC` ' +
      'header. Dead letters from different queues have no defined order. Dead letters from a ' +
      'single basic.nack keep the order of their queue.',
    why: 'No dead letter is lost, and retry loops that count in `x-death` come to an end.',
    overlook: harmless.marksOfDeadLetters,
    signs: [
      signs.countOfDeadLetter,
      signs.orderOfDeadLetters,
      signs.orderOfOneNack,
      signs.letterForFullQueue,
    ],
  },
  {
    topic: 'delayed exchanges',
    samsa:
      'Delayed exchanges are built in and replicated. No message is returned as unroutable. If ' +
      'a queue refuses a due message, Samsa [tries ' +
      'again](../guides/rabbitmq-queues.md#delay-messages).',
    why: "RabbitMQ's plugin keeps delayed messages on the disk of a single node.",
  },
  {
    topic: 'prefetch',
    samsa:
      'For Celery (py-amqp), basic.qos also changes existing consumers. A consumer that was at ' +
      'its prefetch limit gets its next turn after the other consumers. With a `global` ' +
      'prefetch, or on a topic with several partitions, turns and consumer priorities are ' +
      'approximate, and a message with a TTL of 0 reaches no consumer. A `global` prefetch ' +
      'counts and limits only the deliveries to consumers that acknowledge.',
    why:
      'Tasks with an ETA do not block other tasks, and the consumer that has been idle longest ' +
      'gets work first. A `global` limit stays exact across nodes, and works on replicated ' +
      'queues, where RabbitMQ refuses `global`.',
    signs: [signs.otherTurn, signs.globalPrefetch],
  },
  {
    topic: 'priorities',
    samsa:
      'With `x-max-priority`, a new leader reads the whole backlog, also from the bucket, ' +
      'before delivering. A stored queue drops and expires the oldest message first, whatever ' +
      'its priority. In quorum queues without `x-max-priority`, priorities of 5 and above go ' +
      'first, and about every third delivery is the oldest message.',
    why:
      'A backlog needs no index on disk, a full queue does not drop the most urgent message, ' +
      'and no message starves.',
    signs: [signs.orderOfHighPriority, signs.limitOfPriorityQueue],
  },
  {
    topic: 'full queues',
    samsa:
      '`reject-publish` is exact, also in quorum queues. A policy with `reject-publish` drops ' +
      'no backlog. A requeued message goes to a waiting consumer before `drop-head` applies. ' +
      'In a quorum queue without a delivery limit, requeued messages do not count for the length.',
    why: 'The limit is kept, and fewer confirmed messages are dropped.',
    signs: [
      signs.exactLimit,
      signs.policyThatRefuses,
      signs.requeueToFullQueue,
      signs.requeueBeyondLimit,
    ],
  },
  {
    topic: '`x-max-length-bytes`',
    samsa:
      'The size of a queue is exact up to 16,000 ready messages, and is estimated beyond that.',
    why: 'A backlog takes no memory.',
  },
  {
    topic: 'quorum queues',
    samsa:
      'Requeued messages are delivered in the order of publishing. Exclusive consumers, ' +
      '`if-empty` and `if-unused` work, and so does basic.get on a queue with a single active ' +
      'consumer. Message counts omit expired messages at the head of the queue. Consumer counts ' +
      'omit consumers that only hold unacknowledged messages.',
    why: 'Quorum queues behave like classic queues.',
    overlook: harmless.countsOfQuorumQueues,
    signs: [signs.missingInQuorumQueue, signs.orderOfRequeues],
  },
  {
    topic: 'arguments',
    samsa:
      "Classic and quorum queues accept each other's arguments. `x-delivery-limit` and " +
      '`x-max-priority` work in both types, so a redeclaration must repeat both arguments. ' +
      'With `reject-publish-dlx`, a full quorum queue refuses a message, where RabbitMQ drops ' +
      'the oldest. `x-consumer-timeout` and `x-delivery-limit` must be numbers. A single active ' +
      'consumer may be exclusive.',
    why: 'You do not have to change the queue type to get a feature.',
    signs: [signs.argumentOfOtherType, signs.overflowOfOtherType],
  },
  {
    topic: '`x-expires`, auto-delete',
    samsa:
      'The expiry timer restarts when the leader changes. Kafka consumers do not count as using ' +
      "the queue. After a consumer's node has failed, deletion waits for 30 seconds. If the " +
      'leader failed together with all consumers, deletion waits for the next consumer. ' +
      'Messages that the last consumer gives back can become dead letters before the deletion.',
    why: 'A node failure does not delete a queue that is in use.',
    signs: [signs.letterBeforeAutoDelete],
  },
  {
    topic: '`if-empty`, `if-unused`',
    samsa:
      'The condition is checked just before the deletion. A message that arrives in between is ' +
      'deleted with the queue.',
    why:
      'The conditions work on replicated queues, where RabbitMQ refuses both, and the check ' +
      'blocks no publisher. RabbitMQ also confirms and drops a message that arrives during a ' +
      'deletion.',
  },
  {
    topic: 'transactions',
    samsa:
      'Messages are routed at the commit. The commit is refused if an exchange no longer ' +
      "exists. A transaction's acks take effect only if all messages of the transaction were " +
      'stored.',
    why: 'A failed commit loses no message, and a deleted queue closes no connection.',
    signs: [signs.routedAtCommit, signs.commitWithoutQueue],
  },
  {
    topic: 'connection.blocked',
    samsa:
      'A node sends connection.blocked only for its own disk and memory. If a publisher waits ' +
      'for another node, or for a single in-memory queue, the node stops reading from the ' +
      'connection without this notice.',
    why: 'A single full node does not stop all publishers.',
  },
  {
    topic: 'headers',
    samsa:
      'Header names and routing keys must be UTF-8. `expiration` arrives exactly as the ' +
      "publisher wrote the value. If the properties exceed a consumer's frame size, that " +
      'delivery omits the largest headers.',
    why: "Kafka clients can read the headers, and no message can close a consumer's connection.",
    overlook: harmless.rewrittenProperties,
  },
  {
    topic: 'policies',
    samsa: 'Patterns use the RE2 syntax, and may also begin with `^(?!...)`.',
    why: 'No pattern can stall a node.',
  },
  {
    topic: 'unreadable records',
    samsa:
      'A record that cannot be read stays unacknowledged until a purge or a leader change. The ' +
      'node logs a warning.',
    why: 'Another replica may have an intact copy.',
  },
  {
    topic: 'STOMP',
    samsa:
      'Every ERROR closes the connection. A second BEGIN for the same transaction is an ERROR. ' +
      '`prefetch-count` and a cumulative ACK or NACK apply only to their own subscription. ' +
      'UNSUBSCRIBE requeues ' +
      'unacknowledged messages. A MESSAGE includes all headers that are numbers or booleans, ' +
      "but not the sender's `receipt` or `transaction`.",
    why: 'The standard requires this behavior, and no message gets stuck or is silently dropped.',
    overlook: harmless.errorsAndHeadersOfStomp,
    signs: [
      signs.cumulativeSettlement,
      signs.secondBegin,
      signs.requeueAtUnsubscribe,
      signs.inheritedPrefetch,
    ],
  },
  {
    topic: 'management API',
    samsa:
      'A `get` with requeue leaves the messages unchanged. Listing the bindings of a missing ' +
      'object returns 404, and publishing to a full queue returns 503. An empty object is never ' +
      'written as `[]`, a header may be null, and the `properties_key` of a binding has a ' +
      'different format. The default exchange shows no policy, because none has an effect on it.',
    why:
      'Looking at a message does not count towards a delivery limit, and each status code tells ' +
      'the client what to do.',
    overlook: harmless.spellingOfJson,
    signs: [signs.getWithRequeue, signs.otherResponseOfApi],
  },
  {
    topic: 'refusals',
    samsa:
      'If a request has two faults, Samsa may report a different fault than RabbitMQ. A bad ' +
      'value never causes an internal error.',
    why: 'Each error names a real fault of the request.',
    signs: [signs.otherRefusal],
  },
]

export function withoutHarmless(situation: Situation): Situation {
  for (const { overlook } of differences) {
    overlook?.(situation.ours, situation)
    overlook?.(situation.theirs, situation)
  }
  return situation
}

export function explanationOf(situation: Situation): Difference | undefined {
  return differences.find((one) => one.signs?.some((sign) => signs.explains(sign, situation)))
}

export function differencesTable(): string {
  const rows = differences.map(({ topic, samsa, why }) => `| ${topic} | ${samsa} | ${why} |\n`)
  return `| Subject | Behavior in Samsa | Reason |\n|--|--|--|\n${rows.join('')}`
}
