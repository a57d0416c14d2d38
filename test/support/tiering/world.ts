// Simulated time for tests of tiering, and a disk and a bucket in memory whose delays pass in it.

import {
  type Bucket,
  BucketError,
  type Defect,
  ObjectError,
  type Verifier,
} from '@samsa/broker/features/tiering/bucket/bucket'
import { EventQueue } from '../../simulation/shared/event-queue.ts'
import { Random } from '../../simulation/shared/random.ts'
import { uuidCounter } from '../controller/controllers.ts'
import { DiskFault, type MemoryDisk } from '../disk/memory-disk.ts'
import { turns } from '../turns.ts'

const runMsMax = 4 * 3_600_000

export class World {
  readonly events = new EventQueue()
  readonly random: Random
  readonly newUuid = uuidCounter()
  /** The share of disk operations that take time. */
  slowDiskChance = 0
  #isDiskUsed = false
  readonly #errors: unknown[] = []

  constructor(seed = 1) {
    this.random = new Random(seed)
  }

  readonly nowMs = () => 1_700_000_000_000 + this.events.nowMs
  readonly monotonicMs = () => this.events.nowMs

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.events.after(ms, resolve))
  }

  async until(what: string, holds: () => unknown): Promise<void> {
    for (let waitedMs = 0; !holds(); waitedMs += 20) {
      if (waitedMs > 120_000) throw new Error(`waited in vain until ${what}`)
      await this.sleep(20)
    }
  }

  /** Its failure ends the run. */
  spawn(work: Promise<unknown>): void {
    work.catch((error: unknown) => this.#errors.push(error))
  }

  /** Lets time pass until `main` has ended. */
  async run(main: () => Promise<unknown>): Promise<void> {
    // Time slices end by this clock, and would make the order of events depend on the machine.
    const frozenMs = performance.now()
    performance.now = () => frozenMs
    const ended: unknown[] = []
    this.spawn(main().then((result) => ended.push(result)))
    try {
      for (;;) {
        await this.#drain()
        if (this.#errors.length > 0) throw this.#errors[0]
        if (ended.length > 0) return
        if (!this.events.next(runMsMax)) throw new Error('the run does not end')
      }
    } finally {
      Reflect.deleteProperty(performance, 'now')
    }
  }

  /** Each write of a log waits for a turn of the event loop, in which no time may pass. */
  async #drain(): Promise<void> {
    do {
      this.#isDiskUsed = false
      await turns(2)
    } while (this.#isDiskUsed)
  }

  mount(disk: MemoryDisk): MemoryDisk {
    disk.nowMs = this.nowMs
    disk.step = async (kind, path, bytes?: number) => {
      if (this.random.chance(this.slowDiskChance)) await this.sleep(this.random.integer(1, 40))
      this.#isDiskUsed = true
      const fault = disk.begin(kind, path, bytes ?? 0)
      if (fault?.kind === 'wait') await fault.until
      if (disk.crashed) throw new DiskFault('ECRASHED', `${kind} ${path}`)
      return undefined
    }
    return disk
  }
}

/** As a transfer to a thread does, but at any size. Node's pool is shared, and stays. */
export function detach({ buffer }: Buffer): void {
  if (buffer.byteLength < Buffer.poolSize) (buffer as ArrayBuffer).transfer(0)
}

export type Request = 'put' | 'get' | 'list' | 'remove'
const pageKeys = 7

export class MemoryBucket implements Bucket, Verifier {
  readonly objects: Map<string, Buffer>
  readonly #world: World
  /** Such a request has no effect, loses its answer, or takes effect up to `lateMsMax` later. */
  failureChance = 0
  readonly lateMsMax = 10_000
  delayMsMax = 2
  isDown = false
  /** Objects that are there, but cannot be read. */
  readonly defects = new Map<string, Defect>()
  /** The key file. `get` remembers all keys, as a running broker does. */
  keyFile: string[] = []
  readonly #keyIds = new Map<string, string>()
  /** May hold a request back, or fail it. */
  before: (request: Request, key: string) => unknown = () => undefined

  constructor(world: World, objects: Iterable<[string, Buffer]> = []) {
    this.#world = world
    this.objects = new Map(objects)
  }

  keys(part = ''): string[] {
    return [...this.objects.keys()].filter((key) => key.includes(part)).sort()
  }

  async put(key: string, parts: readonly Buffer[]): Promise<string | undefined> {
    const [keyId] = this.keyFile
    this.#keyIds.set(key, keyId ?? '')
    const content = Buffer.concat(parts)
    for (const part of parts) detach(part)
    await this.#request('put', key, () => this.objects.set(key, content))
    return keyId
  }

  async verify(key: string): Promise<string | null> {
    if ((await this.get(key)) === null) return null
    const id = this.#keyIds.get(key) ?? ''
    if (id === '' || this.keyFile.includes(id)) return id
    throw new ObjectError(`${key} needs the key ${id}`, { key, defect: 'key' })
  }

  async keyIds(): Promise<string[]> {
    return this.keyFile
  }

  async get(key: string): Promise<Buffer | null> {
    const content = await this.#request('get', key, () => this.objects.get(key))
    if (content === undefined) return null
    const defect = this.defects.get(key)
    if (defect !== undefined) throw new ObjectError(`${key} is ${defect}`, { key, defect })
    return Buffer.from(new Uint8Array(content).buffer)
  }

  list(prefix: string, after: string): ReturnType<Bucket['list']> {
    return this.#request('list', prefix, () => {
      const keys = this.keys(prefix).filter((key) => key.startsWith(prefix) && key > after)
      return { keys: keys.slice(0, pageKeys), isLast: keys.length < pageKeys }
    })
  }

  remove(keys: readonly string[]): Promise<void> {
    return this.#request('remove', keys.join(), () => {
      for (const key of keys) this.objects.delete(key)
    })
  }

  async close(): Promise<void> {}

  async #request<T>(request: Request, key: string, effect: () => T): Promise<T> {
    const { random, events } = this.#world
    await this.before(request, key)
    await this.#world.sleep(random.integer(1, this.delayMsMax))
    if (this.isDown) throw new BucketError('the store is down')
    if (!random.chance(this.failureChance)) return effect()
    if (random.chance(0.7))
      events.after(random.pick([0, random.integer(1, this.lateMsMax)]), effect)
    throw new BucketError('the store has not answered')
  }
}
