// Data written by a released version opens intact: every record, offset, config and user. Held
// records stay held, and can be cancelled by their names.

import { rmSync } from 'node:fs'
import { afterEach, describe, expect, it } from 'vitest'
import { samsaOutput } from '../../support/cli/run-cli.ts'
import { SamsaProcess } from '../../support/cli/samsa-process.ts'
import { freePort } from '../../support/conformance/ports.ts'
import { contentOf } from '../../support/released/content.ts'
import {
  allReleasedData,
  contentOfReleased,
  folderOf,
  unpack,
} from '../../support/released/data-directory.ts'

const portOffsets = [0, 10_000, 15_000, 20_000]

describe('data written by released versions', () => {
  let node: SamsaProcess | undefined
  let folder = ''

  afterEach(async () => {
    await node?.stop()
    rmSync(folder, { recursive: true, force: true })
  })

  it.each(allReleasedData())('$name opens intact', { timeout: 120_000 }, async (data) => {
    const { dataDir, nodes } = unpack(data)
    folder = folderOf(dataDir)
    const ports = portOffsets.flatMap((offset) =>
      Array.from({ length: nodes }, (_, n) => offset + n),
    )
    const port = await freePort(ports.slice(1))
    const place = ['--port', String(port), '--data-dir', dataDir]
    node = SamsaProcess.fromSource('dev', '--nodes', String(nodes), ...place)
    await node.ready()
    const bootstrap = `127.0.0.1:${port}`
    const content = contentOfReleased(data)
    expect(await contentOf(bootstrap)).toEqual(content)
    if (content.held === undefined) return
    const held = (...args: string[]) =>
      samsaOutput(bootstrap, ['topic', 'held', 'jobs.later', '--json', ...args])
    const names = async () => (await held()).match(/held-[a-z]+/g)
    expect(await names()).toEqual(['held-first', 'held-second', 'held-third'])
    await held('--cancel', 'held-second')
    await expect.poll(names, { timeout: 30_000 }).toEqual(['held-first', 'held-third'])
  })
})
