// Simulates processes competing for one directory on a network file system, with clock drift,
// hanging disks, pauses, kills and clean shutdowns. Each process writes continuously; the
// simulation checks that it owned the directory for every write that it acknowledged.

import { LeaseCore, type LeaseOutcome, type LeaseTimes } from '@samsa/broker/disk/lease/lease-core'

export interface WorldOptions {
  readonly random: () => number
  readonly times: LeaseTimes
  readonly claimants: number
  readonly untilMs: number
  /** How often disks hang and processes pause; 0 for never. */
  readonly trouble: number
}

interface StoredFile {
  beat: number
  isReleased: boolean
  readonly formerMayWrite: boolean
  readonly process: Process
}

export interface History {
  /** Successful acquisitions, with the creation time of their lease file. */
  readonly takings: readonly { readonly atMs: number; readonly by: number }[]
  readonly acknowledged: readonly { readonly atMs: number; readonly by: number }[]
}

class Process {
  readonly core: LeaseCore
  readonly machine: number
  /** Local milliseconds per true millisecond. */
  readonly rate: number
  readonly offsetMs: number
  frozenUntilMs = 0
  isDead = false
  /** Times at which writes reached the disk; they are acknowledged once the lease is held. */
  waiting: number[] = []

  constructor(machine: number, times: LeaseTimes, random: () => number) {
    this.core = new LeaseCore(times)
    this.machine = machine
    this.rate = 0.95 + random() * 0.1
    this.offsetMs = random() * 1e6
  }
}

export class LeaseWorld {
  readonly #options: WorldOptions
  readonly #files = new Map<number, StoredFile>()
  readonly #events: { readonly atMs: number; readonly order: number; readonly run: () => void }[] =
    []
  readonly #takings: { atMs: number; by: number }[] = []
  readonly #acknowledged: { atMs: number; by: number }[] = []
  #nowMs = 0
  #order = 0
  #beats = 0

  constructor(options: WorldOptions) {
    this.#options = options
  }

  run(): History {
    const { claimants, untilMs } = this.#options
    for (let machine = 0; machine < claimants; machine++) this.#begin(machine)
    while (this.#events.length > 0 && this.#nowMs < untilMs) {
      this.#events.sort((a, b) => a.atMs - b.atMs || a.order - b.order)
      const event = this.#events.shift()
      if (event === undefined) break
      this.#nowMs = event.atMs
      event.run()
    }
    return { takings: this.#takings, acknowledged: this.#acknowledged }
  }

  #after(delayMs: number, run: () => void): void {
    this.#events.push({ atMs: this.#nowMs + delayMs, order: this.#order++, run })
  }

