// Volumes that fill are reported, and grow if they may.

import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { AdminError } from '../../../../operator/cluster/admin.ts'
import { poolOf, Stage, specOf } from '../../../support/operator/stage.ts'

const pathOf = (id: number) => `/var/lib/samsa/0${id === 1 ? '' : `/brokers/${id}`}`
let stage: Stage

beforeEach(async () => {
  stage = await Stage.open()
})

afterEach(async () => {
  expect(stage.failures).toEqual([])
  await stage.close()
})

async function running(over: object = {}): Promise<void> {
  stage.create(specOf({ nodePools: [poolOf(3, { volumes: [{ id: 0, size: '10Gi', ...over }] })] }))
  await stage.settle()
}

function fill(sizeGi: number, share: number, isFull = false): void {
  const totalBytes = sizeGi * 2 ** 30
  const use = { totalBytes, usableBytes: totalBytes * (1 - share), isFull }
  for (const id of stage.brokersOf(1)) {
    stage.cluster.space.set(id, { disks: [{ path: pathOf(id), ...use }], failedDirs: [] })
  }
}

const sizes = () =>
  stage
    .list('v1/persistentvolumeclaims')
    .map((one) => /"storage":"(\w+)"/.exec(JSON.stringify(one['spec']))?.[1])

describe.each([1, 2])('with %i brokers in each pod', (brokersPerPod) => {
  beforeEach(() => {
    stage.brokersPerPod = brokersPerPod
  })

  it('a volume that fills is warned of, and a full one ends Ready until it has room', async () => {
    await running()
    fill(10, 0.875)
    await stage.pass()
    expect(stage.condition('StorageReady')).toMatchObject({
      status: 'True',
      reason: 'VolumeFilling',
    })
    expect(stage.events('VolumeFilling')).toEqual([
      expect.stringContaining('data-0-c-1 is 87 % full'),
    ])
    fill(10, 0.98, true)
    await stage.pass()
    expect(stage.condition('Ready')).toMatchObject({ status: 'False', reason: 'VolumeFull' })
    expect(sizes()).toEqual(['10Gi', '10Gi', '10Gi'])
    fill(10, 0.5)
    expect(await stage.settle()).toBe(1)
  })

  it('a failed volume, or one whose broker does not answer, is not called ready', async () => {
    await running()
    vi.spyOn(stage.cluster, 'disks').mockRejectedValueOnce(new AdminError('UNREACHABLE', ''))
    await stage.pass()
    expect(stage.condition('StorageReady')?.status).toBe('Unknown')
    for (const id of stage.lastOf(1))
      stage.cluster.space.set(id, { disks: [], failedDirs: [pathOf(id)] })
    await stage.pass()
    expect(stage.condition('Ready')).toMatchObject({ status: 'False', reason: 'VolumeFailed' })
  })

  it('autoGrow enlarges only that volume, once for each resize, up to its limit', async () => {
    await running({ autoGrow: { maxSize: '20Gi' } })
    const pods = stage.podUids()
    fill(10, 0.85)
    await stage.passes(3)
    expect(sizes()).toEqual(['10Gi', '15360Mi', '10Gi'])
    fill(15, 0.6)
    await stage.settle()
    expect(sizes()[1]).toBe('15360Mi')
    for (const sizeGi of [15, 20]) {
      fill(sizeGi, 0.85)
      await stage.passes(2)
      expect(sizes()[1]).toBe('20Gi')
    }
    expect(stage.events('VolumeGrows')).toHaveLength(2)
    expect(stage.podUids()).toEqual(pods)
  })
})
