// `samsa backup`, `samsa topic restore`, and what other commands and the console say of a bucket.

import { execFile } from 'node:child_process'
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { problemsIn } from '@samsa/console/history/problems'
import { takeSurvey } from '@samsa/console/history/survey'
import { findRoute } from '@samsa/console/http/routes'
import { routes } from '@samsa/console/routes'
import { Cluster } from '@samsa/kafka-client/cluster'
import { readRecord } from '@samsa/kafka-client/records/record-pages'
import { expect, it, onTestFinished, vi } from 'vitest'
import { runSamsa, runSamsaAt, samsaOutput, succeeded } from '../../support/cli/run-cli.ts'
import { SamsaProcess } from '../../support/cli/samsa-process.ts'
import { freePort } from '../../support/conformance/ports.ts'
import { propertiesText } from '../../support/conformance/server.ts'
import { callOf } from '../../support/console/call.ts'
import { keyFile } from '../../support/disk/encryption.ts'
import { checkout, codeBlocksOf } from '../../support/docs/code-blocks.ts'
import { notExplainedOnce } from '../../support/docs/metrics.ts'
import { startShellSamsa } from '../../support/docs/shell-samsa.ts'
import { startTestNode } from '../../support/node.ts'
import {
  eventually,
  keysIn,
  makeBucket,
  startTieredNode,
} from '../../support/tiering/tiered-node.ts'

vi.setConfig({ testTimeout: 240_000 })

const tiered = '-c remote.storage.enable=true'
const failed = (text: string) => ({ code: 1, stderr: expect.stringContaining(text) })

function commandsAt(port: number, ...more: string[]) {
  const run = (line: string, input = '') =>
    runSamsaAt(port, [...line.split(' '), ...more], { input })
  const ok = async (line: string, input = '') => succeeded(await run(line, input))
  return { run, ok, out: async (line: string) => (await ok(line)).stdout }
}

it('runs the first block of operating/backups.md', async () => {
  const [cwd, port] = [makeBucket(), await freePort([5_000, 10_000, 15_000, 20_000])]
  const shell = await startShellSamsa(join(cwd, 'bin'))
  const PATH = `${shell.folder}:${process.env['PATH']}`
  const env = { PATH, SAMSA_BOOTSTRAP_SERVER: `127.0.0.1:${port}` }
  let dev: SamsaProcess | undefined
  onTestFinished(async () => {
    shell.close()
    await dev?.stop()
  }, 60_000)
  let printed = ''
  for (const line of codeBlocksOf('docs/operating/backups.md')[0]?.text.trim().split('\n') ?? []) {
    if (line.startsWith('# stop')) await dev?.stop()
    else if (line.startsWith('samsa dev')) {
      const script = line.replace('samsa dev', `cd "$0" && exec "$@" dev --port ${port}`)
      const samsa = [process.execPath, join(checkout, 'cli/from-source.js')]
      dev = new SamsaProcess('bash', '-c', script, cwd, ...samsa)
      await dev.ready()
    } else {
      const script = `exec < /dev/null; ${line}`
      printed = (await promisify(execFile)('bash', ['-c', script], { cwd, env })).stdout
    }
  }
  expect(printed).toBe('hello\n')
  const status = await samsaOutput(port, ['backup', 'status'])
  expect(status).toMatch(/^Restored \d+ topic[^]*samsa\.restore\.retired\.clusters$/m)
})

it('backs up records and positions, and names what it leaves out', async () => {
  const bucket = makeBucket()
  // Rounds are so rare that only the command can have uploaded anything.
  const old = await startTieredNode(bucket, [
    'remote.log.manager.task.interval.ms=60000',
    'samsa.backup.all.topics.enable=false',
  ])
  const { ok, out } = commandsAt(old.node.port)
  await ok(`topic create events ${tiered}`)
  await ok(`topic create frozen ${tiered} -c remote.log.copy.disable=true`)
  await ok('topic create plain')
  for (const topic of ['events', 'frozen']) await ok(`produce ${topic}`, 'read\n')
  await ok('consume events -e -g billing')
  await ok('produce events', 'unread\n')
  const { stderr } = await ok('backup now')
  expect(stderr).toMatch(/topic plain: not backed up.*\ntopic frozen: uploads are paused/)
  expect(await out('backup status --check')).toMatch(/^events +tiered +(\d+) B +\1 B +0 B +\d/m)
  const metrics = await (await fetch(`http://127.0.0.1:${old.node.httpPort}/metrics`)).text()
  expect(notExplainedOnce(metrics, 'docs/reference/METRICS.md')).toEqual([])
  await old.close()

  const { node } = await startTieredNode(bucket, ['samsa.restore.from=latest'])
  expect(await commandsAt(node.port).out('consume events -e -g billing')).toBe('unread\n')
})

