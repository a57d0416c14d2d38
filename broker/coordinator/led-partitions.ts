// The partitions of a coordinator's topic that this node leads. Opens them when the node is
// elected, closes them when it resigns, routes requests to them by key, and runs their periodic
// tasks. Common to all coordinators.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { Timers } from '../runtime/clock.ts'

export interface PartitionRequest<Response> {
  readonly refused: (error: KafkaErrorName) => Response
  /** Aborts when the request's connection closes; null if that does not cancel it. */
  readonly signal: AbortSignal | null
}

/** The part of a LedShard that its coordinator uses. */
export interface CoordinatorPartition<Request> {
  readonly isServed: boolean
  load(): Promise<void>
  call<Response>(
    requestFor: (token: number) => Request,
    request: PartitionRequest<Response>,
  ): Promise<Response>
  close(): void
}

/** A periodic task for each partition. */
export interface PeriodicTask<P> {
  readonly intervalMs: () => number
  readonly act: (partition: P) => void
}

/** The methods for other parts of the broker. */
export type CoordinatorPartitions = Pick<
  LedPartitions<never, CoordinatorPartition<never>>,
  'partitionFor' | 'isServing' | 'onElected' | 'onResigned'
>

export interface LedPartitionsOptions<P> {
  /** The partition of a key. */
  readonly partitionFor: (key: string) => number
  readonly make: (leadership: { readonly partition: number; readonly leaderEpoch: number }) => P
  readonly periodicTasks: readonly PeriodicTask<P>[]
  readonly timers: Timers
}

interface Led<P> {
  readonly partition: P
  readonly leaderEpoch: number
}

export class LedPartitions<Request, P extends CoordinatorPartition<Request>> {
  readonly #options: LedPartitionsOptions<P>
  readonly #led = new Map<number, Led<P>>()
  /** Running timers by task; started with the first election. */
  readonly #periodicTasks = new Map<PeriodicTask<P>, { cancel(): void }>()
  #isClosed = false

  constructor(options: LedPartitionsOptions<P>) {
    this.#options = options
  }

  partitionFor(key: string): number {
    return this.#options.partitionFor(key)
  }

  /**
   * Called when this node becomes leader. Resolves when the partition is loaded; until then
   * requests get COORDINATOR_LOAD_IN_PROGRESS. A new epoch loads it again: another node may have
   * led meanwhile, and it is unknown whether the last writes succeeded.
   */
  async onElected(partition: number, leaderEpoch: number): Promise<void> {
    if (this.#isClosed) return
    const known = this.#led.get(partition)
    if (known !== undefined && known.leaderEpoch >= leaderEpoch) return
    known?.partition.close()
    const created = this.#options.make({ partition, leaderEpoch })
    this.#led.set(partition, { partition: created, leaderEpoch })
    if (this.#periodicTasks.size === 0)
      for (const task of this.#options.periodicTasks) this.#schedule(task)
    await created.load()
  }

  isServing(partition: number): boolean {
    return this.#led.get(partition)?.partition.isServed === true
  }

  /** Called when this node is no longer leader. Waiting requests get NOT_COORDINATOR. */
  onResigned(partition: number): void {
    this.#led.get(partition)?.partition.close()
    this.#led.delete(partition)
  }

  at(partition: number): P | undefined {
    return this.#led.get(partition)?.partition
  }

  *all(): Generator<P> {
    for (const { partition } of this.#led.values()) yield partition
  }

  /** Sends a request to the partition of its key. */
  call<Response>(
    key: string,
    requestFor: (token: number) => Request,
    request: PartitionRequest<Response>,
  ): Promise<Response> {
    const partition = this.at(this.partitionFor(key))
    if (partition === undefined) return Promise.resolve(request.refused('NOT_COORDINATOR'))
    return partition.call(requestFor, request)
  }

  close(): void {
    this.#isClosed = true
    for (const timer of this.#periodicTasks.values()) timer.cancel()
    for (const partition of this.#led.keys()) this.onResigned(partition)
  }

  #schedule(task: PeriodicTask<P>): void {
    const timer = this.#options.timers.schedule(task.intervalMs(), () =>
      this.#runFor([...this.all()], task),
    )
    this.#periodicTasks.set(task, timer)
  }

  /**
   * Runs the task for one partition per iteration of the event loop, so that requests are handled
   * in between.
   */
  #runFor(partitions: P[], task: PeriodicTask<P>): void {
    if (this.#isClosed) return
    const next = partitions.pop()
    if (next === undefined) {
      this.#schedule(task)
      return
    }
    task.act(next)
    setImmediate(() => this.#runFor(partitions, task))
  }
}
