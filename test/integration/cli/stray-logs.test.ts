// A node whose metadata is lost, or restored from an older copy, keeps its records and says so; the
// commands serve them again or delete them.

import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { questionOf, runSamsaAt, samsaOutput } from '../../support/cli/run-cli.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'

let node: TestNode
beforeEach(async () => {
  node = await startTestNode(['log.segment.delete.delay.ms=0'])
})
afterEach(() => node.close())

const patience = { timeout: 20_000 }
const words = (line: string) => line.split(' ')
const run = (line: string) => runSamsaAt(node.port, words(line))
const samsa = (line: string, input = '') => samsaOutput(node.port, words(line), { input })
const read = (topic: string) => samsa(`consume -t ${topic} --from-beginning --until-end --quiet`)
const strays = async () => JSON.parse(await samsa('log strays --json')) as unknown[]
const held = async (topic: string) => JSON.parse(await samsa(`topic held ${topic} --json`)).records
const metadata = () => join(node.dataDir, '__cluster_metadata-0')

/** Does what the node's messages say. */
function loseMetadata(): void {
  rmSync(join(node.dataDir, 'metadata.copy'))
  rmSync(metadata(), { recursive: true })
  const file = join(node.dataDir, 'meta.properties')
  writeFileSync(file, readFileSync(file, 'utf8').replace(/^directory.id=.*\n/m, ''))
}

it('keeps the logs when the metadata is lost, reports them, and adopts them', async () => {
  await samsa('topic create orders --partitions 3')
  await samsa('produce -t orders -p 1', 'first\n')
  await samsa('consume -t orders --group billing --from-beginning --max-messages 1')
  await node.restart()
  await node.restart(loseMetadata)
  await expect.poll(strays, patience).toHaveLength(3 + 4)
  const status = await run('cluster status --check')
  expect(status.code).toBe(1)
  expect(status.stderr).toMatch(/broker 1 has 7 stray logs .*orders-0/)
  const metrics = await (await fetch(`http://127.0.0.1:${node.httpPort}/metrics`)).text()
  expect(metrics).toMatch(/^samsa_stray_logs 7$/m)

  expect((await run('log adopt --all')).stderr).toContain('--execute creates topic orders (3 part')
  expect((await run('log adopt orders -c retension.ms=1 --execute')).code).toBe(1)
  expect(await strays()).toHaveLength(7)
  const adopted = JSON.parse(await samsa('log adopt --all --execute --json')) as unknown
  // A coordinator that starts first would take the other topics for deleted.
  expect(adopted).toMatchObject({ topics: [{ name: 'orders' }, { name: '__consumer_offsets' }] })
  // Its producer would have the id of the first, and be taken for a retry.
  await samsa('produce -t orders -p 1', 'second\n')
  await node.restart()
  expect(await read('orders')).toBe('first\nsecond\n')
  expect(await samsa('consume -t orders --group billing --max-messages 1')).toBe('second\n')
  expect(await samsa('config get --topic orders')).toMatch(/retention.ms +-1/)
  expect((await run('cluster status --check')).code).toBe(0)
}, 90_000)

it('keeps delayed records waiting in the logs that it adopts', async () => {
  await samsa('topic create jobs -c queue.enable=true')
  await samsa('topic create mails')
  await samsa('topic create later -c delivery.target=mails')
  await samsa('produce -t jobs', 'now\n')
  for (const topic of ['jobs', 'later']) {
    await samsa(`produce -t ${topic} --delay 1h`, 'waits\n')
    await expect.poll(() => held(topic), patience).toHaveLength(1)
  }
  await node.restart(loseMetadata)
  await expect.poll(strays, patience).toHaveLength(3)
  expect((await run('log adopt --all --execute')).stderr).toContain(
    'later --config delivery.target=',
  )
  await samsa('log adopt jobs mails --execute')
  await samsa('log adopt later -c delivery.target=mails --execute')
  expect([await read('jobs'), await read('mails')]).toEqual(['now\n', ''])
  for (const topic of ['jobs', 'later'])
    await expect.poll(() => held(topic), patience).toHaveLength(1)
}, 90_000)

