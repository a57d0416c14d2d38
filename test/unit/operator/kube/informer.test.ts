// The informer, with watches that end, break, expire or go silent.

import { Socket } from 'node:net'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import type { KubeClient } from '../../../../operator/kube/client.ts'
import { Informer } from '../../../../operator/kube/informer.ts'
import { type KubeObject, kinds } from '../../../../operator/kube/objects.ts'
import type { Timers } from '../../../../operator/timers.ts'
import { waitFor } from '../../../support/conformance/wait.ts'
import { connect, realTimers } from '../../../support/kube-api/connect.ts'
import { KubeApiServer } from '../../../support/kube-api/server.ts'

let server: KubeApiServer
let client: KubeClient
let informer: Informer<KubeObject>
let changes: string[]
let troubles: unknown[]

const place = (name: string) => ({ collection: 'v1/pods', namespace: 'ns', name })
const create = (name: string) => server.store.create(place(name), { metadata: {} })
const names = () => [...informer.all()].map(({ metadata }) => metadata.name).sort()
const knows = (...expected: string[]) =>
  waitFor(() => JSON.stringify(names()) === JSON.stringify(expected), {
    what: `the pods ${expected.join(', ')}`,
    timeoutMs: 5_000,
  })

beforeEach(async () => {
  server = await KubeApiServer.start()
  client = connect(server)
  changes = []
  troubles = []
  informer = informerOf(realTimers)
})

const informerOf = (timers: Timers) =>
  new Informer<KubeObject>({
    client,
    kind: kinds.pod,
    namespace: 'ns',
    onChange: (key, now, before) => {
      changes.push(`${key} ${now === null ? 'gone' : before === null ? 'new' : 'changed'}`)
    },
    onError: (error) => troubles.push(error),
    timers,
    random: () => 0.5,
  })

afterEach(async () => {
  await informer.close()
  client.transport.close()
  await server.close()
})

const watching = () => waitFor(() => server.watchCount === 1, { what: 'a watch', timeoutMs: 5_000 })

async function startWith(...pods: string[]): Promise<void> {
  for (const pod of pods) create(pod)
  informer.start()
  await informer.synced
  await watching()
}

