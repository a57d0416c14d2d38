// Rows of `npm run bench -- scale`: changes that concern thousands of topics at once, and how long
// each holds up a producer of another topic.

import { KafkaClient } from '../test/support/kafka-client.ts'
import { besideBystander } from './bystander.ts'
import { check, fillPartitions } from './scale-clients.ts'
import { createTopic } from './topics.ts'

const timeoutMs = 300_000
const topicsPerRequest = 1000
const brokerResource = 4
const setOperation = 0
const toHighWatermark = -1

export async function measureChanges(port: number, count: number): Promise<void> {
  const place = await createTopic(port, 'bystander', { partitions: 1, replicas: 1 })
  const client = await KafkaClient.connect({ port })
  const names = Array.from({ length: count }, (_, index) => `changed-${index}`)
  const changes = {
    'created, with a record in each': () => createAll(client, names),
    'a change of log.retention.ms': () => changeRetention(client),
    'DeleteRecords for all': () => deleteRecords(client, names),
  }
  for (const [title, change] of Object.entries(changes)) {
    const beganMs = performance.now()
    const { bystanderLongestMs } = await besideBystander(place, change)
    const seconds = ((performance.now() - beganMs) / 1000).toFixed(2)
    const waits = `a producer waits at most ${bystanderLongestMs.toFixed(0)} ms`
    console.log(`${count} topics, ${title}: ${seconds} s; ${waits}`)
  }
  await client.close()
}

async function createAll(client: KafkaClient, names: readonly string[]): Promise<void> {
  const settings = { numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }
  for (let from = 0; from < names.length; from += topicsPerRequest) {
    const topics = names.slice(from, from + topicsPerRequest).map((name) => ({ name, ...settings }))
    check('CreateTopics', (await client.send('createTopics', 7, { topics, timeoutMs })).topics)
  }
  for (const name of names) await fillPartitions(client, name, 1)
}

async function changeRetention(client: KafkaClient): Promise<void> {
  const configs = [{ name: 'log.retention.ms', value: '86400000', configOperation: setOperation }]
  const resources = [{ resourceType: brokerResource, resourceName: '', configs }]
  const response = await client.send('incrementalAlterConfigs', 1, {
    resources,
    validateOnly: false,
  })
  check('IncrementalAlterConfigs', response.responses)
}

async function deleteRecords(client: KafkaClient, names: readonly string[]): Promise<void> {
  const partitions = [{ partitionIndex: 0, offset: toHighWatermark }]
  const topics = names.map((name) => ({ name, partitions }))
  const response = await client.send('deleteRecords', 2, { topics, timeoutMs })
  for (const topic of response.topics) check('DeleteRecords', topic.partitions)
}
