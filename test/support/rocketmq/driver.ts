// A process that holds clients of RocketMQ for a test: test/java/rocketmq/Driver.java,
// test/go/rocketmq, or one for gRPC. So one scenario runs with every client. Both sides write lines
// of JSON: the test makes numbered calls, and the process asks numbered questions in place of a
// listener.

import type { ChildProcess } from 'node:child_process'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { installed } from '../conformance/installed.ts'
import { exitOf, run, start, tail } from '../conformance/processes.ts'
import { compile, goClientDir, jvmArguments, temporaryHome } from './programs.ts'

export type ClientKind = 'client-4' | 'client-5' | 'client-go'
export type GrpcKind = 'grpc-java' | 'grpc-python' | 'grpc-node'

export interface Question {
  readonly question: number
  readonly client: string
  readonly kind: 'consume' | 'execute' | 'check'
  readonly messages: readonly object[]
}

interface Result {
  readonly call: number
  readonly result?: unknown
  readonly error?: string
  readonly code?: number
}

export class ClientError extends Error {
  /** The broker's response code, if the client tells it. */
  readonly code: number | undefined

  constructor(message: string, code?: number) {
    super(message)
    this.code = code
  }
}

export class Driver {
  readonly kind: ClientKind | GrpcKind
  /** By the name of the client. */
  readonly listeners = new Map<string, (question: Question) => Promise<object>>()
  readonly #child: ChildProcess
  readonly #ended: Promise<void>
  readonly #calls = new Map<number, PromiseWithResolvers<unknown>>()
  #callCount = 0
  #output = ''
  #end: Error | undefined

  /** The Go client always sends headers as JSON. */
  static async start(
    kind: ClientKind | GrpcKind,
    nameServer: string,
    headers: 'JSON' | 'ROCKETMQ' = 'JSON',
  ): Promise<Driver> {
    const home = temporaryHome()
    if (kind === 'client-go') {
      const program = join(home.path, 'driver')
      await run('go', ['build', '-o', program, '.'], { cwd: goClientDir, timeoutMs: 600_000 })
      const env = { HOME: home.path, ROCKETMQ_GO_LOG_LEVEL: 'error' }
      return new Driver(kind, start(program, [nameServer], { env }), home)
    }
    if (kind === 'grpc-python' || kind === 'grpc-node') {
      const isNode = kind === 'grpc-node'
      const program = isNode ? process.execPath : installed(kind, 'bin/python')
      const script = join(import.meta.dirname, isNode ? 'grpc/driver.ts' : 'grpc/driver.py')
      const args = [script, nameServer, installed(kind)]
      return new Driver(kind, start(program, args, { env: { HOME: home.path } }), home)
    }
    const source = kind === 'grpc-java' ? 'grpc-java/GrpcDriver.java' : 'Driver.java'
    const main = await compile(kind, home.path, source)
    const args = [`-Drocketmq.serialize.type=${headers}`, main, nameServer]
    return new Driver(kind, start('java', [...jvmArguments(kind, home.path), ...args]), home)
  }

  private constructor(kind: Driver['kind'], child: ChildProcess, home: Disposable) {
    this.kind = kind
    this.#child = child
    if (child.stdout === null) throw new Error('the driver has no output')
    createInterface({ input: child.stdout }).on('line', (line) => this.#read(line))
    child.stderr?.on('data', (chunk: Buffer) => this.#keep(chunk.toString()))
    // The calls fail when the process has ended.
    child.stdin?.on('error', () => {})
    this.#ended = exitOf(child).then(({ code }) => {
      this.#end = new Error(`the driver of ${kind} ended with ${code}\n${this.#output}`)
      for (const { reject } of this.#calls.values()) reject(this.#end)
      home[Symbol.dispose]()
    })
  }

  /**
   * A new Java client lists the machine's network interfaces, and fails before it has done anything
   * if one vanishes meanwhile, as those of pods do while the suite of Kubernetes runs.
   */
  call<T = undefined>(client: string, action: string, fields: object = {}): Promise<T> {
    return this.#call<T>(client, action, fields).catch((error: Error) => {
      if (!error.message.includes('because "localHost" is null')) throw error
      return this.#call<T>(client, action, fields)
    })
  }

  #call<T>(client: string, action: string, fields: object): Promise<T> {
    if (this.#end !== undefined) return Promise.reject(this.#end)
    const result = Promise.withResolvers<unknown>()
    this.#calls.set(++this.#callCount, result)
    this.#write({ ...fields, call: this.#callCount, client, action })
    return result.promise as Promise<T>
  }

  /** Its clients get no chance to say goodbye. */
  async kill9(): Promise<void> {
    this.#child.kill('SIGKILL')
    await this.#ended
  }

  #write(line: object): void {
    this.#child.stdin?.write(`${JSON.stringify(line)}\n`)
  }

  #keep(text: string): void {
    this.#output = tail(this.#output + text)
  }

  #read(text: string): void {
    // A process that is killed may leave half a line.
    if (!text.startsWith('{') || this.#child.killed) return this.#keep(`${text}\n`)
    const line = JSON.parse(text) as Question | Result
    if ('question' in line) {
      const { question } = line
      const answer = this.listeners.get(line.client)?.(line) ?? Promise.resolve({ answer: 'later' })
      // A listener that throws fails the run as an unhandled rejection.
      void answer.then((fields) => this.#write({ ...fields, question }))
      return
    }
    const waiting = this.#calls.get(line.call)
    this.#calls.delete(line.call)
    if (line.error === undefined) waiting?.resolve(line.result ?? undefined)
    else waiting?.reject(new ClientError(line.error, line.code))
  }
}
