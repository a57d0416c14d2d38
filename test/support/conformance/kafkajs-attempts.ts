// Runs the `attempts` of log-ins.ts with kafkajs.

import { Kafka, type KafkaConfig, logLevel } from 'kafkajs'
import { elsewhere, type Outcomes } from './log-ins.ts'

/** Kafka's name of the error, which kafkajs stores in different places. */
function codeOf(error: unknown): string {
  const { type, errors, cause, message } = error as {
    readonly type?: string
    readonly errors?: readonly unknown[]
    readonly cause?: unknown
    readonly message: string
  }
  if (type !== undefined) return type
  const inner = errors?.[0] ?? cause
  return inner === undefined ? message : codeOf(inner)
}

const outcomeOf = (action: Promise<unknown>) => action.then(() => 'NONE', codeOf)

export async function attemptWithKafkaJs(config: KafkaConfig, prefix: string): Promise<Outcomes> {
  // Other brokers learn of a new topic a little later.
  const retry = { initialRetryTime: 50, maxRetryTime: 1_000, retries: 8 }
  const kafka = new Kafka({ logLevel: logLevel.NOTHING, retry, ...config })
  const admin = kafka.admin()
  const producer = kafka.producer()
  await Promise.all([admin.connect(), producer.connect()])
  const create = (topic: string) =>
    outcomeOf(admin.createTopics({ topics: [{ topic }], waitForLeaders: true }))
  const configure = (name: string) => {
    const configEntries = [{ name: 'retention.ms', value: '3600000' }]
    // Resource type 2 is a topic.
    return outcomeOf(
      admin.alterConfigs({ validateOnly: false, resources: [{ type: 2, name, configEntries }] }),
    )
  }
  const produce = (topic: string) =>
    outcomeOf(producer.send({ topic, messages: [{ value: 'by kafkajs' }] }))
  const own = `${prefix}-kafkajs`
  try {
    return {
      'create a topic': await create(own),
      'configure it': await configure(own),
      produce: await produce(own),
      'consume in a group': await consume(kafka, own, own),
      'create a topic elsewhere': await create(`${elsewhere}-kafkajs`),
      'configure one elsewhere': await configure(elsewhere),
      'produce elsewhere': await produce(elsewhere),
      'consume elsewhere': await consume(kafka, elsewhere, own),
      'consume in a group elsewhere': await consume(kafka, own, elsewhere),
    }
  } finally {
    await Promise.all([admin.disconnect(), producer.disconnect()])
  }
}

/** Resolves with the first record. */
async function consume(kafka: Kafka, topic: string, groupId: string): Promise<string> {
  const consumer = kafka.consumer({ groupId })
  const outcome = Promise.withResolvers<string>()
  consumer.on('consumer.crash', ({ payload }) => outcome.resolve(codeOf(payload.error)))
  try {
    await consumer.connect()
    await consumer.subscribe({ topic, fromBeginning: true })
    const eachMessage = async () => outcome.resolve('NONE')
    await consumer.run({ eachMessage })
    return await outcome.promise
  } catch (error) {
    return codeOf(error)
  } finally {
    await consumer.disconnect()
  }
}
