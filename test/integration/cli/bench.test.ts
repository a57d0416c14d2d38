// `samsa bench` on real nodes: what it counts, and which topics it leaves. Never how fast it is.

import { newTopicName, withOwnTopic } from '@samsa/cli/bench/own-topic'
import type { BenchResult } from '@samsa/cli/bench/types'
import { Cluster } from '@samsa/kafka-client/cluster'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { runSamsaAt, samsaOutput, succeeded } from '../../support/cli/run-cli.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'
import { startThreeNodes } from '../../support/replica/three-nodes.ts'

const eventually = { timeout: 60_000, interval: 100 }
const short = '--rate 200 --duration 500ms --warm-up 100ms'

let node: TestNode
beforeAll(async () => {
  node = await startTestNode()
  await samsa('produce existing', 'earlier\n')
})
afterAll(() => node.close())

const samsa = (line: string, input = '') => samsaOutput(node.port, line.split(' '), { input })
const run = (line: string, options = {}) => runSamsaAt(node.port, line.split(' '), options)
const bench = async (line: string): Promise<BenchResult> =>
  JSON.parse(await samsa(`bench --json ${line}`))
const topics = async () => (await samsa('topic list')).trim().split('\n')
const recordsIn = async (topic: string, port = node.port) => {
  const args = ['consume', topic, '--until-end', '--from', 'earliest', '--json']
  return (await samsaOutput(port, args)).split('\n').length - 1
}

it.each(['--acks all', '--acks 1 -z zstd', '-z lz4 --record-size 16B --batch-size 0'])(
  'sends and receives each planned record with %s, and deletes its topic',
  async (options) => {
    const result = await bench(`${short} --partitions 3 ${options}`)
    expect(result).toMatchObject({
      topic: { name: expect.stringMatching(/^samsa-bench-/), partitions: 3, replicas: 1 },
      produced: { records: 100, latencyMs: { p99: expect.any(Number) } },
      consumed: { records: 100, latencyMs: { p99: expect.any(Number) } },
      unsentRecords: 0,
      isInterrupted: false,
    })
    await expect.poll(topics, eventually).toEqual(['existing'])
  },
)

it('prints no latency that it has not measured', async () => {
  const unacknowledged = await samsa(`bench ${short} --acks 0`)
  expect(unacknowledged).toMatch(/^sent +100 .*\nconsumed +100 [^]*^end to end /m)
  expect(unacknowledged).not.toContain('acknowledged')
  expect(await samsa(`bench ${short} --produce-only`)).not.toMatch(/^(consumed|end to end)/m)
})

it('receives all that it has sent flat out', async () => {
  const { produced, consumed } = await bench(
    '--rate max --duration 1s --warm-up 0 --batch-size 2kB',
  )
  expect(produced.records).toBeGreaterThan(0)
  expect(consumed?.records).toBe(produced.records)
})

it('says that a rate was not reached, and how many records were not sent', async () => {
  const slow = '--batch-size 0 --partitions 1 --produce-only'
  const result = await bench(`--rate 100000000 --duration 1s --warm-up 0 ${slow}`)
  expect(result.produced.records + result.unsentRecords).toBe(100_000_000)
  expect(result.warnings[0]?.id).toBe('rate-not-reached')
})

it('keeps a topic that it was given, asks on a terminal, and creates none', async () => {
  const refused = await run(`bench ${short} -t existing`, { isTerminal: true, input: 'n\n' })
  expect(refused.stderr).toContain('The test records stay in existing')
  expect((await bench(`${short} -t existing`)).consumed?.records).toBe(100)
  expect(await recordsIn('existing')).toBe(1 + 20 + 100)
  expect((await run(`bench ${short} -t missing`)).stderr).toContain('UNKNOWN_TOPIC_OR_PARTITION')
  await expect.poll(topics, eventually).toEqual(['existing'])
})