it('restores deleted topics with their last records', async () => {
  const { run, ok, out } = commandsAt((await startTieredNode(makeBucket())).node.port)
  const kinds = { first: tiered, second: '-c cleanup.policy=compact' }
  for (const [value, config] of Object.entries(kinds)) {
    await ok(`topic create events -p 2 ${config}`)
    await ok('produce events -k key', `${value}\n`)
    expect((await ok('topic delete events')).stderr).toMatch(/restore events' .* until \S+Z\n$/)
  }
  const plan = await ok('topic restore events')
  expect(plan.stderr).toContain('lost: the positions of its groups')
  expect(await out('topic list')).not.toContain('events')
  await ok('topic restore events --execute')
  expect(await out('consume events -e')).toBe('second\n')
  const id = /deleted earlier: (\S+)/.exec(plan.stderr)?.[1]
  expect(await out('backup status')).toContain(id)
  expect(await run('topic restore events --execute')).toMatchObject(failed('--as NAME'))
  expect(await run('topic restore events --id other')).toMatchObject(failed('no deleted topic'))
  await ok(`topic restore events --id=${id} --as before --execute`)
  expect(await out('consume before -e')).toBe('first\n')

  const definitions = join(makeBucket(), 'definitions.json')
  writeFileSync(definitions, JSON.stringify({ queues: [{ vhost: '/', name: 'jobs' }] }))
  await ok(`import --rabbitmq ${definitions} --execute --request-timeout 180s`)
  await ok(`topic alter jobs ${tiered}`)
  await ok('produce jobs', 'last\n')
  await ok('queue delete jobs')
  await expect.poll(() => out('topic restore jobs'), { timeout: 60_000 }).toContain('jobs')
  await ok('topic restore jobs --execute')
  expect(await out('consume jobs -e')).toBe('last\n')
})

it('undoes a trim, a purge and a deletion of plain topics, and erases on demand', async () => {
  const bucket = makeBucket()
  const { node, client } = await startTieredNode(bucket)
  const { run, ok, out } = commandsAt(node.port)
  await ok('topic create events')
  await ok('produce events', 'a\nb\n')
  await ok('topic trim events --before end')
  await ok('topic restore events --as trimmed --execute')
  expect(await out('consume trimmed -e')).toBe('a\nb\n')

  await ok('produce events', 'last\n')
  await client.send('deleteTopics', 1, { topicNames: ['events'], timeoutMs: 30_000 })
  await ok('topic create events')
  await ok('produce events', 'new\n')
  await ok('topic restore events --as deleted --execute')
  expect([await out('consume deleted -e'), await out('consume events -e')]).toEqual([
    'last\n',
    'new\n',
  ])

  const definitions = join(makeBucket(), 'definitions.json')
  writeFileSync(definitions, JSON.stringify({ queues: [{ vhost: '/', name: 'jobs' }] }))
  await ok(`import --rabbitmq ${definitions} --execute --request-timeout 180s`)
  await ok('produce jobs', 'secret\n')
  await eventually(async () => {
    await ok('queue purge jobs')
    expect(await out('backup status')).toMatch(/^jobs +\S+ +purge /m)
  })
  await ok('queue delete jobs')
  const hasSecret = () =>
    keysIn(bucket).some((key) => readFileSync(join(bucket, key)).includes('secret'))
  await eventually(() => expect(hasSecret()).toBe(true))
  expect(await run('backup erase jobs')).toMatchObject({
    code: 0,
    stderr: expect.stringContaining(' erased;'),
  })
  await eventually(() => expect(hasSecret()).toBe(false))
  expect(await run('topic restore jobs')).toMatchObject(failed('no deleted topic'))
})

it('verifies and mends objects, and removes a cluster that is gone', async () => {
  const [bucket, keys] = [makeBucket(), join(makeBucket(), 'keys')]
  writeFileSync(keys, keyFile('one'), { mode: 0o600 })
  const encrypted = `samsa.bucket.encryption.key.file=${keys}`
  const old = await startTieredNode(bucket, [encrypted])
  const { run, ok } = commandsAt(old.node.port)
  await ok('topic create plain')
  await ok(`topic create events ${tiered} -c local.retention.ms=1`)
  for (const topic of ['plain', 'events']) await ok(`produce ${topic}`, 'a\n')
  await old.offDisk('events')
  await ok('backup now')
  const objects = keysIn(bucket).filter((key) => key.includes('/data-'))
  for (const key of objects) writeFileSync(join(bucket, key), 'damaged')
  expect(await run('backup verify --rate 1MiB')).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(
      /1 object uploaded again\nkey one: [^]*topic events: .*is damaged/,
    ),
  })
  expect(await run('backup status --check')).toMatchObject(failed('before offset 1'))
  const metrics = await (await fetch(`http://127.0.0.1:${old.node.httpPort}/metrics`)).text()
  expect(metrics).toMatch(/^samsa_remote_problems\{.*of="partitions".*\} 1$/m)
  await ok('topic trim events --before 1')
  await eventually(() => ok('backup status --check'))
  await ok('backup now')
  await old.close()

  const next = await startTieredNode(bucket, [encrypted, 'samsa.restore.from=latest'])
  expect(await commandsAt(next.node.port).out('consume plain -e')).toBe('a\n')
  await commandsAt(next.node.port).ok('backup now')
  await next.close()
  const clusters = (more: string) =>
    runSamsa(`bucket clusters ${bucket} --override ${encrypted} ${more}`.split(' '))
  const rows = JSON.parse(succeeded(await clusters('--json')).stdout) as {
    name: string
    neededBy: string[]
  }[]
  const [first, second] = rows.toSorted((a, b) => b.neededBy.length - a.neededBy.length)
  expect(first?.neededBy).toEqual([second?.name])
  const data = () => keysIn(bucket).filter((key) => key.includes('/data-'))
  const before = data()
  expect(await clusters(`--remove=${first?.name} --execute`)).toMatchObject(failed('--force'))
  succeeded(await clusters(`--remove=${first?.name} --force --execute`))
  succeeded(await clusters(`--remove=${second?.name} --force`))
  expect(data()).toEqual(before)
  for (const one of [second, first])
    succeeded(await clusters(`--remove=${one?.name} --force --execute`))
  expect(keysIn(bucket)).toEqual([])
})

