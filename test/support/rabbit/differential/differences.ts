// The one list of what differs from RabbitMQ. The table in docs/guides/rabbitmq.md is made from it,
// and the differential test fails at any other difference. Those without signs need a restart, a
// plugin, a burst or Kafka's clients, which its sequences do not have.

import * as signs from './signs.ts'
import type { Seen, Situation } from './situation.ts'

export interface Difference {
  readonly topic: string
  readonly samsa: string
  readonly why: string
  readonly overlook?: (seen: Seen, situation: Situation) => void
  readonly explains?: readonly ((situation: Situation) => boolean)[]
}

export const differences: readonly Difference[] = [
  {
    topic: 'restarts',
    samsa:
      'Exchanges, and queues that are not in memory, outlive them even if they are not durable',
    why: 'A rolling restart loses nothing',
  },
  {
    topic: 'dead letters',
    samsa:
      'Those of stored queues are [written at least once](#dead-letters-and-delayed-messages), ' +
      "also for classic queues. A publisher's `x-death` is counted on, as in 3.x. A letter " +
      'begins with no deliveries, and a new routing key removes its `CC`. Letters of different ' +
      'queues have no order, and those of one basic.nack have that of their queue',
    why: 'None is lost, and retries that count in `x-death` end',
    overlook: signs.marksOfDeadLetters,
    explains: [
      signs.isCountOfDeadLetter,
      signs.isOrderOfDeadLetters,
      signs.isOrderOfOneNack,
      signs.isLetterForFullQueue,
    ],
  },
  {
    topic: 'delayed exchanges',
    samsa:
      'Built in, and replicated. No message is returned as unroutable. A due message that a ' +
      'queue refuses [is offered again](#dead-letters-and-delayed-messages)',
    why: "The plugin keeps them on one node's disk",
  },
  {
    topic: 'prefetch',
    samsa:
      'For Celery (py-amqp), basic.qos also changes existing consumers. A consumer that was at ' +
      'its limit has its turn after the others. With `global`, or on several partitions, turns ' +
      'and consumer priorities are approximate, and a TTL of 0 reaches nobody',
    why:
      'Tasks with an ETA hold up no others, and the longest idle consumer gets work first. A ' +
      'shared limit stays exact across nodes, and works on replicated queues, where RabbitMQ ' +
      'refuses `global`',
    explains: [signs.isOtherTurn],
  },
  {
    topic: 'priorities',
    samsa:
      'With `x-max-priority`, a new leader reads the whole backlog, also from the bucket, before ' +
      'it delivers, and a stored queue drops and expires its oldest message first. In other ' +
      'quorum queues, 5 and above go first, and about every third delivery is the oldest message',
    why:
      'A backlog needs no index on disk, a full queue does not drop its most urgent message, ' +
      'and no message starves',
    explains: [signs.isOrderOfHighPriority, signs.isLimitOfPriorityQueue],
  },
  {
    topic: 'full queues',
    samsa:
      '`reject-publish` is exact, also in quorum queues, and a policy with it drops no backlog. ' +
      'A requeued message goes to a waiting consumer before `drop-head` applies',
    why: 'The limit holds, and fewer confirmed messages are dropped',
    explains: [signs.isFullQueue, signs.isRequeueToFullQueue],
  },
  {
    topic: '`x-max-length-bytes`',
    samsa: 'Exact up to 16,000 ready messages, and estimated beyond',
    why: 'A backlog takes no memory',
  },
  {
    topic: 'quorum queues',
    samsa:
      'Requeued messages come in the order in which they were published. Exclusive consumers, ' +
      '`if-empty`, `if-unused` and basic.get beside a single active consumer work. Counts ' +
      'leave out an expired head, and consumers that only hold messages',
    why: 'They behave as classic queues do',
    overlook: signs.countsOfQuorumQueues,
    explains: [signs.isMissingInQuorumQueue, signs.isOrderOfRequeues],
  },
  {
    topic: 'arguments',
    samsa:
      "Classic and quorum queues take each other's. `x-delivery-limit` and `x-max-priority` " +
      'work in both, so a redeclaration must repeat them. `x-consumer-timeout` must be a ' +
      'number. A single active consumer may be exclusive',
    why: 'A queue needs no other type for a feature',
    explains: [signs.isArgumentOfOtherType],
  },
  {
    topic: '`x-expires`, auto-delete',
    samsa:
      "The time starts again at a new leader, and Kafka's consumers are no use of the queue. " +
      "After a consumer's node has gone, deletion waits 30 s; if the leader has gone with all " +
      'consumers, for the next consumer',
    why: 'The failure of a node deletes no queue that is in use',
  },
  {
    topic: '`if-empty`, `if-unused`',
    samsa:
      'Checked just before the deletion, so a message that arrives in between goes with the queue',
    why:
      'They work on replicated queues, where RabbitMQ refuses them, and the check stops no ' +
      'publisher. RabbitMQ, too, confirms and drops a message that meets a deletion',
  },
  {
    topic: 'transactions',
    samsa:
      'Routed at the commit, which is refused if an exchange has gone. Their acks count only if ' +
      'all their messages were stored',
    why: 'A failed commit loses no message, and a deleted queue closes no connection',
    explains: [signs.isRoutedAtCommit, signs.isCommitWithoutQueue],
  },
  {
    topic: 'connection.blocked',
    samsa:
      "For this node's disk and memory. A publisher that waits for another node's, or for one " +
      'queue in memory, is only not read',
    why: 'One full node does not stop all publishers',
  },
  {
    topic: 'headers',
    samsa:
      'Names and routing keys must be UTF-8. `expiration` arrives as it was written. If ' +
      "properties exceed a consumer's frame size, the largest headers are left out of that delivery",
    why: "Kafka's clients can read them, and no message closes its consumers' connections",
    overlook: signs.rewrittenProperties,
  },
  {
    topic: 'policies',
    samsa: "Patterns are RE2's, and may begin with `^(?!...)`",
    why: 'No pattern can stall a node',
  },
  {
    topic: 'a record that cannot be read',
    samsa: 'It stays unacknowledged, with a warning, until a purge or the next leader',
    why: 'Another replica may have it',
  },
  {
    topic: 'STOMP',
    samsa:
      'Every ERROR closes the connection, and a second BEGIN of a transaction is one. ' +
      '`prefetch-count` holds only for its own subscription. ' +
      'UNSUBSCRIBE requeues what is unacknowledged. A MESSAGE has all headers that are numbers ' +
      "or booleans, but not the sender's `receipt` or `transaction`",
    why: 'The standard says so, and no message is stuck or dropped in silence',
    overlook: signs.errorsAndHeadersOfStomp,
    explains: [signs.isStrictStomp, signs.isInheritedPrefetch],
  },
  {
    topic: 'management API',
    samsa:
      'A `get` that requeues leaves the messages as they are. The bindings of what does not ' +
      'exist are 404, and a publish to a full queue is 503. ' +
      'An empty object is never `[]`, a header may be null, and the ' +
      '`properties_key` of a binding is spelt otherwise',
    why: 'Looking does not count towards a delivery limit, and a status says what to do',
    overlook: signs.spellingOfJson,
    explains: [signs.isOtherAnswerOfApi],
  },
  {
    topic: 'refusals',
    samsa:
      'A request with two faults may be refused for the other one. A bad value never causes an ' +
      'internal error',
    why: 'Each names a real fault of the request',
    explains: [signs.isOtherRefusal],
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
  return differences.find(({ explains }) => explains?.some((sign) => sign(situation)))
}

export function differencesTable(): string {
  const rows = differences.map(({ topic, samsa, why }) => `| ${topic} | ${samsa} | ${why} |\n`)
  return `| | in Samsa | why |\n|--|--|--|\n${rows.join('')}`
}
