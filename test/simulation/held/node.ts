// A node with a replica of the hold log. Runs the product's code with real index files and its own,
// possibly wrong, clock. It can be killed or lose power.

import { copyFileSync, existsSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import type { AppendedOnce, AppendOnceRequest } from '@samsa/broker/partition/io/append-once'
import { HoldIndexes } from '@samsa/broker/queues/held/hold-indexes'
import { HoldReplica } from '@samsa/broker/queues/held/hold-replica'
import type { Indexes } from '@samsa/broker/queues/held/index-feed'
import { Targets } from '@samsa/broker/queues/held/targets'
import { BrokerError } from '@samsa/broker/runtime/errors'
import type { TopicImage } from '@samsa/controller/image'
import type { EventQueue } from '../shared/event-queue.ts'
import type { Random } from '../shared/random.ts'
import { type HoldLogModel, type ReplicaModel, replicaOf } from './hold-log.ts'
import type { Mistake } from './mistakes.ts'

export interface World {
  readonly queue: EventQueue
  readonly random: Random
  readonly log: HoldLogModel
  readonly mistake: Mistake | null
  /** The true time, which is the controller's time. */
  readonly nowMs: () => number
  readonly isDiskFull: () => boolean
  readonly nextProducerId: () => number
  readonly deliver: (request: AppendOnceRequest) => Promise<AppendedOnce>
  readonly onFault: (error: unknown) => void
  /** Runs `work` while no client writes. */
  readonly pause: <T>(work: () => Promise<T>) => Promise<T>
}

export const targetTopic = {
  id: 'A'.repeat(21).concat('Q'),
  partitions: [0, 1, 2],
} as unknown as TopicImage

/** Small, so that data is often split across several batches. */
const batchBytesMax = 300

/** Settles with the result of `respond` after a random delay of up to `maxMs`. */
export function later<T>({ queue, random }: World, maxMs: number, respond: () => T): Promise<T> {
  return new Promise((resolve, reject) => {
    queue.after(random.integer(0, maxMs), () => {
      try {
        resolve(respond())
      } catch (error) {
        reject(error)
      }
    })
  })
}

export class HoldNode {
  readonly #world: World
  readonly #root: string
  readonly #skewMs: number
  #starts = 0
  #toCarry: unknown = null
  #indexes = new HoldIndexes()
  #running: HoldReplica
  #replica: ReplicaModel

  constructor(world: World, root: string) {
    this.#world = world
    this.#root = root
    this.#skewMs = world.random.pick([0, 0, 5_000, -5_000])
    this.#replica = this.#newReplica(0)
    this.#running = this.#start()
  }

  get leading() {
    return this.#replica.partition.leading
  }

  get logStartOffset(): number {
    return this.#replica.partition.log?.logStartOffset ?? 0
  }

  expire(offset: number): void {
    this.#replica.expire(offset)
  }

  lead(): void {
    this.#replica.lead()
  }

  resign(): void {
    this.#replica.resign()
  }

  advance(): void {
    this.#replica.advance()
  }

  close(): Promise<void> {
    return this.#running.close()
  }

  /** Restarts on a copy of the index files. A power loss takes the unsynced write-ahead log. */
  kill(losesPower: boolean): void {
    const before = `${this.#replica.directory}/held.index`
    const dead = this.#running
    this.#starts++
    this.#indexes = new HoldIndexes()
    this.#replica = this.#newReplica(this.logStartOffset)
    for (const end of losesPower ? [''] : ['', '-wal']) {
      const path = `${this.#replica.directory}/held.index${end}`
      if (existsSync(before + end)) copyFileSync(before + end, path)
    }
    void dead.close()
    this.#running = this.#start()
  }

  #newReplica(logStartOffset: number): ReplicaModel {
    const { log, nowMs } = this.#world
    const directory = join(this.#root, String(this.#starts))
    mkdirSync(directory, { recursive: true })
    return replicaOf(
      log,
      directory,
      () => Math.max(nowMs() + this.#skewMs, nowMs()),
      logStartOffset,
    )
  }

  #start(): HoldReplica {
    const { queue, mistake, nowMs, deliver, nextProducerId, onFault, pause } = this.#world
    const own = () => nowMs() + this.#skewMs
    const timers = {
      schedule: (delayMs: number, action: () => void) => plan(queue, delayMs, action),
    }
    const trustsItself = mistake === 'trusts its own clock'
    return new HoldReplica({
      timers,
      partition: this.#replica.partition,
      indexes: this.#slow(this.#indexes),
      isOwn: false,
      appends: { pause: (_, work) => pause(work) },
      closed: Promise.resolve(),
      targets: new Targets({ timers, append: deliver, exists: () => true }),
      destinations: () => [{ isQuestion: false, topic: targetTopic, batchBytesMax, only: null }],
      questions: () => ({ firstMs: 0, intervalMs: 0, max: 0 }),
      nextProducerId: async () => nextProducerId(),
      reachedMs: () => (trustsItself ? own() : Math.min(own(), nowMs())),
      onFault: (_, error) => onFault(error),
      onRefused: () => undefined,
    })
  }

  #slow(indexes: HoldIndexes): Indexes {
    const { mistake, isDiskFull } = this.#world
    return {
      call: (request) =>
        later(this.#world, 2, () => {
          const forgets = mistake === 'forgets what was under way'
          if (request.type === 'parts' && forgets) return [] as never
          if (request.type === 'toCarry' && mistake === 'carries what was cancelled meanwhile') {
            // Every second answer repeats the one before.
            const earlier = this.#toCarry
            this.#toCarry = earlier === null ? indexes.respond(request) : null
            return (earlier ?? this.#toCarry) as never
          }
          if (request.type === 'fold' && isDiskFull()) {
            throw new BrokerError('KAFKA_STORAGE_ERROR', 'the disk is full')
          }
          return indexes.respond(request) as never
        }),
    }
  }
}

function plan(queue: EventQueue, delayMs: number, action: () => void): { cancel(): void } {
  let isCancelled = false
  queue.after(Math.ceil(delayMs), () => {
    if (!isCancelled) action()
  })
  return { cancel: () => void (isCancelled = true) }
}
