// A write that appends wait for: when and in what order the waiters are notified.

import { alreadyWritten, PendingWrite } from '@samsa/broker/log/append/pending-write'
import { describe, expect, it } from 'vitest'

function listener(heard: string[], name: string) {
  return {
    onWriteEnd: (failure: Error | null) =>
      void heard.push(`${name}: ${failure?.message ?? 'done'}`),
  }
}

describe('a pending write', () => {
  it('notifies waiters synchronously when it ends, in the order they registered', () => {
    const write = new PendingWrite()
    const heard: string[] = []
    write.wait(listener(heard, 'leader'))
    write.wait(listener(heard, 'client'))
    expect([heard, write.isWritten]).toEqual([[], false])
    write.end(null)
    expect([heard, write.isWritten]).toEqual([['leader: done', 'client: done'], true])
    write.wait(listener(heard, 'late'))
    expect(heard.at(-1)).toBe('late: done')
  })

  it('reports a failure to its waiters and through its promise', async () => {
    const write = new PendingWrite()
    const heard: string[] = []
    write.wait(listener(heard, 'client'))
    const { promise } = write
    write.end(new Error('no room'))
    expect([heard, write.isWritten]).toEqual([['client: no room'], false])
    await expect(promise).rejects.toThrow('no room')
    await expect(write.promise).rejects.toThrow('no room')
    write.wait(listener(heard, 'late'))
    expect(heard.at(-1)).toBe('late: no room')
  })

  it('has one promise, which resolves after the waiters were notified', async () => {
    const write = new PendingWrite()
    const heard: string[] = []
    const waited = write.promise.then(() => void heard.push('promise'))
    write.wait(listener(heard, 'call'))
    expect(write.promise).toBe(write.promise)
    write.end(null)
    await waited
    expect(heard).toEqual(['call: done', 'promise'])
    await alreadyWritten.promise
  })
})
