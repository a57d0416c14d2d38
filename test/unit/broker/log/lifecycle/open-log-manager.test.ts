// Log directories from creation to clean shutdown: identity, placement, deletion, checkpoints.

import { DirectoryLockedError } from '@samsa/broker/disk/directory-lock'
import { ForeignDirectoryError } from '@samsa/broker/log/checkpoint/meta-properties'
import { concurrentLogClosesMax } from '@samsa/broker/log/limits'
import { describe, expect, it } from 'vitest'
import {
  appendAll,
  batchOf,
  FakeTime,
  logConfig,
  openLog,
  openManager,
  otherTopicId,
  RecordingLogger,
  readAll,
  topicId,
} from '../../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../../support/disk/memory-disk.ts'
import { turns } from '../../../../support/turns.ts'

const client = { leaderEpoch: 0, origin: 'client' } as const

function textOf(disk: MemoryDisk, path: string): string {
  return disk.inode(path).bytes().toString('utf8')
}

describe('a log directory', () => {
  it('gets a directory id that survives a restart', async () => {
    const disk = new MemoryDisk()
    const first = await openManager(disk)
    const [directoryId] = first.onlineDirectoryIds
    expect(directoryId).toMatch(/^[A-Za-z0-9_-]{22}$/)
    expect(textOf(disk, '/data/meta.properties').split('\n').slice(1)).toEqual([
      'version=1',
      'cluster.id=test-cluster-0000000000',
      'node.id=1',
      `directory.id=${directoryId}`,
      '',
    ])
    await first.close()
    expect((await openManager(disk)).onlineDirectoryIds).toEqual([directoryId])
  })

  it('does not open the files of all its logs at once to close them', async () => {
    const disk = new MemoryDisk()
    const manager = await openManager(disk)
    for (let index = 0; index < 3 * concurrentLogClosesMax; index++) {
      const log = await manager.getOrCreate('wide', topicId, index, logConfig)
      await log.append(batchOf(['x']), client).written
    }
    let most = 0
    const before = disk.openFiles
    let count = before
    Object.defineProperty(disk, 'openFiles', {
      get: () => count,
      set: (value: number) => {
        count = value
        most = Math.max(most, value)
      },
    })
    await manager.close()
    expect(count).toBe(0)
    expect(most).toBeLessThanOrEqual(before + 3 * concurrentLogClosesMax)
  })

  it.each([
    ['node', { nodeId: 2 }],
    ['cluster', { clusterId: 'another-cluster-0000000' }],
  ])('of another %s is refused', async (_, other) => {
    const disk = new MemoryDisk()
    await (await openManager(disk)).close()
    await expect(openManager(disk, other)).rejects.toBeInstanceOf(ForeignDirectoryError)
  })

  it('that another process uses is refused until that process releases it', async () => {
    const disk = new MemoryDisk()
    await (await openManager(disk, { logDirs: ['/one'] })).close()
    const manager = await openManager(disk, { logDirs: ['/two'] })
    const both = { logDirs: ['/one', '/two'] }
    await expect(openManager(disk, both)).rejects.toBeInstanceOf(DirectoryLockedError)
    // The other directory is unchanged, so the next start need not scan it.
    expect(disk.files()).toContain('/one/.kafka_cleanshutdown')
    await manager.close()
    expect((await openManager(disk, both)).onlineDirectoryIds.length).toBe(2)
  })

  it('survives a power loss during its creation', async () => {
    for (let at = 0; at < 30; at++) {
      const disk = new MemoryDisk()
      disk.onOperation = ({ index }) => (index === at ? { kind: 'crash' } : undefined)
      await openManager(disk)
        .then((manager) => openLog(manager))
        .catch(() => undefined)
      const again = await openManager(disk.afterCrash('power', () => at / 30))
      expect(again.damaged).toEqual([])
      await appendAll(await openLog(again), [batchOf(['x'])])
    }
  })
})

