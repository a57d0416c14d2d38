// `samsa consume --share` on a real node: acknowledgements determine what happens to records.

import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { type CliOptions, runSamsaAt } from '../../support/cli/run-cli.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'

let node: TestNode

beforeAll(async () => {
  node = await startTestNode([
    'group.share.min.heartbeat.interval.ms=500',
    'group.share.heartbeat.interval.ms=500',
    'share.coordinator.state.topic.replication.factor=1',
    'share.coordinator.state.topic.min.isr=1',
    'share.coordinator.state.topic.num.partitions=2',
  ])
})
afterAll(() => node?.close())

const samsa = (args: readonly string[], options: CliOptions = {}) =>
  runSamsaAt(node.port, args, options)

/** Creates a topic with these lines, and a group that starts at the earliest offset. */
async function fill(topic: string, ...lines: string[]): Promise<void> {
  await samsa(['topic', 'create', topic])
  await samsa(['config', 'set', '--group', topic, 'share.auto.offset.reset=earliest'])
  await samsa(['produce', '--topic', topic], { input: lines.map((line) => `${line}\n`).join('') })
}

const shared = (topic: string, ...more: string[]) => {
  return ['consume', '--topic', topic, '--share', '--group', topic, '--quiet', ...more]
}

describe('samsa consume --share', () => {
  it('consumes only the number of records given by -n, each once', async () => {
    await fill('mails', 'a', 'b', 'c')
    expect(await samsa(shared('mails', '-n', '2'))).toMatchObject({ code: 0, stdout: 'a\nb\n' })
    expect(await samsa(shared('mails', '-n', '1'))).toMatchObject({ code: 0, stdout: 'c\n' })
    const described = await samsa(['group', 'describe', 'mails', '--json'])
    expect(JSON.parse(described.stdout)).toMatchObject([{ partitions: [{ lag: 0 }] }])
  })

  it('redelivers released records, but not rejected ones', async () => {
    await fill('jobs', 'a', 'b')
    const show = ['--show', 'deliveries']
    const looked = await samsa(shared('jobs', '-n', '2', '--ack', 'release', ...show))
    expect(looked.stdout).toBe('1\ta\n1\tb\n')
    const rejected = await samsa(shared('jobs', '-n', '1', '--ack', 'reject', ...show))
    expect(rejected.stdout).toBe('2\ta\n')
    expect((await samsa(shared('jobs', '-n', '1', '--json'))).stdout).toMatch(
      /"deliveryCount":2.*"value":"b"/,
    )
  })

  it('prompts for each record with --ack ask, until the input ends', async () => {
    await fill('asked', 'a', 'b', 'c')
    const input = 'what?\na\nx\n'
    const { stdout, stderr } = await samsa(shared('asked', '--ack', 'ask'), { input })
    expect(stdout).toBe('a\nb\n')
    expect(stderr.match(/accept \(a\)/g)).toHaveLength(3)
    expect((await samsa(shared('asked', '--ack', 'ask'), { input: 'a\n' })).stdout).toBe('c\n')
  })

  it('has groups that `samsa group` lists, resets and deletes', async () => {
    await fill('tasks', 'a', 'b', 'c')
    await samsa(shared('tasks', '-n', '3'))
    const group = async (...args: string[]) => {
      const { code, stdout, stderr } = await samsa(['group', ...args, '--json'])
      expect(code, stderr).toBe(0)
      return JSON.parse(stdout)
    }
    const listed = expect.objectContaining({ groupId: 'tasks', type: 'share' })
    expect(await group('list')).toContainEqual(listed)
    expect(await group('reset', 'tasks', '--to', '1')).toMatchObject([{ from: 3, to: 1 }])
    expect((await samsa(shared('tasks', '-n', '2'))).stdout).toBe('b\nc\n')
    const partly = await samsa([
      'group',
      'delete',
      'tasks',
      '--topic',
      'tasks',
      '--partitions',
      '0',
    ])
    expect(partly.stderr).toContain('whole topics only')
    await group('delete', 'tasks', '--topic', 'tasks')
    expect(await group('describe', 'tasks')).toMatchObject([{ partitions: [] }])
    expect((await samsa(shared('tasks', '-n', '1'))).stdout).toBe('a\n')
    await group('delete', 'tasks')
    expect(await group('list')).not.toContainEqual(listed)
  })

  it.each([
    [['--share'], '--share goes with --group'],
    [['--group', 'g', '--ack', 'reject'], '--ack goes with --share'],
    [['--share', '--group', 'g', '--from-beginning'], 'share.auto.offset.reset=earliest'],
    [['--share', '--group', 'g', '--until-end'], '--timeout'],
  ])('explains %j', async (options, fix) => {
    const { code, stderr } = await samsa(['consume', '--topic', 'mails', ...options])
    expect(code).toBe(2)
    expect(stderr).toContain(fix)
  })
})
