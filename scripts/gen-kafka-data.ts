// `node scripts/gen-kafka-data.ts JARS ARCHIVE`: fills a node of the Apache Kafka whose jars are in
// that folder, kills it, and packs its directories with its responses, for the tests of the import.

import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { runSamsaAt, samsaOutput } from '../test/support/cli/run-cli.ts'
import { kafkaJs } from '../test/support/conformance/kafkajs-client.ts'
import { freePort } from '../test/support/conformance/ports.ts'
import { propertiesText } from '../test/support/conformance/server.ts'
import { ServerProcess } from '../test/support/conformance/server-process.ts'
import { waitFor } from '../test/support/conformance/wait.ts'

const [jars, archive] = process.argv.slice(2)
if (jars === undefined || archive === undefined) throw new Error('give JARS and ARCHIVE')
const dir = mkdtempSync(join(tmpdir(), 'kafka-data-'))
const port = await freePort([1])
const file = join(dir, 'server.properties')
const settings = {
  'node.id': '1',
  'process.roles': 'broker,controller',
  listeners: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${port + 1}`,
  'controller.listener.names': 'CONTROLLER',
  'controller.quorum.voters': `1@127.0.0.1:${port + 1}`,
  'log.dirs': `${join(dir, 'one')},${join(dir, 'two')}`,
  'metadata.log.dir': join(dir, 'metadata'),
  'metadata.log.max.record.bytes.between.snapshots': '2000',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
  'log.index.size.max.bytes': '1024',
  'log.cleaner.backoff.ms': '500',
  'offsets.topic.num.partitions': '2',
  'offsets.topic.replication.factor': '1',
  'transaction.state.log.num.partitions': '1',
  'transaction.state.log.replication.factor': '1',
  'transaction.state.log.min.isr': '1',
}
const questions = [
  'consume -t orders -p 0 -e --json --isolation read_committed',
  'consume -t orders -p 0 -e --json --isolation read_uncommitted',
  'consume -t orders -p 1 -e --json',
  'consume -t prices -e --json',
  'acl list',
  'quota list',
  'user list',
]
const samsa = (line: string, input = '') => samsaOutput(port, line.split(' '), { input })

async function fill(): Promise<void> {
  await samsa(
    'topic create orders gone --partitions 2 -c retention.ms=-1 -c message.downconversion.enable=false',
  )
  await samsa(
    'topic create prices -c cleanup.policy=compact -c segment.bytes=200 -c min.cleanable.dirty.ratio=0',
  )
  await samsa('topic delete gone')
  await samsa('user add alice', 'the password of alice')
  await samsa('acl add --principal User:alice --topic orders --operation Read')
  await samsa('quota set --user alice consumer_byte_rate=1MB')
  await samsa('produce -t orders -p 1 -z zstd', 'a\nb\nc\n')
  await samsa('consume -t orders -g billing --from-beginning -n 2')
  const kafka = kafkaJs(`127.0.0.1:${port}`)
  const [plain, payer] = [kafka.producer(), kafka.producer({ transactionalId: 'payer' })]
  for (const producer of [plain, payer]) await producer.connect()
  for (const end of ['commit', 'abort', 'commit'] as const) {
    const transaction = await payer.transaction()
    await transaction.send({ topic: 'orders', messages: [{ partition: 0, value: end }] })
    await transaction[end]()
  }
  for (const key of 'axbxcxxxyz')
    await plain.send({ topic: 'prices', messages: [{ key, value: '1' }] })
  for (const producer of [plain, payer]) await producer.disconnect()
  const isCompacted = async () => (await samsa('consume -t prices -e -f %k')) === 'abcxyz'
  await waitFor(isCompacted, { what: 'the cleaner', timeoutMs: 120_000, everyMs: 500 })
}

const java = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-cp', join(jars, '*')]
writeFileSync(file, propertiesText(settings))
const format = ['format', '--cluster-id', 'a2Fma2EtdG8taW1wb3J0IQ', '--config', file]
execFileSync('java', [...java, 'kafka.tools.StorageTool', ...format])
const node = new ServerProcess('java', [...java, 'kafka.Kafka', file], join(dir, 'kafka.log'), {})
try {
  const responses = async () => (await runSamsaAt(port, ['topic', 'list'])).code === 0
  await node.ready(responses, { what: 'Apache Kafka', timeoutMs: 600_000 })
  await fill()
  const expected: Record<string, string> = {}
  for (const question of questions) expected[question] = await samsa(question)
  writeFileSync(join(dir, 'answers.json'), JSON.stringify(expected))
} finally {
  await node.kill9()
}
execFileSync('tar', ['czSf', archive, '-C', dir, 'one', 'two', 'metadata', 'answers.json'])
rmSync(dir, { recursive: true })
