// Records vectors/: node test/support/admin/record.ts PORT. Needs a new Apache Kafka with one node
// (id 1, broker and controller, listeners PLAINTEXT and CONTROLLER) at that port, formatted with
// --feature eligible.leader.replicas.version=0, and offsets.topic.replication.factor=1.

import { writeFileSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'
import { KafkaClient } from '../kafka-client.ts'
import { play } from './player.ts'

/** Kafka's brokers apply decisions of the controller a little later, and nothing reports that. */
const settleMs = 150
const coordinatorLoadInProgress = 14

const port = Number(process.argv[2])
const client = await KafkaClient.connect({ port })
const responses = await play(
  async (api, version, request) => {
    for (;;) {
      await setTimeout(settleMs)
      const response = await client.send(api, version, request as never)
      const { errorCode } = response as { errorCode?: number }
      if (errorCode !== coordinatorLoadInProgress) return response
    }
  },
  { brokerPort: port },
)
await client.close()
const lines = responses.map((response) => JSON.stringify(response))
const vectors = new URL('vectors/kafka-4.3.1.json', import.meta.url)
writeFileSync(vectors, `[\n${lines.join(',\n')}\n]\n`)
