// Logs with flush.messages=1 on a disk with a journal: which syncs they share, and what they have
// after crashes and errors. Each `open` checks the records of all logs.

import { Journal, journalAgeMaxMs, journalBytesMax } from '@samsa/broker/disk/journal/journal'
import { JournalledDisk } from '@samsa/broker/disk/journal/journalled-disk'
import { entryBytesMax } from '@samsa/broker/disk/journal/journalled-file'
import { describe, expect, it, vi } from 'vitest'
import { JournalledLogs } from '../../../../support/disk/journalled-logs.ts'
import { turns } from '../../../../support/turns.ts'

const segment = '/a/events-0/00000000000000000000.log'

/** A file's first append is synced directly; the next two are in the journal. */
async function started(...options: ConstructorParameters<typeof JournalledLogs>) {
  const logs = new JournalledLogs(...options)
  await logs.open()
  for (let round = 0; round < 3; round++) await logs.append()
  return logs
}

function watchSyncs({ disk }: JournalledLogs): string[] {
  const paths: string[] = []
  disk.onOperation = ({ kind, path }) => {
    if (kind.startsWith('sync')) paths.push(path)
    return undefined
  }
  return paths
}

/** Fails the first matching operation; returns all that match. */
function failOnce({ disk }: JournalledLogs, operation: RegExp, code: string): string[] {
  const seen: string[] = []
  disk.onOperation = ({ kind, path }) =>
    operation.test(`${kind} ${path}`) && seen.push(path) === 1
      ? { kind: 'error', code, writtenBytes: 20 }
      : undefined
  return seen
}

function lockOf({ disk, time, logger }: JournalledLogs) {
  return new JournalledDisk(disk, { timers: time, logger, uniqueHex: () => 'f' }).lock('/a')
}

describe('syncs', () => {
  it.each([false, true])('are one for a hundred logs (encrypted: %s)', async (isEncrypted) => {
    const logs = await started({ count: 100, isEncrypted })
    const syncs = watchSyncs(logs)
    logs.disk.writesNow = true
    await logs.append()
    expect(syncs).toHaveLength(1)
    const journal = await logs.disk.readFile(syncs[0] ?? '')
    expect(journal.includes('secret')).toBe(!isEncrypted)
    logs.losePower()
    await logs.open()
    expect(logs.journals).toEqual([])
  })

  it.each([
    { count: 1, bytes: 100 },
    { count: 3, bytes: 100 },
    { count: 5, bytes: entryBytesMax },
  ])('are direct for $count appends of $bytes bytes', async (appends) => {
    const logs = await started()
    const syncs = watchSyncs(logs)
    await logs.append(appends)
    expect(syncs.map((path) => path.slice(-4))).toEqual(Array(appends.count).fill('.log'))
    await logs.append()
    logs.losePower()
    await logs.open()
  })

  it('cover all writes since the last one', async () => {
    const logs = await started({ config: { flushMessages: 2 } })
    await logs.append()
    logs.losePower()
    await logs.open()
    expect((await logs.log(0)).logEndOffset).toBe(4)
  })

  it('reach the segment itself when its log is flushed', async () => {
    const logs = await started()
    const syncs = watchSyncs(logs)
    await (await logs.log(0)).flush()
    expect(syncs).toContain(segment)
  })
})

describe('a journal', () => {
  it('is not made without flush.messages', async () => {
    const logs = await started({ config: { flushMessages: Number.MAX_SAFE_INTEGER } })
    expect(logs.journals).toEqual([])
  })

  it.each<[string, (logs: JournalledLogs) => unknown]>([
    ['a shutdown', (logs) => logs.manager.close()],
    ['its time', (logs) => logs.time.advance(journalAgeMaxMs)],
    ['a truncation', (logs) => logs.truncate(0, 1)],
    ['the removal of a segment', (logs) => logs.truncate(0, 3)],
    ['the deletion of a log', (logs) => logs.replace(0)],
    ['a move', (logs) => logs.move(0)],
  ])('is gone after %s, and not missed', async (_, work) => {
    const logs = await started()
    expect(logs.journals).toHaveLength(1)
    await work(logs)
    await expect.poll(() => logs.journals).toEqual([])
    logs.losePower()
    await logs.open()
  })

  it('ends when it is full', async () => {
    const { disk, time, logger } = new JournalledLogs()
    const journal = new Journal(disk, '/', { timers: time, logger, uniqueHex: () => 'f' })
    const member = { hasFailed: false, sync: vi.fn(), noteJournalled: vi.fn(), settle: vi.fn() }
    const entry = { name: 'a/0.log', position: 0, bytes: Buffer.alloc(journalBytesMax / 4) }
    await Promise.all(Array.from({ length: 4 }, () => journal.commit(member, entry)))
    await expect.poll(() => disk.files()).toEqual([])
    expect(member.settle).toHaveBeenCalled()
  })

  it('holds up no append while it ends', async () => {
    const logs = await started()
    const { promise: until, resolve } = Promise.withResolvers<void>()
    logs.disk.onOperation = ({ kind }) => (kind === 'remove' ? { kind: 'wait', until } : undefined)
    logs.time.advance(journalAgeMaxMs)
    await logs.append()
    expect(logs.journals).toHaveLength(1)
    resolve()
  })

  it('does not outlive the start of a release without journals', async () => {
    const logs = await started()
    logs.disk = logs.disk.afterCrash('process', () => 0)
    await logs.open({ hasJournal: false })
    expect(logs.journals).toEqual([])
    await logs.truncate(0, 2)
    await logs.append()
    logs.losePower()
    await logs.open()
  })

  it('is out of reach for a former holder of the lease', async () => {
    const logs = await started()
    const [former = ''] = logs.journals
    logs.losePower()
    logs.disk.formerMayWrite = true
    await logs.open()
    await logs.append()
    await turns(100)
    await logs.append()
    await logs.disk.remove(former)
    await logs.disk.open(former, 'create')
    expect(logs.journals).toHaveLength(2)
    logs.losePower()
    await logs.open()
  })
})