it('never deletes a topic whose creation was refused', async () => {
  const bootstrap = [{ host: '127.0.0.1', port: node.port }]
  const { signal } = new AbortController()
  const cluster = new Cluster({ bootstrap, requestTimeoutMs: 30_000, signal })
  onTestFinished(() => cluster.close())
  const topic = { name: 'existing', partitions: 1, replicationFactor: 1, configs: [], onLeft() {} }
  await expect(withOwnTopic(cluster, topic, async () => {})).rejects.toThrow('TOPIC_ALREADY_EXISTS')
  expect(await topics()).toContain('existing')
  expect(newTopicName()).not.toBe(newTopicName())
})

it('prints what it has and deletes its topic when it is stopped', async () => {
  await expect.poll(topics, eventually).toEqual(['existing'])
  const stop = new AbortController()
  const running = run('bench --rate 50 --duration 1h --warm-up 0 --json', { signal: stop.signal })
  await expect.poll(topics, eventually).toHaveLength(2)
  const [, own = ''] = await topics()
  await expect.poll(() => recordsIn(own), eventually).toBeGreaterThan(0)
  stop.abort()
  const { code, stdout } = await running
  expect([code, JSON.parse(stdout).isInterrupted]).toEqual([1, true])
  await expect.poll(topics, eventually).toEqual(['existing'])
})

it('deletes its topic when the broker refuses the records', async () => {
  const { code, stderr } = await run(`bench ${short} -c max.message.bytes=100`)
  expect([code, stderr]).toEqual([1, expect.stringContaining('MESSAGE_TOO_LARGE')])
  await expect.poll(topics, eventually).toEqual(['existing'])
})

it.each(['--rate 0', '--rate fast', '--duration 0', '--record-size 15B', '-t a --partitions 2'])(
  'refuses %s',
  async (options) => {
    expect((await run(`bench ${options}`)).code).toBe(2)
  },
)

it('needs the permissions of the manual, and names a topic that it may not delete', async () => {
  const guarded = await startTestNode([
    'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    // Only until the first ACL of a resource.
    'allow.everyone.if.no.acl.found=true',
  ])
  onTestFinished(() => guarded.close())
  const there = (line: string) => runSamsaAt(guarded.port, line.split(' '))
  const allow = 'acl add --principal User:ANONYMOUS --topic samsa-bench- --prefixed --operation'
  for (const line of ['Create', 'Write', 'Read']) succeeded(await there(`${allow} ${line}`))
  succeeded(await there('acl add --principal User:ANONYMOUS --on-cluster --operation Alter'))
  const { code, stderr } = await there(`bench ${short}`)
  expect([code, stderr]).toEqual([1, expect.stringMatching(/'samsa topic delete samsa-bench-\w+'/)])
  succeeded(await there(`${allow} Delete`))
  succeeded(await there(`bench ${short}`))
})

it('writes each record once while a leader stops', async () => {
  const nodes = await startThreeNodes()
  onTestFinished(() => nodes.close())
  const port = nodes.port(1)
  await samsaOutput(port, 'topic create moving --replica-assignment 3:1,3:2,1:2'.split(' '))
  const stop = new AbortController()
  const args = 'bench -t moving --rate 200 --duration 1h --warm-up 0 --json'.split(' ')
  const running = runSamsaAt(port, args, { signal: stop.signal })
  await expect.poll(() => recordsIn('moving', port), eventually).toBeGreaterThan(0)
  await nodes.stop(3)
  const before = await recordsIn('moving', port)
  await expect.poll(() => recordsIn('moving', port), eventually).toBeGreaterThan(before + 300)
  stop.abort()
  const { produced, unsentRecords } = JSON.parse((await running).stdout) as BenchResult
  const stored = await recordsIn('moving', port)
  expect(stored).toBeGreaterThanOrEqual(produced.records)
  expect(stored).toBeLessThanOrEqual(produced.records + unsentRecords)
})
