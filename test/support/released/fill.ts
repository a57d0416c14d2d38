// Fills a cluster with every kind of user data, using clients and commands.

import kafkajs from 'kafkajs'
import { runSamsa, samsaOutput } from '../cli/run-cli.ts'
import { kafkaJs } from '../conformance/kafkajs-client.ts'

const topic = 'orders'
const compacted = 'state'
const codecs = ['none', 'gzip', 'snappy', 'lz4', 'zstd']

export async function fill(bootstrap: string): Promise<void> {
  const samsa = (args: readonly string[], input = '') => samsaOutput(bootstrap, args, { input })
  const small = ['--config', 'segment.bytes=1048576', '--config', 'retention.ms=-1']
  await samsa(['topic', 'create', topic, '--partitions', '3', ...small])
  await samsa(['topic', 'create', compacted, '--config', 'cleanup.policy=compact'])
  for (const codec of codecs) {
    const records = Array.from({ length: 300 }, (_, index) =>
      JSON.stringify({
        key: `key-${index % 50}`,
        value: `${codec} record ${index}`,
        headers: [{ key: 'codec', value: codec }],
      }),
    )
    const how = ['--format', 'json', '--compression', codec, '--quiet']
    await samsa(['produce', '--topic', topic, ...how], `${records.join('\n')}\n`)
  }
  const states = Array.from({ length: 200 }, (_, index) => `key-${index % 7}:state ${index}`)
  const keyed = ['--key-separator', ':', '--quiet']
  await samsa(['produce', '--topic', compacted, ...keyed], `${states.join('\n')}\n`)
  await transact(bootstrap)
  await commit(bootstrap)
  await samsa(['user', 'add', 'alice', '--mechanism', 'SCRAM-SHA-256'], 'the password of alice\n')
  await samsa(['quota', 'set', '--user', 'alice', 'producer_byte_rate=5MB'])
  await samsa(['config', 'set', '--topic', topic, 'max.message.bytes=2000000'])
  // The command fails if the cluster has no authorizer.
  const acl = ['--principal', 'User:alice', '--topic', topic, '--operation', 'Read']
  await runSamsa(['acl', 'add', ...acl, '--bootstrap-server', bootstrap])
}

/** One transaction that is committed, one that is aborted, and one that is left open. */
async function transact(bootstrap: string): Promise<void> {
  const kafka = kafkaJs(bootstrap)
  for (const end of ['commit', 'abort', 'open'] as const) {
    const producer = kafka.producer({
      transactionalId: `transaction-${end}`,
      idempotent: true,
      maxInFlightRequests: 1,
      transactionTimeout: 600_000,
    })
    await producer.connect()
    const transaction = await producer.transaction()
    const messages = Array.from({ length: 20 }, (_, index) => ({ value: `${end} ${index}` }))
    await transaction.send({ topic, messages, compression: kafkajs.CompressionTypes.GZIP })
    if (end === 'commit') await transaction.commit()
    if (end === 'abort') await transaction.abort()
    await producer.disconnect()
  }
}

async function commit(bootstrap: string): Promise<void> {
  const admin = kafkaJs(bootstrap).admin()
  await admin.connect()
  for (const [groupId, offset] of [
    ['billing', 100],
    ['audit', 7],
  ] as const) {
    const partitions = [0, 1, 2].map((partition) => ({ partition, offset: String(offset) }))
    await admin.setOffsets({ groupId, topic, partitions })
  }
  await admin.disconnect()
}