describe('errors', () => {
  it.each([/^open .*journal/, /^syncDirectory/, /^write .*journal/, /^sync .*journal/])(
    'of a full disk at %s lead to direct syncs',
    async (operation) => {
      const logs = await started()
      await logs.truncate(0, 1)
      const seen = failOnce(logs, operation, 'ENOSPC')
      await logs.append()
      expect(seen).not.toEqual([])
      await expect.poll(() => logs.journals).toEqual([])
      await logs.append()
      logs.losePower()
      await logs.open()
    },
  )

  it("of the journal's sync take the directory offline", async () => {
    const logs = await started()
    const seen = failOnce(logs, /^sync \/a/, 'EIO')
    await expect(logs.append()).rejects.toThrow('failed')
    expect(logs.manager.onlineDirectoryPaths).toEqual(['/b'])
    await logs.manager.close()
    expect(seen).toEqual(logs.journals)
    expect(logs.disk.openFiles).toBe(0)
    logs.losePower()
    await logs.open()
  })

  it.each<[string, string, (logs: JournalledLogs) => unknown]>([
    ['EIO', 'the journal ends', (logs) => logs.time.advance(journalAgeMaxMs)],
    ['EIO', 'it is closed', (logs) => logs.manager.openFiles.limitTo(0)],
    ['ENOSPC', 'it is alone', (logs) => logs.append({ count: 1 }).catch(() => undefined)],
  ])("of a segment's sync keep the journal: %s when %s", async (code, _, work) => {
    const logs = await started()
    const seen = failOnce(logs, /^sync .*events-0.*log$/, code)
    await work(logs)
    await expect.poll(() => logs.manager.onlineDirectoryPaths).toEqual(['/b'])
    await logs.manager.close()
    expect(seen).toEqual([segment])
    logs.losePower()
    await logs.open()
  })

  it('of a write do not lose the earlier bytes that went with it', async () => {
    const logs = await started()
    const bytes = logs.disk.inode(segment).bytes()
    bytes.fill(0, bytes.length - 50)
    failOnce(logs, /^write .*log$/, 'ENOSPC')
    await expect(logs.append({ count: 1 })).rejects.toThrow('no room')
    expect(logs.manager.onlineDirectoryPaths).toContain('/a')
    logs.losePower()
    await logs.open()
  })
})

describe('a start', () => {
  it('refuses a damaged journal, and keeps it', async () => {
    const logs = await started()
    logs.losePower()
    const [journal = ''] = logs.journals
    logs.disk.inode(journal).write(Buffer.from('damage'), 100)
    await expect(lockOf(logs)).rejects.toThrow(`${journal} is damaged`)
    await expect(lockOf(logs)).rejects.toThrow(`${journal} is damaged`)
  })

  it('refuses the journal of a later release', async () => {
    const logs = await started()
    await logs.manager.close()
    await logs.disk.open('/a/.samsa-journal-2.0-delete', 'create')
    await expect(lockOf(logs)).rejects.toThrow('is of a later release')
  })

  it('warns of segments that were removed or cut by hand, and leaves them so', async () => {
    const logs = await started()
    logs.losePower()
    await logs.disk.remove('/a/events-1')
    logs.disk.inode(segment).truncate(0)
    await lockOf(logs)
    expect(logs.logger.messages('warn')).toHaveLength(2)
    expect(logs.disk.inode(segment).sizeBytes).toBe(0)
  })
})

describe.each([false, true])('a power loss at every step (encrypted: %s)', (isEncrypted) => {
  it('of appends and a truncation loses nothing, and brings nothing back', async () => {
    let after = 0
    for (let isInterrupted = true; isInterrupted; after++) {
      const logs = await started({ isEncrypted })
      const work = async () => {
        await logs.append({ bytes: 3000 })
        await logs.truncate(0, 2)
        await logs.append()
        await logs.append()
      }
      isInterrupted = await logs.crashDuring(work, { kind: 'unordered power', after, seed: after })
      await logs.open()
    }
    expect(after).toBeGreaterThan(30)
  })

  it('of a replay, twice, loses nothing', async () => {
    let after = 0
    for (let isInterrupted = true; isInterrupted; after++) {
      const logs = await started({ isEncrypted })
      logs.losePower()
      const work = async () => void (await lockOf(logs))
      isInterrupted = await logs.crashDuring(work, { kind: 'process', after, seed: after })
      await logs.crashDuring(work, { kind: 'unordered power', after, seed: after })
      await logs.open()
    }
    expect(after).toBeGreaterThan(15)
  })
})
