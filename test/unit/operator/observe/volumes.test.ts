// Kubernetes size notation, and the resize status of volume claims.

import { describe, expect, it } from 'vitest'
import { growthOf, quantityBytes } from '../../../../operator/observe/volumes.ts'

describe('a quantity', () => {
  it.each([
    ['10Gi', 10 * 2 ** 30],
    ['1.2Ti', 1_319_413_953_332],
    // As the API server stores 1.2Ti.
    ['1319413953331200m', 1_319_413_953_332],
    ['1.1G', 1_100_000_000],
    ['1100M', 1_100_000_000],
    ['128974848000m', 128_974_848],
    ['5e3', 5_000],
    ['1E3', 1_000],
    ['2E', 2e18],
    ['.5Ki', 512],
    ['1n', 1],
    ['0', 0],
  ])('of %s is %d bytes', (text, bytes) => {
    expect(quantityBytes(text)).toBe(bytes)
  })

  it.each(['', '.', 'Gi', '-1', '1 Gi', '1Xi', '1e', '1e999', `1${'0'.repeat(50)}`])(
    "of '%s' is invalid",
    (text) => {
      expect(quantityBytes(text)).toBeNaN()
    },
  )
})

describe('a volume that grows', () => {
  const claim = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'a' } }

  it('reports what the resize is waiting for', () => {
    const conditions = [
      { type: 'FileSystemResizePending', status: 'True', message: 'Waiting for a pod' },
    ]
    const told = { isFailing: false, detail: 'Waiting for a pod' }
    expect(growthOf({ ...claim, status: { conditions } })).toEqual(told)
    expect(growthOf(claim)).toEqual({ isFailing: false, detail: '' })
  })

  it('reports a failure from a condition or from allocatedResourceStatuses', () => {
    const conditions = [{ type: 'ControllerResizeError', status: 'True', message: 'no space' }]
    expect(growthOf({ ...claim, status: { conditions } })).toEqual({
      isFailing: true,
      detail: 'no space',
    })
    const allocatedResourceStatuses = { storage: 'NodeResizeInfeasible' }
    expect(growthOf({ ...claim, status: { allocatedResourceStatuses } })).toEqual({
      isFailing: true,
      detail: 'NodeResizeInfeasible',
    })
  })
})
