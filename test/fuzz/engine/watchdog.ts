// Ends the process when an input hangs, and reports which input it was. Runs in its own thread,
// because the stuck thread cannot report anything.

import { Worker } from 'node:worker_threads'

/** CPU time rather than wall time, so that a busy machine does not trigger the watchdog. */
const cpuMsMax = 30_000
/** Wall-time limit, because an input that waits forever uses no CPU. */
const patienceMs = 600_000
/** The watchdog thread's code. It reads two shared numbers: the input's seed and its count. */
const source = `
  const { workerData } = require('node:worker_threads')
  const { memory, patienceMs, cpuMsMax, name } = workerData
  const view = new Float64Array(memory)
  let last = -1
  let sinceMs = 0
  let sinceCpuMs = 0
  setInterval(() => {
    const { user, system } = process.cpuUsage()
    const [nowMs, cpuMs] = [performance.now(), (user + system) / 1000]
    if (view[1] !== last) { last = view[1]; sinceMs = nowMs; sinceCpuMs = cpuMs; return }
    if (nowMs - sinceMs < patienceMs && cpuMs - sinceCpuMs < cpuMsMax) return
    require('node:fs').writeSync(2, 'target ' + name + ', seed ' + view[0] + ': never ends\\n')
    process.kill(process.pid, 'SIGKILL')
  }, 1000)
`

export class Watchdog {
  readonly #worker: Worker
  readonly #view: Float64Array
  #count = 0

  constructor(name: string) {
    const memory = new SharedArrayBuffer(16)
    this.#view = new Float64Array(memory)
    this.#worker = new Worker(source, {
      eval: true,
      workerData: { memory, patienceMs, cpuMsMax, name },
    })
  }

  /** Call before each input. */
  begins(seed: number): void {
    this.#view[0] = seed
    this.#view[1] = ++this.#count
  }

  async close(): Promise<void> {
    await this.#worker.terminate()
  }
}
