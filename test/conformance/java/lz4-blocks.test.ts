// A batch's LZ4 blocks may end only in ways that all of Java's decompressors accept.

import { join } from 'node:path'
import { expect, it } from 'vitest'
import { java } from '../../support/conformance/java.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { repositoryDir } from '../../support/conformance/target.ts'
import { blockEnds, blockOf } from '../../support/lz4-blocks.ts'

const program = join(repositoryDir, 'test/java/lz4/Lz4Blocks.java')

conformanceSuite("LZ4 blocks in Java's decompressors", ['java'], () => {
  it('are accepted or rejected as expected for each block ending', async () => {
    const input = blockEnds.map((end) => blockOf(end).toString('base64')).join('\n')
    const { stdout } = await java(program, [], { input })
    const expected = blockEnds.map(({ isTaken }) => (isTaken ? 'taken' : 'refused'))
    expect(stdout.toString().trim().split('\n')).toEqual(expected)
  })
})
