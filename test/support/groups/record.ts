// Records vectors/: node test/support/groups/record.ts PORT. Needs a new Apache Kafka with one node
// at that port, with offsets.topic.replication.factor=1 and the scenario's settings.

import { writeFileSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'
import { KafkaClient } from '../kafka-client.ts'
import { playGroups } from './player.ts'

/** Time for Kafka to process a request whose response is delayed; nothing reports that. */
const settleMs = 200
const coordinatorErrors = [14, 15, 16]

const port = Number(process.argv[2])
const clients = new Map<string, KafkaClient>()

async function connected(name: string): Promise<KafkaClient> {
  const client = clients.get(name) ?? (await KafkaClient.connect({ port, clientId: name }))
  clients.set(name, client)
  return client
}

/** Waits for __consumer_offsets, which Kafka creates on the first coordinator lookup. */
async function coordinatorIsThere(): Promise<void> {
  const client = await connected('admin')
  for (;;) {
    await setTimeout(settleMs)
    const found = await client.send('findCoordinator', 3, { key: 'j', keyType: 0 })
    const groups = await client.send('listGroups', 5, { statesFilter: [], typesFilter: [] })
    if (found.errorCode === 0 && !coordinatorErrors.includes(groups.errorCode)) return
  }
}

await coordinatorIsThere()
const responses = await playGroups(
  async (name, api, version, request) => {
    const client = await connected(name)
    return client.send(api, version, request as never)
  },
  { brokerPort: port, settle: () => setTimeout(settleMs) },
)
for (const client of clients.values()) await client.close()
const lines = responses.map((response) => JSON.stringify(response))
const vectors = new URL('vectors/kafka-4.3.1.json', import.meta.url)
writeFileSync(vectors, `[\n${lines.join(',\n')}\n]\n`)
