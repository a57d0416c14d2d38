// One node of a test cluster, through all its lives: owns its current process.

import { fileURLToPath } from 'node:url'
import { systemTimers } from '@samsa/base/timers'
import { timedOut, withTimeout } from '@samsa/base/with-timeout'
import { CommandError } from '../errors.ts'
import { exitText, NodeProcess, type NodeProcessOptions } from '../serve/node-process.ts'
import { nodeV8Flags, youngGenerationFlags } from '../v8-flags.ts'
import { stopTimeoutMs } from './limits.ts'
import type { SetUp, SetUpResult } from './set-up.ts'

export interface TestNodeOptions extends Omit<NodeProcessOptions, 'command' | 'overrides'> {
  readonly startTimeoutMs: number
  readonly onPidChanged: () => void
  /** Learns that the node has failed after its start. */
  readonly onCrash: (message: string) => void
}

/** A build has this file in dist/cli and in dist/lib. */
const program = import.meta.url.endsWith('.ts') ? '../from-source.js' : '../cli/test-node.js'

interface Life {
  readonly process: NodeProcess
  readonly started: Promise<void>
  /** It has been sent a signal. */
  isEnding: boolean
}

export class TestNode {
  readonly #options: TestNodeOptions
  #life: Life | null = null
  #isClosed = false

  constructor(options: TestNodeOptions) {
    this.#options = options
  }

  get pid(): number | null {
    return this.#life?.process.pid ?? null
  }

  async start(): Promise<void> {
    while (this.#life?.isEnding && this.pid !== null) await this.#life.process.ended
    if (this.#isClosed) {
      throw new CommandError(`node ${this.#options.id} cannot start: its cluster has been stopped`)
    }
    if (this.#life === null || this.pid === null) {
      this.#life = this.#spawn()
      this.#options.onPidChanged()
      // `ended` never rejects.
      void this.#life.process.ended.then(this.#options.onPidChanged)
    }
    await this.#life.started
  }

  async kill(): Promise<void> {
    await this.#end('SIGKILL')
  }

  async stop(): Promise<void> {
    if ((await withTimeout(this.#end('SIGTERM'), stopTimeoutMs, systemTimers)) !== timedOut) return
    await this.kill()
    const { id } = this.#options
    throw new CommandError(`node ${id} was killed, as it did not stop within ${stopTimeoutMs} ms`)
  }

  /** Kills the node for good. */
  close(): Promise<void> {
    this.#isClosed = true
    return this.kill()
  }

  /** Has the running node create the cluster's topics and users. */
  async setUp(request: SetUp): Promise<void> {
    const result = (await this.#life?.process.ask(request)) as SetUpResult | undefined
    if (result === undefined) throw new CommandError(`node ${this.#options.id} has ended`)
    if (result.error !== null) throw new CommandError(result.error)
  }

  async #end(signal: NodeJS.Signals): Promise<void> {
    const life = this.#life
    if (life === null) return
    life.isEnding = true
    life.process.signal(signal)
    await life.process.ended
  }

  #spawn(): Life {
    // The flags only save memory, and with them V8 refuses the compiled code that comes with Node.
    const { limitBytes } = this.#options
    const flags =
      limitBytes === null ? [] : [...nodeV8Flags, ...youngGenerationFlags('', limitBytes)]
    const command = [...flags, fileURLToPath(new URL(program, import.meta.url)), '__test-node']
    const env = { ...this.#options.env, NODE_OPTIONS: '', NODE_V8_COVERAGE: '' }
    const child = new NodeProcess({ ...this.#options, command, env, overrides: [] })
    child.unref()
    return { process: child, started: this.#untilReady(child), isEnding: false }
  }

  async #untilReady(child: NodeProcess): Promise<void> {
    const { id, startTimeoutMs, configFile, onCrash } = this.#options
    const readyOrEnded = Promise.race([child.ready, child.ended])
    const outcome = await withTimeout(readyOrEnded, startTimeoutMs, systemTimers)
    // Its file is deleted with the cluster, and holds the caller's configs.
    const reason = () => child.lastLine.replace(`${configFile}: `, 'configs: ')
    const withReason = (text: string) => (reason() === '' ? text : `${text}: ${reason()}`)
    if (outcome === timedOut) {
      await this.kill()
      throw new CommandError(
        `node ${id} did not start within ${startTimeoutMs} ms. It needs a running majority of ` +
          `the controllers${reason() === '' ? '' : `; the last line of its log: ${reason()}`}`,
      )
    }
    if (typeof outcome !== 'string') {
      const message = withReason(`node ${id} did not start, ${exitText(outcome)}`)
      throw new CommandError(message, outcome.code === 2 ? 2 : 1)
    }
    // `ended` never rejects. A test may itself send signals that end the node.
    void child.ended.then((status) => {
      if (status.code === 0 || status.signal === 'SIGKILL') return
      onCrash(withReason(`node ${id} has failed, ${exitText(status)}`))
    })
  }
}
