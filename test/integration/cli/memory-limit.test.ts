// The process of a node under a memory limit. A container's own is in conformance/kube.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { writeNodeConfig } from '../../support/cli/node-config.ts'
import { SamsaProcess } from '../../support/cli/samsa-process.ts'

function start(limit: string): SamsaProcess {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-memory-limit-'))
  const command = ['cli/from-source.js', 'node', '--config', writeNodeConfig(folder)]
  const node = new SamsaProcess('env', `SAMSA_MEMORY_LIMIT=${limit}`, process.execPath, ...command)
  onTestFinished(async () => {
    await node.stop('SIGKILL')
    rmSync(folder, { recursive: true })
  })
  return node
}

it('shows its limit, has half of it as heap, and stops cleanly', { timeout: 90_000 }, async () => {
  const node = start('256MiB')
  await node.ready()
  const [, http] = /http (\S+), memory limit 256 MiB, in /.exec(node.stdout) ?? []
  const metrics = await (await fetch(`http://${http}/metrics`)).text()
  expect(metrics).toContain(`samsa_memory_limit_bytes ${256 * 2 ** 20}\n`)
  // Half of the heap.
  expect(metrics).toContain(`samsa_state_memory_limit_bytes{kind="offsets"} ${64 * 2 ** 20}\n`)
  expect([await node.stop(), node.stderr]).toEqual([0, ''])
})

it('starts anew in its process when its limit falls', { timeout: 180_000 }, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-memory-limit-'))
  const [limitFile, kernel] = [join(folder, 'limit'), join(folder, 'kernel.mjs')]
  const read = `Number(readFileSync(${JSON.stringify(limitFile)}, 'utf8')) * 2 ** 20`
  writeFileSync(
    kernel,
    `import { readFileSync } from 'node:fs'; process.constrainedMemory = () => ${read}`,
  )
  writeFileSync(limitFile, '400')
  const command = ['cli/from-source.js', 'node', '--config', writeNodeConfig(folder)]
  const node = new SamsaProcess(
    'env',
    'SAMSA_MEMORY_LIMIT=',
    process.execPath,
    '--import',
    kernel,
    ...command,
  )
  onTestFinished(async () => {
    await node.stop('SIGKILL')
    rmSync(folder, { recursive: true })
  })
  await node.ready()
  expect(node.stdout).toContain('memory limit 400 MiB')

  // In place, so that the node never reads an empty file.
  writeFileSync(limitFile, '256', { flag: 'r+' })
  const ready = /http (\S+), memory limit 256 MiB, in /
  await expect.poll(() => node.stdout, { timeout: 120_000 }).toMatch(ready)
  const metrics = await (await fetch(`http://${ready.exec(node.stdout)?.[1]}/metrics`)).text()
  expect(metrics).toContain(`samsa_state_memory_limit_bytes{kind="offsets"} ${64 * 2 ** 20}\n`)
  expect(await node.stop()).toBe(0)
})

it('refuses a limit that is too small, with the minimum', { timeout: 90_000 }, async () => {
  const node = start('100MiB')
  expect(await node.ended).toBe(2)
  expect(node.stderr).toContain('100 MiB is too small: a node needs at least 128 MiB')
})
