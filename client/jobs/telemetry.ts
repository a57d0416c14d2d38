// Spans for OpenTelemetry, by its conventions for messaging. The application passes its own module:
// a copy in this package would do nothing beside an SDK with an older version of the API.

import type { JobInfo } from '@samsa/proto/record/jobs'
import { invalid } from '../arguments.ts'

interface Span {
  setStatus(status: { code: number; message?: string }): unknown
  recordException(error: Error | string): unknown
  end(): void
}

/** What is used of the module `@opentelemetry/api`. */
export interface Telemetry {
  readonly context: { active(): unknown }
  readonly propagation: {
    inject(context: never, carrier: Record<string, string>): void
    extract(context: never, carrier: Readonly<Record<string, string>>): unknown
  }
  readonly trace: { getTracer(name: string): unknown }
}

interface Tracer {
  startActiveSpan<T>(name: string, options: object, context: unknown, run: (span: Span) => T): T
}

const kinds = { send: 3, process: 4 }
const errorStatus = 2

export class Spans {
  readonly #api: Telemetry
  readonly #queue: string

  constructor(api: Telemetry, queue: string) {
    if (typeof api?.trace?.getTracer !== 'function') {
      throw invalid("telemetry must be the module: import * as telemetry from '@opentelemetry/api'")
    }
    this.#api = api
    this.#queue = queue
  }

  /** The headers that continue the active trace. */
  headers(): Record<string, string> {
    const headers = {}
    this.#api.propagation.inject(this.#api.context.active() as never, headers)
    return headers
  }

  send<T>(work: () => Promise<T>): Promise<T> {
    return this.#run('send', this.#api.context.active(), {}, work)
  }

  process<T>({ id, name, headers }: JobInfo, work: () => T): Promise<T> {
    const parent = this.#api.propagation.extract(this.#api.context.active() as never, headers)
    const about = { 'messaging.message.id': id, ...(name && { 'messaging.samsa.job.name': name }) }
    return this.#run('process', parent, about, work)
  }

  #run<T>(
    operation: keyof typeof kinds,
    parent: unknown,
    about: object,
    work: () => T | Promise<T>,
  ) {
    const attributes = {
      'messaging.system': 'samsa',
      'messaging.destination.name': this.#queue,
      'messaging.operation.name': operation,
      'messaging.operation.type': operation,
      ...about,
    }
    const tracer = this.#api.trace.getTracer('@samsa/client') as Tracer
    const options = { kind: kinds[operation], attributes }
    return tracer.startActiveSpan(`${operation} ${this.#queue}`, options, parent, async (span) => {
      try {
        return await work()
      } catch (error) {
        span.recordException(error instanceof Error ? error : String(error))
        span.setStatus({ code: errorStatus })
        throw error
      } finally {
        span.end()
      }
    })
  }
}