  /** Runs `run` after a delay, once the process is not paused; never if it is dead. */
  #wake(process: Process, delayMs: number, run: () => void): void {
    this.#after(delayMs, () => {
      if (process.isDead) return
      const leftMs = process.frozenUntilMs - this.#nowMs
      if (leftMs > 0) this.#wake(process, leftMs, run)
      else run()
    })
  }

  /** Mostly a few milliseconds, and sometimes longer than any lease. */
  #diskMs(): number {
    const { random, trouble, times } = this.#options
    return random() < trouble / 20 ? random() * 2 * times.leaseMs : random() * 5
  }

  #localMs({ rate, offsetMs }: Process): number {
    return this.#nowMs * rate + offsetMs
  }

  #begin(machine: number): void {
    const { random, times } = this.#options
    const process = new Process(machine, times, random)
    this.#wake(process, random() * 1_000, () => this.#go(process, { kind: 'begin' }))
    this.#write(process)
    this.#disturb(process)
  }

  #disturb(process: Process): void {
    const { random, times, trouble } = this.#options
    this.#after(random() * 10 * times.leaseMs, () => {
      if (process.isDead) return
      const what = random()
      if (what < 0.6 * trouble) {
        process.frozenUntilMs = this.#nowMs + random() * 4 * times.leaseMs
      } else if (what < 0.8) {
        this.#end(process, what < 0.7)
        return
      }
      this.#disturb(process)
    })
  }

  /** Ends the process and schedules a new one on the same machine. */
  #end(process: Process, inOrder: boolean): void {
    process.isDead = true
    const file = this.#files.get(process.core.generation)
    if (inOrder && file?.process === process) file.isReleased = true
    this.#after(this.#options.random() * 5_000, () => this.#begin(process.machine))
  }

  #go(process: Process, outcome: LeaseOutcome): void {
    const step = process.core.next(outcome, this.#localMs(process))
    this.#settleWaiting(process)
    const respond = (next: LeaseOutcome) =>
      this.#wake(process, this.#diskMs(), () => this.#go(process, next))
    switch (step.do) {
      case 'wait':
        return this.#wake(process, step.ms / process.rate, () =>
          this.#go(process, { kind: 'waited' }),
        )
      case 'look':
        return this.#after(this.#diskMs(), () => respond(this.#look(process)))
      case 'renew':
        return this.#after(this.#diskMs(), () => {
          const file = this.#files.get(step.generation)
          if (file !== undefined) file.beat = ++this.#beats
          respond({ kind: file === undefined ? 'gone' : 'renewed' })
        })
      case 'take':
        return this.#after(this.#diskMs(), () => this.#take(process, step, respond))
      case 'end':
        return this.#end(process, false)
    }
  }

  #look(process: Process): LeaseOutcome {
    const generation = Math.max(0, ...this.#files.keys())
    const file = this.#files.get(generation)
    if (file === undefined) return { kind: 'seen', lease: null }
    const isGone = file.process.isDead && file.process.machine === process.machine
    const { beat, isReleased, formerMayWrite } = file
    const lease = { generation, beat, formerMayWrite, isFree: isReleased || isGone }
    return { kind: 'seen', lease }
  }

  /** Takes the lease in the same steps as lease-files.ts, with arbitrary delays between them. */
  #take(
    process: Process,
    { generation }: { readonly generation: number },
    respond: (outcome: LeaseOutcome) => void,
  ): void {
    if (this.#files.has(generation)) return respond({ kind: 'taken by another' })
    const { formerMayWrite } = process.core
    const file = { beat: ++this.#beats, isReleased: false, formerMayWrite, process }
    this.#files.set(generation, file)
    const madeMs = this.#nowMs
    const { random, trouble } = this.#options
    if (process.core.wasHeld && random() < trouble / 5) {
      return respond({ kind: 'failed', hasCreated: true })
    }
    this.#wake(process, this.#diskMs(), () => {
      if ([...this.#files.keys()].some((other) => other > generation)) {
        this.#files.delete(generation)
        return respond({ kind: 'taken by another' })
      }
      this.#takings.push({ atMs: madeMs, by: process.machine })
      this.#tidy(process, generation, respond)
    })
  }

  #tidy(process: Process, generation: number, respond: (outcome: LeaseOutcome) => void): void {
    const older = [...this.#files.keys()].filter((other) => other < generation)
    if (older.length === 0) return respond({ kind: 'taken' })
    this.#wake(process, this.#diskMs(), () => {
      this.#files.delete(Math.min(...older))
      this.#tidy(process, generation, respond)
    })
  }

  #isHeld(process: Process): boolean {
    return this.#localMs(process) < process.core.untilMs
  }

  #write(process: Process): void {
    this.#wake(process, this.#options.random() * 500, () => {
      this.#write(process)
      if (!this.#isHeld(process)) return
      this.#after(this.#diskMs(), () => {
        const atMs = this.#nowMs
        this.#wake(process, this.#diskMs(), () => {
          process.waiting.push(atMs)
          this.#settleWaiting(process)
        })
      })
    })
  }

  #settleWaiting(process: Process): void {
    if (!this.#isHeld(process)) return
    for (const atMs of process.waiting.splice(0)) {
      this.#acknowledged.push({ atMs, by: process.machine })
    }
  }
}

/** Counts acknowledged writes that reached the disk after another process took the directory. */
export function strayWrites({ takings, acknowledged }: History): number {
  const inOrder = [...takings].sort((a, b) => a.atMs - b.atMs)
  return acknowledged.filter(({ atMs, by }) => {
    return inOrder.findLast((taking) => taking.atMs <= atMs)?.by !== by
  }).length
}