describe('a new partition', () => {
  it('gets a folder with its topic id', async () => {
    const disk = new MemoryDisk()
    const log = await openLog(await openManager(disk))
    expect(log.directory).toBe('/data/events-0')
    expect(textOf(disk, '/data/events-0/partition.metadata')).toBe(
      `version: 0\ntopic_id: ${topicId}\n`,
    )
  })

  it('goes to the directory with the fewest partitions', async () => {
    const manager = await openManager(new MemoryDisk(), { logDirs: ['/a', '/b', '/c'] })
    for (let partition = 0; partition < 7; partition++) await openLog(manager, {}, partition)
    const counts = (await manager.describe()).map(({ logs }) => logs.length)
    expect(counts.toSorted((a, b) => a - b)).toEqual([2, 2, 3])
  })

  it('is spread evenly also when many are created at once', async () => {
    const manager = await openManager(new MemoryDisk(), { logDirs: ['/a', '/b', '/c'] })
    const partitions = Array.from({ length: 7 }, (_, partition) => openLog(manager, {}, partition))
    await Promise.all(partitions)
    const counts = (await manager.describe()).map(({ logs }) => logs.length)
    expect(counts.toSorted((a, b) => a - b)).toEqual([2, 2, 3])
  })

  it('is created once for two concurrent callers', async () => {
    const manager = await openManager(new MemoryDisk())
    const [one, two] = await Promise.all([openLog(manager), openLog(manager)])
    expect(one).toBe(two)
    expect([...manager.all()].length).toBe(1)
  })

  it('with the name of a deleted topic does not get its records', async () => {
    const disk = new MemoryDisk()
    const manager = await openManager(disk)
    await appendAll(await openLog(manager), [batchOf(['old'])])
    const fresh = await manager.getOrCreate('events', otherTopicId, 0, logConfig)
    expect(fresh.logEndOffset).toBe(0)
    await appendAll(fresh, [batchOf(['new'])])
    expect(await readAll(fresh)).toEqual([[0, 'new']])
    expect(fresh.topicId).toBe(otherTopicId)
  })

  it('is refused while the disk is full, and created once there is space', async () => {
    const disk = new MemoryDisk()
    const manager = await openManager(disk)
    disk.capacityBytes = disk.usedBytes
    await expect(openLog(manager)).rejects.toMatchObject({ kafkaError: 'KAFKA_STORAGE_ERROR' })
    disk.capacityBytes = 1_000_000
    expect((await openLog(manager)).logEndOffset).toBe(0)
  })
})

