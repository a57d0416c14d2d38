// The options of `samsa produce` for delayed delivery, expiry, priority and the filters of share
// groups, sent as record headers. Only topics with queue.enable or delivery.target honour these
// headers; for other topics the command fails.

import type { Cluster } from '@samsa/kafka-client/cluster'
import { KafkaError } from '@samsa/kafka-client/errors'
import { heldRecords } from '@samsa/kafka-client/queues/held'
import { partitionOfKey } from '@samsa/kafka-client/records/partitioner'
import type { Producer } from '@samsa/kafka-client/records/producer'
import type { Header } from '@samsa/kafka-client/records/records'
import { parseTimeMs } from '@samsa/kafka-client/time'
import { describeConfigs } from '@samsa/kafka-client/topics/configs'
import {
  duration,
  integer,
  type OptionTable,
  repeated,
  text,
  type Values,
} from '../command/options.ts'
import { CommandError, UsageError } from '../errors.ts'

export const laterOptions = {
  delay: duration('TIME', 'Deliver the records that much later, as 1h; see below.'),
  deliverAt: text('TIME', 'Deliver the records then, as 2026-01-31T18:00:00Z.'),
  delayId: text('NAME', 'By this name they are replaced, or cancelled, until they are delivered.'),
  cancel: repeated('NAME', 'Cancel what waits by this --delay-id. Reads and sends nothing else.'),
  expire: duration('TIME', 'Share groups do not get the records later than that.'),
  priority: integer('N', 'Share groups get records with a higher one first: 0 to 9.', { max: 9 }),
  tag: text('TAG', 'For the filters of share groups.'),
  routingKey: text('WORDS', "The same, as 'order.eu.paid'."),
} satisfies OptionTable

type LaterValues = Values<typeof laterOptions>

export const laterNotes = `\
Delays need queue.enable=true on the topic, or a delivery.target. --expire, --priority, --tag and
--routing-key need queue.enable=true on the topic that workers read.`

/** Throws a UsageError for options that contradict each other. */
export function laterHeaders(options: LaterValues): Header[] {
  const { delay, deliverAt, delayId, cancel, expire, priority, tag, routingKey } = options
  if (delay !== undefined && deliverAt !== undefined) {
    throw new UsageError('give one of --delay and --deliver-at')
  }
  const isLater = delay !== undefined || deliverAt !== undefined
  const others = [delay, deliverAt, delayId, expire, priority, tag, routingKey]
  if (cancel.length > 0 && others.some((one) => one !== undefined)) {
    throw new UsageError('--cancel goes alone')
  }
  if (delayId !== undefined && !isLater) {
    throw new UsageError('--delay-id goes with --delay or --deliver-at')
  }
  const headers: Header[] = []
  const add = (key: string, value: string | number) => {
    headers.push({ key, value: Buffer.from(String(value)) })
  }
  if (delay !== undefined) add('x-delay-ms', delay)
  if (deliverAt !== undefined) add('x-deliver-at', timeMs(deliverAt))
  if (delayId !== undefined) add('x-delay-id', delayId)
  if (expire !== undefined) add('x-ttl-ms', expire)
  if (priority !== undefined) add('x-priority', priority)
  if (tag !== undefined) add('x-tag', tag)
  if (routingKey !== undefined) add('x-routing-key', routingKey)
  return headers
}

function timeMs(input: string): number {
  const parsed = parseTimeMs(input)
  if (parsed !== undefined) return parsed
  throw new UsageError(`--deliver-at '${input}' is not a time: write 2026-01-31T18:00:00Z`)
}

/** Throws if the topic would ignore the headers; passes if the user may not read its configs. */
export async function checkTopic(
  cluster: Cluster,
  topic: string,
  { delay, deliverAt, cancel, expire, priority, tag, routingKey }: LaterValues,
): Promise<void> {
  const isHeld = delay !== undefined || deliverAt !== undefined || cancel.length > 0
  const isForQueues = [expire, priority, tag, routingKey].some((one) => one !== undefined)
  if (!isHeld && !isForQueues) return
  const isQueue = (await configOf(cluster, topic, 'queue.enable')) ?? 'true'
  if (isQueue === 'true') return
  // With delivery.target, the headers are passed on to the target topic.
  if ((await configOf(cluster, topic, 'delivery.target')) !== '') return
  // With queue.enable=false, the records that still wait can be cancelled.
  const question = { name: null, limit: 0 }
  if (cancel.length > 0 && (await heldRecords(cluster, topic, question)) !== null) return
  throw new CommandError(
    `${topic} passes over these options until it is a queue: ` +
      `samsa config set queue.enable=true --topic ${topic}`,
  )
}

/** Empty if the config is not set; undefined if the user may not describe the topic's configs. */
async function configOf(
  cluster: Cluster,
  topic: string,
  name: string,
): Promise<string | undefined> {
  try {
    const [config] = await describeConfigs(cluster, { type: 'topic', name: topic }, [name])
    return config?.value ?? ''
  } catch (error) {
    if (error instanceof KafkaError && error.kafkaError === 'TOPIC_AUTHORIZATION_FAILED') {
      return undefined
    }
    throw error
  }
}

/** The partition that the delay id hashes to; undefined without a delay id, or with a key. */
export function partitionOfName(
  { delayId }: LaterValues,
  key: Buffer | null,
  partitionCount: number,
): number | undefined {
  if (delayId === undefined || key !== null) return undefined
  return partitionOfKey(Buffer.from(delayId), partitionCount)
}

/** Sends the cancellations to every partition, so the user need not know a record's partition. */
export function addCancels(producer: Producer, names: readonly string[]): void {
  for (const name of names) {
    const headers = [
      { key: 'x-delay-id', value: Buffer.from(name) },
      { key: 'x-delay-cancel', value: Buffer.from('1') },
    ]
    for (let partition = 0; partition < producer.partitionCount; partition++) {
      producer.add({ key: null, value: null, headers, timestampMs: undefined, partition })
    }
  }
}