describe('an informer', () => {
  it('lists existing objects, and then reports changes', async () => {
    await startWith('a', 'b')
    server.store.mergePatch(place('a'), { metadata: { labels: { x: '1' } } })
    server.store.delete(place('b'))
    create('c')
    await knows('a', 'c')
    expect(changes).toEqual(['ns/a new', 'ns/b new', 'ns/a changed', 'ns/b gone', 'ns/c new'])
  })

  it.each(['end', 'break'] as const)('resumes after its watch is dropped (%s)', async (how) => {
    await startWith('a')
    server.dropWatches(how)
    create('b')
    await knows('a', 'b')
    expect(changes).toEqual(['ns/a new', 'ns/b new'])
  })

  it('relists when its version has expired, and misses no addition or deletion', async () => {
    await startWith('a', 'b')
    server.fault = ({ query }) => (query.get('watch') === 'true' ? { status: 503 } : undefined)
    server.dropWatches('break')
    await waitFor(() => troubles.length > 0, { what: 'trouble', timeoutMs: 5_000 })
    server.store.delete(place('a'))
    create('c')
    server.store.compact()
    server.fault = () => undefined
    await knows('b', 'c')
    expect(changes.slice(2).sort()).toEqual(['ns/a gone', 'ns/c new'])
  })

  it('retries when the server answers 429', async () => {
    let refusals = 0
    server.fault = () => (refusals++ < 3 ? { status: 429, headers: {} } : undefined)
    await startWith('a')
    expect(names()).toEqual(['a'])
    expect(troubles).toHaveLength(3)
  })

  it('backs off when each watch is refused as too old', async () => {
    const pauses: number[] = []
    server.fault = ({ query }) => (query.get('watch') === 'true' ? { status: 410 } : undefined)
    const refused = informerOf({
      nowMs: realTimers.nowMs,
      schedule(delayMs, action) {
        if (delayMs < 60_000) pauses.push(delayMs)
        return realTimers.schedule(delayMs < 60_000 ? 0 : delayMs, action)
      },
    })
    refused.start()
    await waitFor(() => pauses.length >= 12, { what: 'twelve refusals', timeoutMs: 5_000 })
    await refused.close()
    expect(pauses.slice(0, 4)).toEqual([75, 150, 300, 600])
    expect(pauses[11]).toBe(22_500)
  })

  it('resets its backoff to relist when its version expired during an outage', async () => {
    const pauses: number[] = []
    const responses = [...Array<number>(8).fill(503), 410]
    server.fault = ({ query }) => {
      const status = query.get('watch') === 'true' ? responses.shift() : undefined
      return status === undefined ? undefined : { status }
    }
    const away = informerOf({
      nowMs: realTimers.nowMs,
      schedule(delayMs, action) {
        if (delayMs < 60_000) pauses.push(delayMs)
        return realTimers.schedule(delayMs < 60_000 ? 0 : delayMs, action)
      },
    })
    away.start()
    await waitFor(() => server.watchCount === 1, { what: 'a watch', timeoutMs: 5_000 })
    await away.close()
    expect(pauses).toHaveLength(9)
    expect(pauses[7]).toBe(2_250)
    expect(pauses[8]).toBe(75)
  })

  describe('whose watch is silent', () => {
    /** Timers of 10 s or more, which the test fires itself. */
    let long: { readonly delayMs: number; readonly action: () => void; isOver: boolean }[]
    let quiet: Informer<KubeObject>

    beforeEach(async () => {
      long = []
      quiet = informerOf({
        nowMs: realTimers.nowMs,
        schedule(delayMs, action) {
          if (delayMs < 10_000) return realTimers.schedule(delayMs, action)
          const timer = { delayMs, action, isOver: false }
          long.push(timer)
          return { cancel: () => void (timer.isOver = true) }
        },
      })
      create('a')
      quiet.start()
      await quiet.synced
      await watching()
      await waitFor(() => running(150_000) !== undefined, { what: 'a probe', timeoutMs: 5_000 })
    })

    afterEach(() => quiet.close())

    const running = (delayMs: number) =>
      long.find((timer) => timer.delayMs === delayMs && !timer.isOver)

    function end(delayMs: number): void {
      const timer = running(delayMs)
      if (timer === undefined) throw new Error(`no timer of ${delayMs} ms`)
      timer.isOver = true
      timer.action()
    }

    it('keeps the watch if nothing has changed', async () => {
      for (let count = 0; count < 3; count++) {
        end(150_000)
        await waitFor(() => running(150_000) !== undefined, { what: 'more', timeoutMs: 5_000 })
      }
      expect(troubles).toEqual([])
      expect(server.requests.filter((line) => line.startsWith('GET'))).toHaveLength(5)
      expect(server.watchCount).toBe(1)
    })

    it('restarts the watch if it missed a change', async () => {
      server.deafenWatches()
      create('late')
      end(150_000)
      await waitFor(() => running(10_000) !== undefined, { what: 'a suspicion', timeoutMs: 5_000 })
      end(10_000)
      await waitFor(() => quiet.get('ns/late') !== undefined, { what: 'late', timeoutMs: 5_000 })
      expect(troubles).toHaveLength(1)
    })

    it('relists if a watch from its version never reports the change', async () => {
      server.deafenWatches()
      // As after a restore of etcd, where the versions of changes are below the known one.
      const known = String(server.store.version)
      server.fault = ({ query }) =>
        query.get('resourceVersion') === known ? { status: 200, isSilent: true } : undefined
      create('late')
      end(150_000)
      await waitFor(() => running(10_000) !== undefined, { what: 'a suspicion', timeoutMs: 5_000 })
      end(10_000)
      await waitFor(() => quiet.get('ns/late') !== undefined, { what: 'late', timeoutMs: 5_000 })
    })

    it('restarts a watch that outlives its timeout, without reporting an error', async () => {
      server.deafenWatches()
      create('late')
      end(330_000)
      await waitFor(() => quiet.get('ns/late') !== undefined, { what: 'late', timeoutMs: 5_000 })
      expect(troubles).toEqual([])
    })
  })

  it('enables TCP keep-alive on the watch connection', async () => {
    const asked = vi.spyOn(Socket.prototype, 'setKeepAlive')
    await startWith('a')
    expect(asked).toHaveBeenCalledWith(true, 30_000)
    asked.mockRestore()
  })
})
