// Bugs planted in the product or the store, each with a seed that is likely to show it.

import { TwoTiers } from '@samsa/broker/features/tiering/log/tiered-log'
import { Tiering } from '@samsa/broker/features/tiering/tiering'
import { Uploader } from '@samsa/broker/features/tiering/uploader'
import { DiskPartitionLog } from '@samsa/broker/log/disk-partition-log'
import { vi } from 'vitest'
import { Metadata } from '../../support/tiering/model-metadata.ts'
import { MemoryBucket } from '../../support/tiering/world.ts'

/** Replaces a method by one that may call the original, until the mocks are restored. */
function wrap<Name extends string, Self extends Record<Name, (...args: never[]) => unknown>>(
  prototype: Self,
  name: Name,
  instead: (original: Self[Name], self: Self) => Self[Name],
): void {
  const original = prototype[name]
  const methods = prototype as Record<string, (...args: never[]) => unknown>
  vi.spyOn(methods, name as string).mockImplementation(function (this: Self, ...args) {
    return instead(original.bind(this) as Self[Name], this)(...args)
  })
}

const log = DiskPartitionLog.prototype

export const mistakes: readonly [name: string, seed: number, plant: () => unknown][] = [
  [
    'a failed write of data counts',
    1,
    () =>
      wrap(
        MemoryBucket.prototype,
        'put',
        (put) => (key, parts) =>
          key.includes('/data-') ? put(key, parts).catch(() => undefined) : put(key, parts),
      ),
  ],
  [
    'disks delete what is not uploaded',
    1,
    () => vi.spyOn(TwoTiers.prototype, 'uploadedEnd', 'get').mockReturnValue(1e9),
  ],
  [
    'objects lack their aborted transactions',
    1,
    () =>
      wrap(
        log,
        'readStored',
        (read) => (options) => read({ ...options, abortedTransactions: false }),
      ),
  ],
  [
    'a new replica lacks the producers',
    2,
    () => wrap(log, 'truncateFullyAndStartAt', (restart) => (offset) => restart(offset)),
  ],
  [
    'a leader does not catch up',
    3,
    () => vi.spyOn(Tiering.prototype, 'catchUp').mockReturnValue(null),
  ],
  [
    'retention counts uploaded bytes twice',
    7,
    () => wrap(log, 'bytesFrom', (_, self) => async () => self.sizeBytes),
  ],
  [
    'look-ups search only the disk',
    1,
    () =>
      wrap(TwoTiers.prototype, 'offsetForTimestamp', (find, self) => async (timestamp) => {
        const found = await find(timestamp)
        return found && found.offset < self.uploadedEnd ? null : found
      }),
  ],
  [
    'the status does not wait for the metadata',
    4,
    () =>
      wrap(Uploader.prototype, 'observe', (observe, self) => () => {
        observe()
        self.backedUpAtMs = self.completeAtMs
      }),
  ],
  [
    'the controller takes the uploads of stale leaders',
    6,
    () =>
      wrap(Metadata.prototype, 'clientOf', (clientOf, self) => (asker) => {
        const client = clientOf(asker)
        const commitUploads: typeof client.commitUploads = (request) => {
          const { leader = 1, leaderEpoch = 0 } =
            self.image.topicsByName.get('t')?.partitions[0] ?? {}
          const afterSequence = self.state?.sequence ?? 0
          const next = { afterSequence, sequence: afterSequence + 1 }
          const changes = request.changes.map((one) => ({
            ...one,
            leaderEpoch,
            upload: one.upload && { ...one.upload, ...next },
          }))
          return client.commitUploads(
            asker.isStale ? { brokerId: leader, brokerEpoch: leader, changes } : request,
          )
        }
        return { ...client, commitUploads }
      }),
  ],
  [
    'replaced manifests stay',
    1,
    () =>
      wrap(
        MemoryBucket.prototype,
        'remove',
        (remove) => (keys) => remove(keys.filter((key) => !key.includes('/manifest-'))),
      ),
  ],
]
