// Features are shown, raised and lowered without Kafka's tools.

import { afterAll, beforeAll, expect, it } from 'vitest'
import { questionOf, runSamsaAt, samsaOutput } from '../../support/cli/run-cli.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'

let node: TestNode
beforeAll(async () => {
  node = await startTestNode([])
})
afterAll(() => node.close())

const own = 'samsa.metadata.version'
const share = 'share.version'
const patience = { timeout: 20_000 }
const run = (line: string) => runSamsaAt(node.port, `cluster features ${line}`.split(' '))
const samsa = (line: string) => samsaOutput(node.port, line.split(' '))
const shown = async () => JSON.parse((await run('--json')).stdout) as unknown[]
const atLevel = (level: number) => ({ name: share, level, supported: 1 })

it('lowers a feature only as far as asked, lists it while it is off, and raises it', async () => {
  expect(await shown()).toContainEqual(atLevel(1))
  expect(await run(`${share}=0`)).toMatchObject({ stderr: expect.stringContaining('--downgrade') })
  const unsafe = `cluster features ${share}=0 --downgrade --unsafe`.split(' ')
  expect(await questionOf(node.port, unsafe)).toContain('may lose records')
  expect((await run(`${share}=0 --downgrade`)).code).toBe(0)
  await expect.poll(shown, patience).toContainEqual(atLevel(0))
  expect(await samsa('cluster features')).toMatch(/^share\.version +0 +1$/m)
  expect((await run(`${share}=1`)).code).toBe(0)
  await expect.poll(shown, patience).toContainEqual(atLevel(1))
})

it('offers only levels that can be raised, and a new cluster has all at their highest', async () => {
  const features = (await shown()) as { name: string; level: number; supported: number }[]
  expect(features.filter(({ name }) => name.startsWith('samsa.'))).toEqual([
    { name: own, level: 3, supported: 3 },
  ])
  await samsa(`cluster features ${features.map((one) => `${one.name}=${one.supported}`).join(' ')}`)
  expect(await samsa('cluster finalize')).toBe('the upgrade was already finalized\n')
})

it.each([
  ['samsa.held.version=1', own],
  ['samsa.placement.version=1', 'no broker has the feature'],
  [`${own}=one`, 'is not a level'],
  [`${own}=4`, 'only supports versions 1-3'],
  [`${own}=0 --unsafe`, '--unsafe goes with --downgrade'],
  ['--downgrade', 'name a feature'],
  [`${own}=2 --downgrade --unsafe`, 'might delete metadata'],
])('refuses %s', async (line, reason) => {
  const { code, stderr } = await run(line)
  expect(stderr).toContain(reason)
  expect(code).not.toBe(0)
})