it('gives no producer an id that a log from another cluster remembers', async () => {
  for (const topic of ['other', 'orders']) await samsa(`produce -t ${topic}`, 'first\n')
  await node.restart(() => {
    loseMetadata()
    rmSync(join(node.dataDir, 'meta.properties'))
  })
  // The broker has a block of ids from here on.
  await samsa('produce -t other', 'new\n')
  await samsa('log adopt orders --execute')
  await samsa('produce -t orders', 'second\n')
  expect(await read('orders')).toBe('first\nsecond\n')
}, 90_000)

it('adopts under another name, or removes, logs whose name a client has taken', async () => {
  for (const topic of ['orders', 'junk']) await samsa(`produce -t ${topic}`, 'old\n')
  await node.restart(loseMetadata)
  for (const topic of ['orders', 'junk']) await samsa(`produce -t ${topic}`, 'new\n')
  expect((await run('log adopt orders --execute')).stderr).toContain('--as NAME')
  expect((await run('log remove odrers --execute')).stderr).toContain('odrers has no stray logs')
  expect((await run('log remove --execute')).code).toBe(2)
  await samsa('log adopt orders --as orders-old --execute')
  expect([await read('orders-old'), await read('orders')]).toEqual(['old\n', 'new\n'])
  expect((await run('log remove junk')).stderr).toContain('lost for good')
  expect(await questionOf(node.port, words('log remove junk --execute'))).toContain('junk-0')
  const partly = await run('log remove junk --brokers 1,2 --execute')
  expect([partly.code, partly.stderr]).toEqual([1, expect.stringContaining('2 does not answer')])
  expect(await strays()).toHaveLength(1)
  await samsa('log remove junk --execute')
  expect(await strays()).toEqual([])
  expect(await read('junk')).toBe('new\n')
  await samsa('topic delete orders-old')
  const folders = () => readdirSync(node.dataDir).filter((name) => /^(orders|junk)/.test(name))
  await expect.poll(() => folders().toSorted(), patience).toEqual(['junk-0', 'orders-0'])
}, 90_000)

it('keeps what an older copy of the metadata lacks, and serves it with the newer one', async () => {
  const copy = (name: string) => join(node.dataDir, name)
  const save = (name: string) => cpSync(metadata(), copy(name), { recursive: true })
  const restore = (name: string) => {
    rmSync(metadata(), { recursive: true })
    cpSync(copy(name), metadata(), { recursive: true })
  }
  await samsa('topic create orders')
  await node.restart(() => save('older'))
  await samsa('topic alter orders --partitions 2')
  await samsa('produce -t orders -p 1', 'added\n')
  await samsa('produce -t later', 'later\n')
  await node.restart(() => {
    save('newer')
    restore('older')
  })
  await expect.poll(strays, patience).toMatchObject([
    { topic: 'later', reason: 'unknown-topic' },
    { topic: 'orders', partition: 1, reason: 'not-assigned' },
  ])
  await node.restart(() => restore('newer'))
  expect([await read('orders'), await read('later')]).toEqual(['added\n', 'later\n'])
  expect(await strays()).toEqual([])
}, 90_000)

it('lets only a user with ALTER on the cluster adopt or remove, and audits it', async () => {
  const audited: string[] = []
  const record = (fields: object) => void audited.push(JSON.stringify(fields))
  await node.close()
  const authorizer = 'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer'
  const open = [authorizer, 'allow.everyone.if.no.acl.found=true', 'samsa.audit.events=change']
  node = await startTestNode(open, { logger: { info: record, warn: record } })
  for (const topic of ['orders', 'junk']) await samsa(`produce -t ${topic}`, 'old\n')
  await node.restart(loseMetadata)
  await expect.poll(strays, patience).toHaveLength(2)
  await samsa('log remove junk --execute')
  await expect.poll(() => audited.join(), patience).toMatch(/stray log \S+junk-0\S+ deleted/)
  await samsa('acl add --principal User:ANONYMOUS --on-cluster --operation Describe')
  for (const command of ['adopt', 'remove']) {
    const { stderr } = await run(`log ${command} orders --execute`)
    expect(stderr).toContain('CLUSTER_AUTHORIZATION_FAILED')
  }
  expect(await strays()).toHaveLength(1)
}, 90_000)
