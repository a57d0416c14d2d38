// `samsa topic restore` beside a topic that exists, and of records that retention has overtaken.

import { expect, it, vi } from 'vitest'
import { runSamsaAt, succeeded } from '../../support/cli/run-cli.ts'
import { codeBlocksOf } from '../../support/docs/code-blocks.ts'
import { makeBucket, startTieredNode } from '../../support/tiering/tiered-node.ts'

vi.setConfig({ testTimeout: 240_000 })
const hourMs = 3_600_000

async function start(...settings: string[]) {
  const { node } = await startTieredNode(makeBucket(), settings)
  const run = (line: string, input = '') => runSamsaAt(node.port, line.split(' '), { input })
  const ok = async (line: string, input = '') => succeeded(await run(line, input))
  return { run, ok, out: async (line: string) => (await ok(line)).stdout }
}

it('refuses to put records back into a topic, and the ways that it names work', async () => {
  const { run, ok, out } = await start()
  await ok('topic create jobs -p 2')
  const record = { partition: 1, keyBase64: '/wA=', value: 'a', headers: { h: 'v' } }
  await ok('produce jobs --format json', JSON.stringify(record))
  const before = JSON.parse(await out('consume jobs -e --json'))
  await ok('topic trim jobs --before end')
  const block = codeBlocksOf('docs/operating/restore-topic.md').find(({ text }) =>
    text.includes('jobs-before'),
  )
  const [restore = '', pipe = ''] = block?.text.trim().split('\n') ?? []
  expect(await run('topic restore jobs --execute')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining(pipe.replace('jobs-before', 'NAME')),
  })
  let piped = ''
  for (const line of [restore, ...pipe.split(' | ')]) {
    piped = (await ok(line.replace('samsa ', ''), piped)).stdout
  }
  expect(JSON.parse(await out('consume jobs -e --json'))).toEqual({ ...before, offset: 1 })

  await ok('topic trim jobs --before end')
  const [{ topicId }] = JSON.parse(await out('backup status --json')).deletedTopics
  await ok('produce jobs', 'newer\n')
  await ok('topic delete jobs')
  await ok(`topic restore jobs --id=${topicId} --execute`)
  await ok('topic restore jobs --as newer --execute')
  expect(JSON.parse(await out('consume jobs -e --json'))).toEqual({ ...before, offset: 1 })
  expect(await out('consume newer -e')).toBe('newer\n')

  await ok('topic create later -c delivery.target=jobs')
  await ok('produce later --delay 1h', 'once\n')
  await ok('topic alter later -c retention.ms=1d')
  expect((await ok('topic restore later --as copy --execute')).stderr).toContain('no record twice')
  expect(await out('config get --topic copy')).not.toContain('delivery.target')
  expect(await out('consume copy -e')).toBe('once\n')
  await ok('topic delete later')
  await ok('topic restore later --as moved --execute')
  expect(await out('config get --topic moved')).toMatch(/delivery.target +jobs/)
})

it("saves a version only if the new retention is below that of the broker's file", async () => {
  const { ok, out } = await start('log.retention.hours=48')
  const versions = async () => JSON.parse(await out('backup status --json')).deletedTopics
  await ok('topic create jobs')
  await ok('produce jobs', 'one\n')
  await ok('backup now')
  await ok('topic alter jobs -c retention.ms=3d')
  expect(await versions()).toEqual([])
  await ok('topic create more')
  await ok('produce more', 'one\n')
  await ok('topic alter more -c retention.ms=1d')
  await expect.poll(versions).toMatchObject([{ cause: 'retention' }])
})

it('does not spend its only copy on records that would expire at once', async () => {
  const { run, ok, out } = await start(
    `log.retention.ms=${hourMs}`,
    `log.retention.check.interval.ms=${hourMs}`,
    `log.initial.task.delay.ms=${hourMs}`,
  )
  const kinds = { old: '', compacted: ' -c cleanup.policy=compact', long: ' -c retention.ms=1d' }
  const record = JSON.stringify({ key: 'k', value: 'a', timestamp: Date.now() - 2 * hourMs })
  for (const [name, configs] of Object.entries(kinds)) {
    await ok(`topic create ${name}${configs}`)
    await ok(`produce ${name} --format json`, record)
    await ok(`topic delete ${name}`)
    const plan = (await ok(`topic restore ${name}`)).stderr
    expect(plan.includes('older than its retention.ms'), name).toBe(name === 'old')
  }
  expect(await run('topic restore old --execute')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('nothing was restored'),
  })
  await ok('topic restore old --keep-all --execute')
  expect(await out('config get --topic old')).toMatch(/retention.ms +-1/)
  expect(await out('consume old -e')).toBe('a\n')
})
