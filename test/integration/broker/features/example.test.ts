// A feature is a folder and a row: test/support/example-feature on a real node, whose source
// differs from the release's only by that row.

import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { errorByCode } from '@samsa/proto/kafka/errors'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { runSamsaAt, samsaOutput } from '../../../support/cli/run-cli.ts'
import { SamsaProcess } from '../../../support/cli/samsa-process.ts'
import { freePort } from '../../../support/conformance/ports.ts'
import { waitFor } from '../../../support/conformance/wait.ts'
import { KafkaClient } from '../../../support/kafka-client.ts'

const dir = mkdtempSync(join(tmpdir(), 'samsa-example-feature-'))
const [port, notesPort] = [await freePort(), await freePort()]
let node: SamsaProcess

beforeAll(async () => {
  const settings = {
    'node.id': 1,
    'process.roles': 'broker,controller',
    'log.dirs': join(dir, 'data'),
    listeners: `PLAINTEXT://127.0.0.1:${port},NOTES://127.0.0.1:${notesPort}`,
    'samsa.listener.protocol.map': 'NOTES:notes',
    'samsa.notes.prefix': 'file:',
    'samsa.audit.events': 'change,denied',
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': true,
  }
  const file = join(dir, 'server.properties')
  writeFileSync(
    file,
    Object.entries(settings)
      .map(([key, value]) => `${key}=${value}\n`)
      .join(''),
  )
  const withRow = ['--import', './test/support/example-feature/add-row.ts']
  node = new SamsaProcess(process.execPath, ...withRow, 'cli/main.ts', 'node', '--config', file)
  await node.ready()
}, 90_000)

afterAll(async () => {
  expect(await node.stop()).toBe(0)
  rmSync(dir, { recursive: true })
})

async function operation(name: string, body: string) {
  const client = await KafkaClient.connect({ port })
  onTestFinished(() => client.close())
  const { samsaOperation: response } = await client.send('describeCluster', 2, {
    includeClusterAuthorizedOperations: false,
    samsaOperation: { name, body: Buffer.from(body) },
  })
  return response?.body
    ? JSON.parse(response.body.toString())
    : errorByCode(response?.errorCode ?? -1).name
}

const logged = (pattern: RegExp) =>
  waitFor(() => pattern.test(node.stdout + node.stderr), {
    what: `a line like ${pattern}`,
    timeoutMs: 30_000,
  })

it('has a listener, a config and an admin operation that write to its topic', async () => {
  const socket = connect(notesPort, '127.0.0.1')
  onTestFinished(() => void socket.destroy())
  socket.write('first\n')
  expect(String(await once(socket, 'data'))).toBe('0\n')

  await samsaOutput(port, ['config', 'set', '--all-brokers', 'samsa.notes.prefix=dynamic:'])
  expect(await operation('notes.add', '"second"')).toEqual({ offset: 1 })
  await logged(/"change":"note added"/)
  const notes = await samsaOutput(port, [
    'consume',
    '__notes',
    '--from-beginning',
    '--max-messages',
    '2',
  ])
  expect(notes).toBe('file:first\ndynamic:second\n')
})

it('has an internal topic that is created and protected as its row says', async () => {
  await operation('notes.add', '"any"')
  expect(await samsaOutput(port, ['topic', 'describe', '__notes'])).toContain('12345')
  const refusals = [
    await runSamsaAt(port, ['produce', '__notes'], { input: 'forged\n' }),
    await runSamsaAt(port, ['topic', 'alter', '__notes', '--partitions', '2', '--yes']),
    await runSamsaAt(port, ['topic', 'create', 'in', '--config', 'delivery.target=__notes']),
  ]
  expect(refusals.map(({ stderr }) => stderr)).toEqual([
    expect.stringMatching(/INVALID_TOPIC/),
    expect.stringContaining('fixed number of partitions'),
    expect.stringContaining("cannot be the internal topic '__notes'"),
  ])
})

it.each([
  ['notes.remove', '1', 'UNSUPPORTED_VERSION'],
  ['notes.add', '{', 'INVALID_REQUEST'],
  ['notes.add', '1', 'INVALID_REQUEST'],
])('refuses the operation %s with the body %s', async (name, body, error) => {
  expect(await operation(name, body)).toBe(error)
})

it("refuses an operation to a caller without its row's right, and records that", async () => {
  await samsaOutput(port, [
    'acl',
    'add',
    '--on-cluster',
    '--principal',
    'User:other',
    '--operation',
    'Alter',
  ])
  expect(await operation('notes.add', '"third"')).toBe('CLUSTER_AUTHORIZATION_FAILED')
  await logged(/"event":"denied".*"operation":"ALTER"/)
})
