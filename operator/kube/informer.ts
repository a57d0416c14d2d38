// A cache of all objects of a kind, with a callback for each change: lists them, then watches. When
// a watch ends for any reason (closed, half open, 410, 429, an error), a new one is started, with
// growing delays after failures.

import { backoffMs, jittered } from '@samsa/base/backoff'
import type { Timers } from '../timers.ts'
import { errorOf, type KubeClient, type Listed } from './client.ts'
import { isExpired, KubeError, KubeUnreachableError } from './errors.ts'
import { type Kind, type KubeObject, keyOf, pathOf } from './objects.ts'
import type { KubeStream } from './transport.ts'
import { WatchProbe } from './watch-probe.ts'

export interface InformerOptions<T extends KubeObject> {
  readonly client: KubeClient
  readonly kind: Kind
  readonly namespace?: string
  readonly labelSelector?: string
  /** Called for a new, changed or deleted object; `now` is null after a deletion. */
  readonly onChange: (key: string, now: T | null, before: T | null) => void
  /** Called with the error each time the list or watch has to start again. */
  readonly onError: (error: unknown) => void
  readonly timers: Timers
  readonly random: () => number
}

/**
 * Watches are requested to end after a random time in this range, so that no connection gets too
 * old.
 */
const watchSecondsMin = 240
const watchSecondsMax = 360
/**
 * A watch that the server does not end is closed after this extra time: its connection may be
 * broken.
 */
const watchOverdueMs = 30_000
/** Timeout for a watch to be accepted; equals the API server's timeout for other requests. */
const acceptMaxMs = 60_000
/** A watch that lasted this long counts as successful when it ends. */
const steadyMs = 10_000
const backoffMinMs = 100
/** Short, so that changes are seen soon after an outage. A busy server sends its own delay. */
const backoffMaxMs = 3_000
/** The maximum delay when everything must be listed again, as in client-go. */
const listBackoffMaxMs = 30_000

interface WatchEvent<T> {
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED' | 'BOOKMARK' | 'ERROR'
  readonly object: T
}

export class Informer<T extends KubeObject> {
  readonly #options: InformerOptions<T>
  readonly #objects = new Map<string, T>()
  readonly #closing = new AbortController()
  #running: Promise<void> | null = null
  /** Empty: everything must be listed again. */
  #resourceVersion = ''
  #failures = 0
  #listed: () => void = () => {}
  /** Resolves after the first complete list. */
  readonly synced = new Promise<void>((resolve) => {
    this.#listed = resolve
  })

  constructor(options: InformerOptions<T>) {
    this.#options = options
  }

  start(): void {
    this.#running ??= this.#run()
  }

  async close(): Promise<void> {
    this.#closing.abort()
    await this.#running
  }

  get(key: string): T | undefined {
    return this.#objects.get(key)
  }

  all(): Iterable<T> {
    return this.#objects.values()
  }

  async #run(): Promise<void> {
    const { timers, onError } = this.#options
    while (!this.#closing.signal.aborted) {
      let watchedSinceMs: number | null = null
      let failure: unknown = null
      const mustList = this.#resourceVersion === ''
      try {
        if (this.#resourceVersion === '') await this.#list()
        watchedSinceMs = timers.nowMs()
        await this.#watch()
      } catch (error) {
        if (this.#closing.signal.aborted) return
        onError(error)
        if (isExpired(error)) {
          this.#resourceVersion = ''
          // An expired watch is usual after a restart of the API server: list again soon.
          if (!mustList) this.#failures = 0
        }
        failure = error
      }
      if (watchedSinceMs !== null && timers.nowMs() - watchedSinceMs >= steadyMs) this.#failures = 0
      // Also after a regular end: some servers end every watch at once.
      await this.#pause(failure)
    }
  }

  async #list(): Promise<void> {
    const { items, resourceVersion } = await this.#call(this.#closing.signal)
    const gone = new Set(this.#objects.keys())
    for (const item of items) {
      gone.delete(keyOf(item))
      this.#set(item)
    }
    for (const key of gone) this.#remove(key)
    this.#resourceVersion = resourceVersion
    this.#listed()
  }

  #call(signal: AbortSignal): Promise<Listed<T>> {
    const { client, kind, namespace, labelSelector } = this.#options
    const where = {
      ...(namespace !== undefined && { namespace }),
      ...(labelSelector !== undefined && { labelSelector }),
    }
    return client.list<T>(kind, where, signal)
  }

