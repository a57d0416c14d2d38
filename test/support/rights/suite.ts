// The tests of the rights matrix, shared by Samsa and Apache Kafka. Kafka's responses are recorded
// by `npm run gen -- rights`.

import { readFileSync } from 'node:fs'
import { brotliDecompressSync } from 'node:zlib'
import { apis } from '@samsa/proto/kafka/apis'
import { expect, it } from 'vitest'
import type { RightsTarget } from './matrix.ts'
import { type Row, servedApis } from './matrix.ts'
import { topicsOfPattern } from './pattern.ts'

const file = new URL('../../vectors/rights-4.3.1.jsonl.br', import.meta.url)
// Some twenty thousand requests, on a machine that may be busy.
const timeoutMs = 300_000

export function itRespondsAsKafka(target: () => RightsTarget): void {
  const recorded = brotliDecompressSync(readFileSync(file))
    .toString()
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as Row)

  it.each(servedApis)(
    '%s, in every version, to principals with none, some and all rights',
    async (api) => {
      const expected = recorded.filter((row) => row.api === api)
      const { min, max } = apis[api].request.versions
      const versions = Array.from({ length: max - min + 1 }, (_, index) => min + index)
      expect([...new Set(expected.map(({ version }) => version))].toSorted(byValue)).toEqual(
        versions,
      )
      expect(await target().matrix.rows(api)).toEqual(expected)
    },
    timeoutMs,
  )

  it(
    'a regex subscription (KIP-848) matches only topics that the member may describe',
    async () => {
      expect(await topicsOfPattern(target(), 'all')).toEqual(['mine', 'theirs'])
      expect(await topicsOfPattern(target(), 'reader')).toEqual(['mine'])
    },
    timeoutMs,
  )
}

function byValue(a: number, b: number): number {
  return a - b
}