it('shows both tiers, and reads a record that only the bucket has', async () => {
  const bucket = makeBucket()
  const { node, offDisk } = await startTieredNode(bucket)
  const { ok, out } = commandsAt(node.port)
  await ok(`topic create events ${tiered} -c local.retention.ms=1`)
  await ok('produce events', 'a\nb\n')
  await offDisk('events')
  // The files go a moment after the log's start has moved.
  await eventually(async () =>
    expect(await out('topic describe events')).toMatch(
      /0 B local, (\d\d+) B remote[^]*LOCAL START +REMOTE\n.* 0 +2 +0 B +2 +\1 B/,
    ),
  )
  const untiering = 'remote.storage.enable=false remote.log.delete.on.disable=true'
  for (const change of ['retention.bytes=1', untiering]) {
    const { stderr } = await ok(`config set --topic events ${change} --validate-only`)
    expect(stderr, change).toMatch(/warning: .* 2 records/)
  }
  const { signal } = new AbortController()
  const bootstrap = [{ host: '127.0.0.1', port: node.port }]
  const cluster = new Cluster({ bootstrap, requestTimeoutMs: 60_000, signal })
  onTestFinished(() => cluster.close())
  const record = await readRecord(cluster, 'events', { partition: 0, offset: 1 })
  expect(String(record?.value)).toBe('b')
  const get = (path: string) => {
    const found = findRoute(routes, 'GET', path)
    return found?.route.handle(callOf({ cluster, names: found.names }))
  }
  const tiers = { partitions: [{ localStartOffset: 2 }] }
  expect(await get('/api/topics/events')).toMatchObject({ tiers })
  expect(await get('/api/backup')).toMatchObject({ status: { topics: [{ name: 'events' }] } })

  await ok(`topic create mistake ${tiered}`)
  await ok('produce mistake', 'last\n')
  const call = callOf({ cluster, names: { topic: 'mistake' }, fields: { confirm: 'mistake' } })
  await findRoute(routes, 'DELETE', '/api/topics/mistake')?.route.handle(call)
  await ok('topic restore mistake --execute')
  expect(await out('consume mistake --from-beginning --until-end')).toBe('last\n')

  renameSync(bucket, join(makeBucket(), 'away'))
  await eventually(async () => {
    const survey = await takeSurvey({ cluster, prompt: cluster, silent: new Set() }, 0, new Map())
    expect(problemsIn(survey)).toMatchObject([{ key: 'bucket', link: '/backup' }])
  })
})