describe('deleting a partition', () => {
  it('takes it offline at once and removes its files after file.delete.delay.ms', async () => {
    const disk = new MemoryDisk()
    const time = new FakeTime()
    const manager = await openManager(disk, { time })
    const log = await openLog(manager, { fileDeleteDelayMs: 5000 })
    await appendAll(log, [batchOf(['x'])])
    await manager.release('events', 0, () => 'delete')
    expect(manager.get('events', 0)).toBeUndefined()
    expect(() => log.append(batchOf(['y']), client)).toThrow(/deleted/)
    await expect(readAll(log)).rejects.toMatchObject({ kafkaError: 'KAFKA_STORAGE_ERROR' })
    const files = () => disk.files('/data').filter((path) => path.includes('events'))
    expect(files().every((path) => /^\/data\/events-0\.[A-Za-z0-9]+-delete\//.test(path))).toBe(
      true,
    )
    expect(files().length).toBeGreaterThan(0)
    time.advance(5000)
    await settle()
    expect(files()).toEqual([])
    expect(disk.openFiles).toBe(0)
  })

  it('is completed by the next start after a crash', async () => {
    const disk = new MemoryDisk()
    const manager = await openManager(disk)
    await appendAll(await openLog(manager), [batchOf(['x'])])
    await manager.release('events', 0, () => 'delete')
    const again = await openManager(disk.afterCrash('process', () => 0))
    expect([...again.all()]).toEqual([])
    const log = await openLog(again)
    expect(log.logEndOffset).toBe(0)
  })

  it('does nothing if the partition does not exist', async () => {
    const manager = await openManager(new MemoryDisk())
    await manager.release('events', 3, () => 'delete')
  })
})

describe('a clean stop', () => {
  it('writes .kafka_cleanshutdown, which the next start removes', async () => {
    const disk = new MemoryDisk()
    const manager = await openManager(disk)
    await openLog(manager)
    await manager.close({ brokerEpoch: 42 })
    expect(JSON.parse(textOf(disk, '/data/.kafka_cleanshutdown'))).toEqual({
      version: 0,
      brokerEpoch: 42,
    })
    await openManager(disk)
    expect(disk.files()).not.toContain('/data/.kafka_cleanshutdown')
  })

  it('may be requested twice', async () => {
    const manager = await openManager(new MemoryDisk())
    await openLog(manager)
    await Promise.all([manager.close(), manager.close()])
  })

  it('awaits logs being created, refuses new ones, and writes nothing afterwards', async () => {
    const disk = new MemoryDisk()
    const logger = new RecordingLogger()
    const manager = await openManager(disk, { logger })
    const making = (partition: number) =>
      manager.getOrCreate('events', topicId, partition, logConfig).then(
        () => 'made',
        (error: Error) => error.message,
      )
    const first = making(0)
    await disk.status('/data')
    const closed = manager.close()
    const second = making(1)
    await closed
    const files = disk.files()
    expect([await first, await second]).toEqual([
      expect.stringMatching(/^made$|being closed/),
      'the logs are being closed',
    ])
    expect(disk.files()).toEqual(files)
    expect(logger.messages('error')).toEqual([])
  })

  it('lets the next start skip the scan of segments', async () => {
    const disk = new MemoryDisk()
    const manager = await openManager(disk)
    const log = await openLog(manager)
    await appendAll(
      log,
      Array.from({ length: 40 }, () => batchOf(['x'.repeat(5000)])),
    )
    await manager.close()
    const next = disk.afterCrash('process', () => 0)
    const segment = next.inode('/data/events-0/00000000000000000000.log')
    let readBytes = 0
    segment.onRead = (bytes) => {
      readBytes += bytes
    }
    await openManager(next)
    expect(readBytes).toBeGreaterThan(0)
    expect(readBytes).toBeLessThan(20_000)
  })

  it('closes every file and cancels every timer', async () => {
    const disk = new MemoryDisk()
    const time = new FakeTime()
    const manager = await openManager(disk, { time })
    await appendAll(await openLog(manager), [batchOf(['x'])])
    await manager.close()
    expect(disk.openFiles).toBe(0)
    expect(time.pendingCount).toBe(0)
  })

  it('refuses appends from then on', async () => {
    const manager = await openManager(new MemoryDisk())
    const log = await openLog(manager)
    await manager.close()
    expect(() => log.append(batchOf(['x']), client)).toThrow(/closed/)
  })

  it('writes the checkpoints that Kafka reads', async () => {
    const disk = new MemoryDisk()
    const manager = await openManager(disk)
    const log = await openLog(manager)
    await appendAll(log, [batchOf(['a', 'b']), batchOf(['c'])], 4)
    await log.deleteRecords(2)
    await manager.close()
    expect(textOf(disk, '/data/recovery-point-offset-checkpoint')).toBe('0\n1\nevents 0 3\n')
    expect(textOf(disk, '/data/replication-offset-checkpoint')).toBe('0\n1\nevents 0 3\n')
    expect(textOf(disk, '/data/log-start-offset-checkpoint')).toBe('0\n1\nevents 0 2\n')
    expect(textOf(disk, '/data/events-0/leader-epoch-checkpoint')).toBe('0\n1\n4 2\n')
  })
})

describe('a start', () => {
  it('takes the high watermark and the log start from the checkpoints', async () => {
    const disk = new MemoryDisk()
    const manager = await openManager(disk)
    const log = await openLog(manager)
    await appendAll(log, [batchOf(['a', 'b', 'c'])])
    await log.deleteRecords(2)
    await manager.close()
    const again = await openLog(await openManager(disk))
    expect(again).toMatchObject({ logStartOffset: 2, highWatermark: 3, logEndOffset: 3 })
  })

  it('warns of damaged checkpoints and scans the log instead', async () => {
    const disk = new MemoryDisk()
    const manager = await openManager(disk)
    await appendAll(await openLog(manager), [batchOf(['a', 'b', 'c'])])
    await manager.close()
    for (const name of ['recovery-point-offset', 'log-start-offset', 'replication-offset']) {
      disk.inode(`/data/${name}-checkpoint`).write(Buffer.from('9'), 0)
    }
    const logger = new RecordingLogger()
    const again = await openLog(await openManager(disk, { logger }))
    expect(again).toMatchObject({ logStartOffset: 0, logEndOffset: 3 })
    expect(logger.messages('warn').length).toBe(3)
  })

  it('keeps, but does not serve, a folder with records and no partition.metadata', async () => {
    const disk = new MemoryDisk()
    const manager = await openManager(disk)
    await appendAll(await openLog(manager), [batchOf(['a'])])
    await manager.close()
    await disk.remove('/data/events-0/partition.metadata')
    const again = await openManager(disk)
    expect(again.damaged.length).toBe(1)
    await expect(openLog(again)).rejects.toMatchObject({ kafkaError: 'KAFKA_STORAGE_ERROR' })
    expect(disk.files('/data/events-0')).toContain('/data/events-0/00000000000000000000.log')
  })

  it('does not touch folders and files that are not its own', async () => {
    const disk = new MemoryDisk()
    await disk.makeDirectory('/data/__cluster_metadata-0')
    await disk.open('/data/__cluster_metadata-0/00000000000000000000.log', 'create')
    await disk.makeDirectory('/data/lost+found')
    await disk.open('/data/notes-7', 'create')
    const manager = await openManager(disk)
    expect(manager.damaged).toEqual([])
    expect(disk.files()).toContain('/data/__cluster_metadata-0/00000000000000000000.log')
    expect(disk.files()).toContain('/data/notes-7')
  })
})

describe('periodic log maintenance', () => {
  it('writes the checkpoints while the node runs', async () => {
    const disk = new MemoryDisk()
    const time = new FakeTime()
    const log = await openLog(await openManager(disk, { time }))
    await appendAll(log, [batchOf(['a'])])
    time.advance(5000)
    await settle()
    expect(textOf(disk, '/data/replication-offset-checkpoint')).toBe('0\n1\nevents 0 1\n')
    time.advance(5000)
    await settle()
    await appendAll(log, [batchOf(['b'])])
    await log.flush()
    time.advance(60_000)
    await settle()
    // Within the segment that is still written to: its indexes are not saved yet.
    expect(textOf(disk, '/data/recovery-point-offset-checkpoint')).toBe('0\n1\nevents 0 1\n')
  })

  it('continues after a failed run', async () => {
    const disk = new MemoryDisk()
    const time = new FakeTime()
    const logger = new RecordingLogger()
    const log = await openLog(await openManager(disk, { time, logger }))
    await appendAll(log, [batchOf(['a'])])
    disk.onOperation = ({ path }) =>
      path.includes('replication-offset') ? { kind: 'error', code: 'ENOSPC' } : undefined
    time.advance(5000)
    await settle()
    expect(logger.messages('warn')).toEqual(['work on logs in the background failed'])
    disk.onOperation = () => undefined
    time.advance(5000)
    await settle()
    expect(disk.files()).toContain('/data/replication-offset-checkpoint')
  })

  it('forgets producers that have been silent for producer.id.expiration.ms', async () => {
    const time = new FakeTime()
    const manager = await openManager(new MemoryDisk(), {
      time,
      config: { producerIdExpirationMs: 1000, producerIdExpirationCheckIntervalMs: 500 },
    })
    const log = await openLog(manager)
    await appendAll(log, [
      batchOf(['a'], { producerId: 4, producerEpoch: 0, baseSequence: 0, timestampMs: time.now }),
    ])
    time.advance(900)
    await settle()
    expect(log.activeProducers().length).toBe(1)
    time.advance(1000)
    await settle()
    expect(log.activeProducers()).toEqual([])
  })
})

describe('updateConfig', () => {
  it('reaches every partition of the topic and no other', async () => {
    const manager = await openManager(new MemoryDisk())
    const log = await openLog(manager)
    const other = await manager.getOrCreate('other', otherTopicId, 0, logConfig)
    manager.updateConfig('events', 1, { ...logConfig, maxMessageBytes: 100 })
    expect(() => log.append(batchOf(['x'.repeat(200)]), client)).toThrow(
      expect.objectContaining({ kafkaError: 'MESSAGE_TOO_LARGE' }),
    )
    await appendAll(other, [batchOf(['x'.repeat(200)])])
  })

  it('reaches logs that are still being created', async () => {
    const manager = await openManager(new MemoryDisk())
    const creating = [openLog(manager), openLog(manager), openLog(manager, {}, 1)]
    manager.updateConfig('events', 1, { ...logConfig, retentionMs: -1 })
    const logs = await Promise.all(creating)
    expect(logs.map(({ config }) => config.retentionMs)).toEqual([-1, -1, -1])
  })
})

describe('describe', () => {
  it('reports log sizes and disk space', async () => {
    const disk = new MemoryDisk()
    disk.capacityBytes = 1_000_000
    const manager = await openManager(disk)
    const batch = batchOf(['x'])
    await appendAll(await openLog(manager), [batch])
    const [directory] = await manager.describe()
    expect(directory).toMatchObject({ path: '/data', online: true, totalBytes: 1_000_000 })
    expect(directory?.usableBytes).toBe(1_000_000 - disk.usedBytes)
    expect(directory?.logs).toEqual([
      { future: null, topic: 'events', partition: 0, sizeBytes: batch.length },
    ])
  })
})

/** Runs all pending operations of the in-memory disk. */
async function settle(): Promise<void> {
  await turns(200)
}
