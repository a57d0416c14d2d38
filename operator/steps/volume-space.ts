// The free space on brokers' volumes: which are full or filling, and to what size they may grow.

import { brokersFolder } from '@samsa/broker/config/node-brokers'
import { type DiskUse, isFilling, usedPercent } from '@samsa/kafka-client/nodes/log-dirs'
import { AdminError, type BrokerDisks } from '../cluster/admin.ts'
import { claimName } from '../desired/names.ts'
import { dataRoot } from '../desired/server-properties.ts'
import type { VolumeClaim } from '../kube/objects.ts'
import { quantityBytes } from '../observe/volumes.ts'
import { bad, type Finding, good, unknown } from '../status/conditions.ts'
import type { Pass } from './step.ts'

/** Short, so that a broker that hangs does not delay the repair of pods. */
const requestTimeoutMs = 5_000
const growthFactor = 1.5
/** A file system has a little less than its volume; with much less it has not been resized yet. */
const resizedFractionMin = 0.8
const mebibyte = 1024 * 1024

export interface VolumeSpace {
  readonly claim: string
  /** 'unknown': its broker runs and did not answer. */
  readonly disk: DiskUse | 'failed' | 'unknown'
  /** Of autoGrow. */
  readonly maxSize: string | undefined
}

/** Of the brokers that run. */
export async function volumeSpace(pass: Pass): Promise<VolumeSpace[]> {
  const { cluster, reached, live, admin } = pass
  const running = (live?.brokers ?? []).filter(({ isFenced }) => !isFenced).map(({ id }) => id)
  if (running.length === 0) return []
  const timeout = AbortSignal.timeout(requestTimeoutMs)
  const found = await admin
    .disks(running, AbortSignal.any([pass.signal, timeout]))
    .catch((error: unknown) => {
      if (error instanceof AdminError || timeout.aborted) return null
      throw error
    })
  return reached.flatMap(({ id, pool, brokerIds }) =>
    pool.volumes.flatMap(({ id: volume, autoGrow }): VolumeSpace[] => {
      const reports = brokerIds
        .filter((one) => running.includes(one))
        .map((one) => {
          const folder = one === id ? '' : `/${brokersFolder}/${one}`
          return diskOf(found?.get(one), `${dataRoot}/${volume}${folder}`)
        })
      // Each broker of the node reports the same volume: the worst report counts.
      const disks = reports.filter((one) => typeof one === 'object')
      const working = disks.find(({ isFull }) => isFull) ?? disks[0] ?? reports[0]
      const disk = reports.includes('failed') ? 'failed' : working
      const claim = claimName(cluster.metadata.name, id, volume)
      return disk === undefined ? [] : [{ claim, disk, maxSize: autoGrow?.maxSize }]
    }),
  )
}

function diskOf(response: BrokerDisks | undefined, path: string): VolumeSpace['disk'] | undefined {
  if (response === undefined) return 'unknown'
  if (response.failedDirs.includes(path)) return 'failed'
  return response.disks.find((one) => one.path === path)
}

/** The size that autoGrow wants for the claim; null without autoGrow. */
export function grownSize(claim: VolumeClaim, space: VolumeSpace | undefined): string | null {
  if (space?.maxSize === undefined) return null
  const { disk, maxSize } = space
  const requested = claim.spec?.resources?.requests?.storage ?? '0'
  const [requestedBytes, maxBytes] = [quantityBytes(requested), quantityBytes(maxSize)]
  const hasBytes = quantityBytes(claim.status?.capacity?.storage ?? '0')
  if (typeof disk === 'string' || !(disk.isFull || isFilling(disk))) return requested
  const isResizing = hasBytes < requestedBytes || disk.totalBytes < hasBytes * resizedFractionMin
  if (isResizing || hasBytes >= maxBytes) return requested
  const nextMi = Math.ceil((hasBytes * growthFactor) / mebibyte)
  return nextMi * mebibyte < maxBytes ? `${nextMi}Mi` : maxSize
}

/** False if a volume refuses writes; True for a warning; null if there is nothing to say. */
export function spaceFinding(spaces: readonly VolumeSpace[]): Finding | null {
  const claimsWith = (is: (disk: VolumeSpace['disk']) => boolean) =>
    spaces
      .filter(({ disk }) => is(disk))
      .map(({ claim }) => claim)
      .join(', ')
  const fix = 'raise size or autoGrow.maxSize of the volume, or shorten retention'
  const failed = claimsWith((disk) => disk === 'failed')
  if (failed !== '')
    return bad('VolumeFailed', `offline after an error: ${failed}; see the log of the pod`)
  const full = claimsWith((disk) => typeof disk !== 'string' && disk.isFull)
  if (full !== '') return bad('VolumeFull', `full, and refusing writes: ${full}; ${fix}`)
  const filling = spaces.flatMap(({ claim, disk }) =>
    typeof disk !== 'string' && isFilling(disk) ? [`${claim} is ${usedPercent(disk)} % full`] : [],
  )
  if (filling.length > 0) return good('VolumeFilling', `${filling.join(', ')}; ${fix}`)
  const silent = claimsWith((disk) => disk === 'unknown')
  return silent === '' ? null : unknown('SpaceUnknown', `no answer on the free space of ${silent}`)
}
