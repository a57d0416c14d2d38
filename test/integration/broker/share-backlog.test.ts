// A queue's backlog, with its messages by state, wherever the lag of groups is shown: in the
// metrics, in `samsa group describe` and in the console.

import { listen } from '@samsa/console/listen'
import { Console } from '@samsa/console/server'
import { noSecurity } from '@samsa/kafka-client/security'
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { runSamsaAt } from '../../support/cli/run-cli.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'
import { ShareWorker, shareNodeSettings } from '../../support/share-worker.ts'

const patience = { timeout: 60_000 }
let node: TestNode

async function samsa(line: string, input = ''): Promise<string> {
  const { code, stdout, stderr } = await runSamsaAt(node.port, line.split(' '), { input })
  if (code !== 0) throw new Error(stderr)
  return stdout
}

/** Of 2 delayed messages, 4 others, 3 more delayed ones and 41 more, the first 4 are delivered. */
beforeAll(async () => {
  node = await startTestNode([
    ...shareNodeSettings,
    'group.share.max.record.lock.duration.ms=3600000',
  ])
  await samsa('topic create jobs --partitions 1 --config queue.enable=true')
  await samsa('topic create dlq.jobs --config errors.deadletterqueue.group.enable=true')
  const dead = 'errors.deadletterqueue.topic.name=dlq.jobs'
  await samsa(`config set --group workers share.auto.offset.reset=earliest ${dead}`)
  await samsa('config set --group workers share.record.lock.duration.ms=3600000')
  await samsa('produce -t jobs --delay 2h', 'later\n'.repeat(2))
  await samsa('produce -t jobs', 'now\n'.repeat(4))
  const worker = await new ShareWorker(await node.connect(), 'workers', 'jobs').join()
  const taken: Awaited<ReturnType<ShareWorker['fetch']>> = []
  await vi.waitUntil(async () => taken.push(...(await worker.fetch())) === 4, patience)
  await worker.respond(taken.slice(0, 1).map((one) => [one, 'reject']))
  await samsa('produce -t jobs --delay 2h', 'later\n'.repeat(3))
  await samsa('produce -t jobs', 'now\n'.repeat(41))
}, 120_000)
afterAll(() => node?.close())

it('is shown by samsa group describe', async () => {
  await expect
    .poll(() => samsa('group describe workers'), patience)
    .toContain('messages: 41 ready, 3 locked, 5 held, 1 dead (in dlq.jobs)\n')
})

it('has series in the metrics', async () => {
  const series = async () => {
    const page = await (await fetch(`http://127.0.0.1:${node.httpPort}/metrics`)).text()
    return page.match(/^samsa_(group_lag|share_backlog)_records\{.*$/gm)
  }
  const labels = 'group="workers",topic="jobs"'
  await expect.poll(series, patience).toEqual([
    `samsa_group_lag_records{${labels}} 44`,
    ...Object.entries({ ready: 41, locked: 3, held: 5, dead: 1 }).map(([state, records]) => {
      return `samsa_share_backlog_records{${labels},state="${state}"} ${records}`
    }),
  ])
})

it("counts in the console's lists, charts and pages", async () => {
  const host = '127.0.0.1'
  const options = {
    bootstrap: [{ host, port: node.port }],
    requestTimeoutMs: 30_000,
    signal: new AbortController().signal,
    security: noSecurity,
    mechanism: null,
    isReadOnly: true,
    registry: null,
    names: new Set<string>(),
    isSecure: false,
    onError: console.error,
    onAudit: () => undefined,
  }
  const running = await listen({ host, port: 0 }, async () => new Console(options))
  onTestFinished(() => running.close())
  const read = async (path: string): Promise<unknown> => {
    return await (await fetch(`http://${host}:${running.port}/api${path}`)).json()
  }
  const lag = { groupId: 'workers', lag: 44 }
  expect(await read('/groups')).toMatchObject([{ ...lag, topics: ['jobs'] }])
  expect(await read('/topics/jobs')).toMatchObject({ readers: [lag] })
  expect(await read('/groups/workers')).toMatchObject({
    partitions: [{ lag: 44 }],
    backlog: { ready: 41, locked: 3, held: 5, dead: 0 },
  })
  await expect
    .poll(() => read('/overview'), patience)
    .toMatchObject({ behind: [lag], rates: { lag: 44 } })
  expect(await read('/history?series=lag:workers')).toMatchObject({
    series: { 'lag:workers': expect.arrayContaining([44]) },
  })
})

it('does not count a letter that was sent back as dead', async () => {
  await samsa('group redrive workers --execute')
  expect(await samsa('group describe workers')).toContain('42 ready, 3 locked, 5 held, 0 dead')
})
