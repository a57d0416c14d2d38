// A quorum is founded again only if it cannot go on by itself.

import { expect, it } from 'vitest'
import { decideRecovery } from '../../../../broker/recovery/verdict.ts'
import { emptyImage } from '../../../../controller/image/draft.ts'
import { copyOf } from '../../../../controller/recovery/copy.ts'

const voter = (name: string, more: object = {}) => ({
  voter: name,
  voters: ['a', 'b', 'c'],
  ...more,
})

it.each([
  ['empty', [{ offset: -1 }]],
  ['led', [voter('a', { hasLeader: true })]],
  ['whole', [voter('a'), voter('c')]],
  ['lost', [voter('a'), voter('a'), voter('observer'), voter('')]],
  ['lost', [voter('a', { voters: ['a'] }), voter('observer', { offset: 9 })]],
  ['lost', [voter('a', { hasLeader: true }), voter('b'), { recoveredAtMs: 1 }]],
  ['mixed', [voter('a', { hasLeader: true, clusterId: 'new' }), {}]],
])('finds it %s with %j', (kind, headers) => {
  const results = headers.map((fields, nodeId) => {
    const { header } = copyOf(emptyImage, { nodeId, clusterId: 'ours', offset: 5, ...fields })
    return { source: `node ${nodeId}`, nodeId, header, problem: null }
  })
  expect(decideRecovery(results).kind).toBe(kind)
})
