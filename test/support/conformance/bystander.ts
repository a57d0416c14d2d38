// An honest client in its own process, so that its times are not affected by the test that attacks
// the broker. Produces and consumes continuously.

import { type ChildProcess, fork } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import type { BystanderCall, BystanderResponse } from './bystander-process.ts'

export class Bystander {
  readonly #process: ChildProcess
  readonly #ended: Promise<never>

  private constructor(process: ChildProcess) {
    this.#process = process
    this.#ended = new Promise((_, reject) => {
      process.once('error', reject)
      process.once('exit', (code) => reject(new Error(`the honest client ended with ${code}`)))
    })
    // Avoids an unhandled rejection; #answer() reports the error.
    this.#ended.catch(() => {})
  }

  static async start(bootstrap: string, topic: string): Promise<Bystander> {
    const entry = fileURLToPath(new URL('./bystander-process.ts', import.meta.url))
    const bystander = new Bystander(fork(entry, [bootstrap, topic], { execArgv: [] }))
    await bystander.#respond('started')
    return bystander
  }

  /** Durations of the sends since the last call. */
  async times(): Promise<readonly number[]> {
    return (await this.#call('times', 'times')).sendMs
  }

  /** Rejects if a send failed or not everything was read; resolves with the number of sends. */
  async stop(): Promise<number> {
    return (await this.#call('stop', 'stopped')).sent
  }

  #call<T extends BystanderResponse['type']>(call: BystanderCall, type: T) {
    const response = this.#respond(type)
    this.#process.send(call)
    return response
  }

  /** There is one call at a time. */
  async #respond<T extends BystanderResponse['type']>(type: T) {
    const answered = new Promise<BystanderResponse>((resolve) => {
      this.#process.once('message', (message) => resolve(message as BystanderResponse))
    })
    const response = await Promise.race([answered, this.#ended])
    if (response.type !== type) throw new Error(`${response.type} was answered, not ${type}`)
    return response as Extract<BystanderResponse, { type: T }>
  }
}
