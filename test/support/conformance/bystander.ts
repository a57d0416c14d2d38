// An honest client in its own process, so that its times are not affected by the test that attacks
// the broker. Produces and consumes continuously.

import { type ChildProcess, fork } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import type { BystanderAnswer, BystanderCall } from './bystander-process.ts'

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
    await bystander.#answer('started')
    return bystander
  }

  /** Durations of the sends since the last call. */
  async times(): Promise<readonly number[]> {
    return (await this.#ask('times', 'times')).sendMs
  }

  /** Rejects if a send failed or not everything was read; resolves with the number of sends. */
  async stop(): Promise<number> {
    return (await this.#ask('stop', 'stopped')).sent
  }

  #ask<T extends BystanderAnswer['type']>(call: BystanderCall, type: T) {
    const answer = this.#answer(type)
    this.#process.send(call)
    return answer
  }

  /** There is one call at a time. */
  async #answer<T extends BystanderAnswer['type']>(type: T) {
    const answered = new Promise<BystanderAnswer>((resolve) => {
      this.#process.once('message', (message) => resolve(message as BystanderAnswer))
    })
    const answer = await Promise.race([answered, this.#ended])
    if (answer.type !== type) throw new Error(`${answer.type} was answered, not ${type}`)
    return answer as Extract<BystanderAnswer, { type: T }>
  }
}
