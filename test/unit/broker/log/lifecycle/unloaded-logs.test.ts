// Logs that could not be loaded at start-up, because of a missing key or damage: the node runs and
// stops without them, and a later start must find them unchanged.

import { EncryptedDisk } from '@samsa/broker/disk/encryption/encrypted-disk'
import { describe, expect, it } from 'vitest'
import { endTransaction } from '../../../../support/disk/compacted-log.ts'
import { keysOf } from '../../../../support/disk/encryption.ts'
import {
  appendAll,
  batchOf,
  openLog,
  openManager,
  sequencedBatch,
} from '../../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../../support/disk/memory-disk.ts'

async function start(below: MemoryDisk, key: string) {
  return openManager(new EncryptedDisk(below, { keys: await keysOf(key), isOn: true }))
}

describe('a log whose key was missing for one run', () => {
  it('is still recovered from a crash before that run', async () => {
    const first = new MemoryDisk()
    const stopped = await start(first, 'key')
    await appendAll(await openLog(stopped), [batchOf(['plain'])])
    await stopped.close()
    const log = await openLog(await start(first, 'key'))
    await appendAll(log, [sequencedBatch({ producerId: 7, sequence: 0, isTransactional: true })])
    await endTransaction(log, { type: 'abort', producerId: 7 })
    const disk = first.afterCrash('process', () => 0)
    await (await start(disk, 'other')).close()
    const back = await openLog(await start(disk, 'key'))
    const limits = { maxBytes: 1000, minOneBatch: true, upTo: 3 }
    const read = await back.read({ ...limits, offset: 0, abortedTransactions: true })
    expect(read.abortedTransactions).toEqual([{ producerId: 7, firstOffset: 1 }])
  })

  it('does not bring deleted records back', async () => {
    const disk = new MemoryDisk()
    const manager = await start(disk, 'key')
    const log = await openLog(manager)
    await appendAll(log, [batchOf(['deleted']), batchOf(['kept'])])
    await log.deleteRecords(1)
    await manager.close()
    await (await start(disk, 'other')).close()
    expect((await openLog(await start(disk, 'key'))).logStartOffset).toBe(1)
  })
})

describe('a damaged log', () => {
  async function damaged() {
    const first = new MemoryDisk()
    const manager = await openManager(first)
    const log = await openLog(manager)
    await appendAll(log, [batchOf(['a']), batchOf(['b']), batchOf(['c'])])
    await appendAll(await openLog(manager, {}, 1), [batchOf(['sound'])])
    await log.deleteRecords(1)
    await manager.close()
    await openManager(first)
    const disk = first.afterCrash('process', () => 0)
    disk.inode('/data/events-0/00000000000000000000.log').write(Buffer.from('?'), 70)
    const refusing = await openManager(disk)
    expect(refusing.damaged.length).toBe(1)
    return { disk, refusing }
  }

  it('is refused by the next starts, too', async () => {
    const { disk, refusing } = await damaged()
    await refusing.close()
    await (await openManager(disk)).close()
    expect((await openManager(disk)).damaged.length).toBe(1)
  })

  it('does not make the shutdown unclean for the controller or the other logs', async () => {
    const { disk, refusing } = await damaged()
    await refusing.close({ brokerEpoch: 7 })
    const mark = await disk.readFile('/data/.kafka_cleanshutdown')
    expect(JSON.parse(mark.toString())).toMatchObject({ version: 0, brokerEpoch: 7 })
    const rebuilt = new Set<string>()
    disk.onOperation = ({ kind, path }) => void (kind === 'truncate' && rebuilt.add(path))
    await openManager(disk)
    expect([...rebuilt].filter((path) => path.includes('events-1'))).toEqual([])
  })

  it('does not pass its log start offset on to the log that replaces it', async () => {
    const { disk, refusing } = await damaged()
    await refusing.release('events', 0, () => 'delete')
    await appendAll(await openLog(refusing), [batchOf(['a']), batchOf(['b'])])
    const killed = disk.afterCrash('process', () => 0)
    expect((await openLog(await openManager(killed))).logStartOffset).toBe(0)
  })

  it('that was deleted does not prevent the clean shutdown marker', async () => {
    const { disk, refusing } = await damaged()
    await refusing.release('events', 0, () => 'delete')
    await refusing.close()
    expect(disk.files()).toContain('/data/.kafka_cleanshutdown')
  })
})