it('fails the checks while the bucket is lost, and fills a new one', async () => {
  const bucket = makeBucket()
  const { run, ok } = commandsAt((await startTieredNode(bucket)).node.port)
  await ok('topic create users -c cleanup.policy=compact')
  await ok('produce users -k key', 'alice\n')
  await ok('backup now')
  await ok('cluster status --check')
  renameSync(bucket, join(makeBucket(), 'lost'))
  mkdirSync(bucket, { recursive: true })
  for (const line of [
    'backup status --check',
    'cluster status --check',
    'backup now --timeout 1s',
  ]) {
    await eventually(async () => expect(await run(line)).toMatchObject(failed('--new-bucket')))
  }
  await ok('backup now --new-bucket')
  const { node } = await startTieredNode(bucket, ['samsa.restore.from=latest'])
  expect(await commandsAt(node.port).out('consume users -e')).toBe('alice\n')
})

it('describes and deletes topics for users without rights on the cluster', async () => {
  const plain = 'org.apache.kafka.common.security.plain.PlainLoginModule required'
  const { node } = await startTieredNode(makeBucket(), [
    'listeners=PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0',
    'samsa.sasl.plain.without.tls.enable=true',
    'sasl.enabled.mechanisms=PLAIN',
    `listener.name.sasl_plaintext.plain.sasl.jaas.config=${plain} user_alice="secret";`,
    'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users=User:ANONYMOUS',
  ])
  const file = join(makeBucket(), 'alice.properties')
  const logIn = {
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': 'PLAIN',
    'sasl.jaas.config': `${plain} username="alice" password="secret";`,
  }
  writeFileSync(file, propertiesText(logIn))
  const admin = commandsAt(node.port)
  const alice = commandsAt(node.portOf('SASL_PLAINTEXT'), '--command-config', file)
  const denied = failed('CLUSTER_AUTHORIZATION_FAILED')
  await admin.ok('acl add --principal User:alice --topic * --operation All')
  await admin.ok(`topic create one two ${tiered}`)
  await admin.ok('produce two', 'uploaded\n')
  await admin.ok('backup now')
  await admin.ok('produce two', 'pending\n')
  expect(await alice.run('backup status')).toMatchObject(denied)
  expect(await alice.out('topic describe one')).not.toContain('REMOTE')
  expect((await alice.ok('topic delete one')).stderr).toBe('')

  await admin.ok('acl add --principal User:alice --on-cluster --operation Describe')
  await eventually(() => alice.ok('backup status'))
  expect(await alice.run('backup now')).toMatchObject(denied)
  expect((await alice.ok('topic delete two')).stderr).toMatch(/brings it back until \S+Z\n$/)
  expect(await alice.run('topic restore two --execute')).toMatchObject(denied)
})

it('names the fix on a cluster without a bucket', async () => {
  const node = await startTestNode()
  onTestFinished(() => node.close())
  const { run, ok, out } = commandsAt(node.port)
  for (const line of [
    'backup status',
    'backup now',
    'topic restore a',
    `topic create a ${tiered}`,
  ]) {
    expect(await run(line), line).toMatchObject(failed('samsa dev --bucket'))
  }
  expect(await out('cluster status --check')).not.toMatch(/bucket|backup/)
  await ok('topic create a')
  const deleted: unknown = JSON.parse(await out('topic delete a --json'))
  expect(deleted).toEqual([{ name: 'a', deleted: true, error: null }])
})
