// Runs SteadyLoad.java. Owns its process, which serves all steady rows and all systems: a new one
// for each run would spend the run in its own JIT compiler.

import { fileURLToPath } from 'node:url'
import { javaArguments, perfToolHeap } from './java.ts'
import { type Dialog, startDialog } from './processes.ts'

export interface SteadyRun {
  port: number
  topic: string
  recordsPerSecond: number
  recordBytes: number
  producers: number
  /** Whole seconds of load before the measured part, and of that part. */
  leadInSeconds: number
  seconds: number
  /** The authority that the clients trust; plaintext if absent. */
  caFile?: string | undefined
}

export interface SteadyResult<Used> {
  records: number
  latencyMs: { p50Ms: number; p99Ms: number; p999Ms: number }
  used: Used
}

export class SteadyLoad {
  #dialog: Dialog | undefined

  /** `startMeter` is called when the measured part begins, and its result when it ends. */
  async run<Used>(run: SteadyRun, startMeter: () => () => Used): Promise<SteadyResult<Used>> {
    const program = fileURLToPath(new URL('./SteadyLoad.java', import.meta.url))
    this.#dialog ??= startDialog('java', javaArguments(perfToolHeap, program, []))
    const dialog = this.#dialog
    const { port, topic, recordsPerSecond, recordBytes, producers, caFile } = run
    const load = [recordsPerSecond, recordBytes, producers, run.leadInSeconds, run.seconds]
    dialog.say([`127.0.0.1:${port}`, topic, ...load, caFile ?? ''].join(' ').trimEnd())
    try {
      await dialog.waitFor(/^begin$/)
      const readMeter = startMeter()
      await dialog.waitFor(/^end$/)
      const used = readMeter()
      const line = await dialog.waitFor(/^\d+ \S+ \S+ \S+$/)
      const [records = 0, p50Ms = 0, p99Ms = 0, p999Ms = 0] = line.split(' ').map(Number)
      return { records, latencyMs: { p50Ms, p99Ms, p999Ms }, used }
    } catch (error) {
      this.close()
      throw error
    }
  }

  close(): void {
    this.#dialog?.kill()
    this.#dialog = undefined
  }
}
