// Data written by a released version opens intact: every record, offset, config and user.

import { rmSync } from 'node:fs'
import { afterEach, describe, expect, it } from 'vitest'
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
    expect(await contentOf(`127.0.0.1:${port}`)).toEqual(contentOfReleased(data))
  })
})
