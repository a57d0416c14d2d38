// Admits a gRPC client at its start. A missing topic is created for a producer, and fails a
// consumer. But a client asks for its routes before its settings say which it is. So an
// unknown client gets the route of any topic that it may create, and its settings then decide.

import { withTimeout } from '@samsa/base/with-timeout'
import type { Settings } from '@samsa/proto/grpc/gen/rocketmq'
import { requireCreation } from '../../../protocols/shared/rules/topics.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { answerMs, knownConsumersMax, nameCharsMax } from '../limits.ts'
import { checkShareable } from '../share-groups/settings.ts'
import type { Call, KnownConsumer } from './call.ts'
import { grpcRefusalOf } from './status.ts'

/** The clients whose start fails if their settings are refused. Python's would wait for ever. */
const canBeRefused: readonly string[] = ['JAVA', 'GO', 'GOLANG', 'NODE_JS']

/**
 * Throws unless the client gets a route. After refused settings, Java's client asks for its routes
 * again and reports only that error, so the refusal is repeated here.
 */
export async function admitRoute(call: Call, name: string): Promise<void> {
  const { services, topics } = call.rocketMq
  const consumer = call.connection.consumers.get(call.clientId)
  if (consumer?.refused) await checkConsumer(call, consumer.refused)
  const isForProducer = call.isCreatable(name) && consumer === undefined
  if (!isForProducer || topics.find(name) !== undefined) call.topic('DESCRIBE', name)
  else requireCreation(services, call.caller, topics.wanted(name, 1))
}

/** Creates a producer's topics. Throws for a consumer that cannot be served: see `canBeRefused`. */
export async function admitSettings(call: Call, { publishing, subscription }: Settings) {
  const { topics, services } = call.rocketMq
  for (const name of publishing?.topics.map((one) => call.nameOf(one)) ?? []) {
    if (topics.find(name) !== undefined) continue
    // The client learns of a failure when it sends.
    await attempt(async () => {
      if (call.isCreatable(name)) await call.topicOrNew(name, services.config().numPartitions)
    })
  }
  if (subscription === null) return
  const known = call.connection.consumers.get(call.clientId)
  if (known?.refused === null) return
  if (!canBeRefused.includes(call.language)) return remember(call, { refused: null })
  const names = subscription.subscriptions.map(({ topic }) => call.nameOf(topic))
  const short = (name: string) => name.slice(0, nameCharsMax + 1)
  const missing = names.find((name) => topics.find(name) === undefined)
  const group = short(call.nameOf(subscription.group))
  const refused = { group, topic: missing === undefined ? null : short(missing) }
  remember(call, { refused })
  await checkConsumer(call, refused)
  remember(call, { refused: null })
}

async function attempt(act: () => Promise<void>): Promise<void> {
  await act().catch((error: unknown) => {
    if (grpcRefusalOf(error) === null) throw error
  })
}

function remember({ connection: { consumers }, clientId }: Call, consumer: KnownConsumer): void {
  consumers.set(clientId, consumer)
  const [oldest = ''] = consumers.keys()
  if (consumers.size > knownConsumersMax) consumers.delete(oldest)
}

/**
 * Throws only errors that will not pass by themselves. Remoting consumers that still run in the
 * group are no error: a rolling deployment stops them only after the new consumers have started.
 */
async function checkConsumer(call: Call, { group, topic }: NonNullable<KnownConsumer['refused']>) {
  const { rocketMq } = call
  if (topic !== null) call.topic('DESCRIBE', topic)
  // Without this right, the consumer is told when it asks for messages.
  if (!call.caller.mayQuietly('READ', 'GROUP', group)) return
  checkShareable(rocketMq, group)
  const check = async () => {
    if (await rocketMq.services.isGroupIdTaken(group))
      await rocketMq.groups.share(group, { isCheck: true })
  }
  const checking = check().catch((error: unknown) => error)
  const error = await withTimeout(checking, answerMs, rocketMq.services.timers)
  if (error instanceof BrokerError && error.kafkaError === 'INCONSISTENT_GROUP_PROTOCOL')
    throw error
}