  /** Returns when the watch has ended or is overdue; the next one continues from there. */
  async #watch(): Promise<void> {
    const { timers, random } = this.#options
    const ending = new AbortController()
    const signal = AbortSignal.any([this.#closing.signal, ending.signal])
    const seconds = watchSecondsMin + Math.floor(random() * (watchSecondsMax - watchSecondsMin))
    const refused = () => ending.abort(new Error(`not accepted in ${acceptMaxMs / 1000} s`))
    const accepting = timers.schedule(acceptMaxMs, refused)
    const stream = await this.#open(seconds, signal).finally(() => accepting.cancel())
    let isOverdue = false
    const overdue = timers.schedule(seconds * 1000 + watchOverdueMs, () => {
      isOverdue = true
      ending.abort(new Error('the watch is overdue'))
    })
    const hasMissedChanges = async () => this.#isBehind(await this.#call(signal))
    const onDead = (error: Error) => {
      // List again: a watch from the same version may stay silent too, as after an etcd restore.
      if (!(error instanceof KubeUnreachableError)) this.#resourceVersion = ''
      ending.abort(error)
    }
    const probe = new WatchProbe({ timers, hasMissedChanges, onDead })
    try {
      for await (const line of stream.lines) {
        if (stream.status >= 300) throw errorOf(stream.status, parsed(line), stream.retryAfterMs)
        probe.heard()
        this.#take(parsed(line) as WatchEvent<T>)
      }
      if (stream.status >= 300) throw errorOf(stream.status, null, stream.retryAfterMs)
    } catch (error) {
      if (!isOverdue) throw error
    } finally {
      probe.stop()
      overdue.cancel()
      stream.close()
    }
  }

  #open(timeoutSeconds: number, signal: AbortSignal): Promise<KubeStream> {
    const { client, kind, namespace, labelSelector } = this.#options
    return client.transport.stream({
      method: 'GET',
      path: pathOf(kind, namespace),
      query: {
        watch: 'true',
        allowWatchBookmarks: 'true',
        resourceVersion: this.#resourceVersion,
        timeoutSeconds: String(timeoutSeconds),
        ...(labelSelector !== undefined && { labelSelector }),
      },
      signal,
    })
  }

  /** Whether the list has changes that the watch has not reported. */
  #isBehind({ items, resourceVersion }: Listed<T>): boolean {
    const isSame = (item: T) =>
      this.#objects.get(keyOf(item))?.metadata.resourceVersion === item.metadata.resourceVersion
    if (items.length !== this.#objects.size || !items.every(isSame)) return true
    // Without bookmarks, the version from which the next watch continues would expire.
    this.#resourceVersion = resourceVersion
    return false
  }

  #take({ type, object }: WatchEvent<T>): void {
    if (type === 'ERROR') {
      const { code, reason, message } = object as unknown as {
        code?: number
        reason?: string
        message?: string
      }
      throw new KubeError(code ?? 500, reason ?? 'Unknown', message ?? 'the watch failed')
    }
    if (type === 'DELETED') this.#remove(keyOf(object))
    else if (type !== 'BOOKMARK') this.#set(object)
    this.#resourceVersion = object.metadata.resourceVersion ?? this.#resourceVersion
  }

  #set(reported: T): void {
    const object = withoutManagers(reported)
    const key = keyOf(object)
    const before = this.#objects.get(key) ?? null
    if (before?.metadata.resourceVersion === object.metadata.resourceVersion && before !== null)
      return
    this.#objects.set(key, object)
    this.#options.onChange(key, object, before)
  }

  #remove(key: string): void {
    const before = this.#objects.get(key)
    if (before === undefined) return
    this.#objects.delete(key)
    this.#options.onChange(key, null, before)
  }

  /** A random delay that grows with each failure. */
  #pause(error: unknown): Promise<void> {
    const { timers, random } = this.#options
    const maxMs = this.#resourceVersion === '' ? listBackoffMaxMs : backoffMaxMs
    const grown = backoffMs(this.#failures++, [backoffMinMs, maxMs])
    const requestedMs = error instanceof KubeError ? (error.retryAfterMs ?? 0) : 0
    const delayMs = Math.max(requestedMs, jittered(grown, random))
    const { signal } = this.#closing
    return new Promise((resolve) => {
      const end = () => {
        timer.cancel()
        signal.removeEventListener('abort', end)
        resolve()
      }
      const timer = timers.schedule(delayMs, end)
      signal.addEventListener('abort', end)
    })
  }
}

/** managedFields are half of a small object, and not used here. */
function withoutManagers<T extends KubeObject>(object: T): T {
  const { managedFields: _, ...metadata } = object.metadata
  return { ...object, metadata }
}

function parsed(line: string): unknown {
  try {
    return JSON.parse(line)
  } catch {
    throw new KubeError(500, 'BadStream', 'the watch sent invalid JSON', null)
  }
}
