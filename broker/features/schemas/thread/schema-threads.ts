// Parses and compares schemas and checks records off the event loop, within limits of time and
// memory. Clients take turns in one thread. A task that is too much for it starts again in a second
// one, where that client then stays for a while: so costly work delays only other costly work.

import type { Schema } from '@samsa/proto/schema/schema'
import { SchemaError } from '@samsa/proto/schema/schema-error'
import type { Timers } from '../../../runtime/clock.ts'
import { OnDemandThread, ThreadEndedError } from '../../../runtime/on-demand-thread.ts'
import { threadEntry } from '../../../runtime/thread-entry.ts'
import type { Response, Results, Source, Task } from './tasks.ts'

/** A schema together with all that it references. */
export const schemaCharsMax = 4 * 1024 * 1024
/** Processor time of one task, in the thread that all share and in that for slow work. */
export const quickCpuMsMax = 500
const slowCpuMsMax = 5_000
/** How long a client's tasks go to the slow thread, after one was too much for the quick one. */
export const slowForMs = 600_000
const entry = threadEntry(import.meta.url, 'schema-thread')

type Thread = Pick<OnDemandThread<Task, Response>, 'call' | 'close'>

/**
 * A `client` is whoever answers for the cost, such as a user or a topic. Methods reject with a
 * SchemaError for a schema that is invalid or too costly; after any other error, try again.
 */
export class SchemaThreads {
  readonly #timers: Timers
  readonly #quick: Thread
  readonly #slow: Thread
  readonly #lastTasks = new Map<string, Promise<unknown>>()
  readonly #slowClients = new Map<string, { cancel(): void }>()

  constructor(
    timers: Timers,
    makeThread = (cpuMsMax: number): Thread =>
      new OnDemandThread({ entry, name: 'schemas', timers, cpuMsMax, moved }),
  ) {
    this.#timers = timers
    this.#quick = makeThread(quickCpuMsMax)
    this.#slow = makeThread(slowCpuMsMax)
  }

  /** With `folds`, the entries of Protobuf's maps give up their indexes. */
  forms(client: string, schema: Schema, { folds = false } = {}): Promise<Results['forms']> {
    return this.#inTurn(client, () => ({ kind: 'forms', schema: bounded(schema), folds }))
  }

  /** Protobuf with the entries of its maps declared. */
  spell(client: string, schema: Schema): Promise<string> {
    return this.#inTurn(client, () => ({ kind: 'spell', schema: bounded(schema) }))
  }

  /** For `format=serialized`; formats without that form keep their text. */
  serialize(client: string, schema: Schema): Promise<string> {
    return this.#inTurn(client, () => ({ kind: 'serialize', schema: bounded(schema) }))
  }

  incompatibilities(
    client: string,
    pair: { reader: Schema; writer: Schema; isLenient?: boolean },
  ): Promise<string[]> {
    return this.#inTurn(client, () => ({
      kind: 'compare',
      schema: bounded(pair.reader),
      writer: bounded(pair.writer),
      isLenient: pair.isLenient === true,
    }))
  }

  /** Without `decodes` it only finds the names. The payloads must not change until it ends. */
  check(
    client: string,
    schema: Schema,
    payloads: readonly Buffer[],
    decodes: boolean,
  ): Promise<Results['check']> {
    return this.#inTurn(client, () => ({ kind: 'check', ...packed(schema, payloads), decodes }))
  }

  /** Encodes JSON texts as payloads, or decodes payloads. They must not change until it ends. */
  convert(
    client: string,
    schema: Schema,
    payloads: readonly Buffer[],
    from: Source,
  ): Promise<Results['convert']> {
    return this.#inTurn(client, () => ({ kind: 'convert', ...packed(schema, payloads), from }))
  }

  async close(): Promise<void> {
    await Promise.all([this.#quick.close(), this.#slow.close()])
    for (const timer of this.#slowClients.values()) timer.cancel()
  }

  /** Each client has at most one task in a thread's queue. */
  async #inTurn<T extends Task>(client: string, makeTask: () => T): Promise<Results[T['kind']]> {
    const call = () => this.#call(client, makeTask)
    const pending = this.#lastTasks.get(client)?.then(call, call) ?? call()
    this.#lastTasks.set(client, pending)
    try {
      const response = await pending
      if ('problem' in response) throw new SchemaError(response.problem)
      return response.result as Results[T['kind']]
    } finally {
      if (this.#lastTasks.get(client) === pending) this.#lastTasks.delete(client)
    }
  }

  async #call(client: string, makeTask: () => Task): Promise<Response> {
    const isSlow = this.#slowClients.has(client)
    try {
      return await (isSlow ? this.#slow : this.#quick).call(makeTask)
    } catch (error) {
      if (!(error instanceof ThreadEndedError) || error.wasClosed) throw error
      if (isSlow) return { problem: 'it takes too much time or memory: make it smaller or simpler' }
      const timer = this.#timers.schedule(slowForMs, () => this.#slowClients.delete(client))
      this.#slowClients.set(client, timer)
      return this.#call(client, makeTask)
    }
  }
}

function packed(schema: Schema, payloads: readonly Buffer[]) {
  return {
    schema: bounded(schema),
    // Memory of its own, which can be moved to the thread.
    bytes: new Uint8Array(Buffer.concat(payloads)),
    lengths: payloads.map(({ length }) => length),
  }
}

function moved(task: Task): ArrayBuffer[] {
  return 'bytes' in task ? [task.bytes.buffer] : []
}

function bounded({ type, text, references }: Schema): Schema {
  const chars = references.reduce((sum, one) => sum + one.text.length, text.length)
  if (chars <= schemaCharsMax) return { type, text, references }
  throw new SchemaError(`with its references it has more than ${schemaCharsMax} characters`)
}
