// The REST API of a Kafka Connect worker. Returns configs and traces as the worker has them, with
// their secrets; routes.ts masks them.

import type { ConnectionOptions } from 'node:tls'
import { HttpError } from '../http/errors.ts'
import { callService } from '../http/outgoing.ts'
import { changeTimeoutMs, readTimeoutMs, responseBytesMax } from './limits.ts'
import type {
  ConfigPreview,
  ConnectorConfig,
  ConnectorRow,
  InstanceStatus,
  TaskStatus,
} from './types.ts'

export interface ConnectOptions {
  /** Without a user or password in it. */
  readonly url: URL
  /** USER:PASSWORD for HTTP Basic authentication. */
  readonly userInfo: string | null
  readonly tls: ConnectionOptions
}

export interface ConnectorStatus {
  readonly type: string
  readonly status: InstanceStatus
  readonly tasks: readonly TaskStatus[]
}

/** The worker's own refusal; its message may quote a config. */
export class WorkerError extends HttpError {}

/** For a connector that is so new that it has no status yet. */
const noStatus = statusIn({})

export class Worker {
  readonly #options: ConnectOptions

  constructor(options: ConnectOptions) {
    this.#options = options
  }

  async list(): Promise<ConnectorRow[]> {
    const found = await this.#call('GET', '/connectors?expand=status&expand=info')
    if (Array.isArray(found))
      throw new HttpError(502, 'the console needs Kafka Connect 2.3 or later')
    return Object.entries(objectOf(found)).map(([name, one]) => {
      const { type, status, tasks } = statusIn(objectOf(one).status)
      const className = textOf(objectOf(objectOf(objectOf(one).info).config)['connector.class'])
      return { name, type, className, state: status.state, taskStates: tasks.map((t) => t.state) }
    })
  }

  async status(name: string): Promise<ConnectorStatus> {
    return await this.#call('GET', `${pathOf(name)}/status`).then(statusIn, ifMissing(noStatus))
  }

  async config(name: string): Promise<ConnectorConfig> {
    const found = objectOf(await this.#call('GET', `${pathOf(name)}/config`))
    return Object.fromEntries(Object.entries(found).map(([key, value]) => [key, textOf(value)]))
  }

  /** Empty for a plugin that is not installed, and before Kafka 3.2 (KIP-769). */
  async passwordKeys(className: string): Promise<ReadonlySet<string>> {
    const path = `/connector-plugins/${segmentOf(className)}/config`
    const definitions = listOf(await this.#call('GET', path).catch(ifMissing([])))
    const passwords = definitions.map(objectOf).filter(({ type }) => type === 'PASSWORD')
    return new Set(passwords.flatMap(({ name }) => textOf(name) ?? []))
  }

  async validate(className: string, config: ConnectorConfig): Promise<ConfigPreview['errors']> {
    const path = `/connector-plugins/${segmentOf(className)}/config/validate`
    const { configs } = objectOf(await this.#call('PUT', path, config))
    return listOf(configs).flatMap((one) => {
      const { name, errors } = objectOf(objectOf(one).value)
      return listOf(errors).map((error) => ({
        key: textOf(name) ?? '',
        message: textOf(error) ?? '',
      }))
    })
  }

  async configure(name: string, config: ConnectorConfig): Promise<void> {
    await this.#call('PUT', `${pathOf(name)}/config`, config)
  }

  async pause(name: string): Promise<void> {
    await this.#call('PUT', `${pathOf(name)}/pause`)
  }

  async resume(name: string): Promise<void> {
    await this.#call('PUT', `${pathOf(name)}/resume`)
  }

  /** Restarts the connector and its tasks (KIP-745). */
  async restart(name: string, { onlyFailed }: { readonly onlyFailed: boolean }): Promise<void> {
    await this.#call('POST', `${pathOf(name)}/restart?includeTasks=true&onlyFailed=${onlyFailed}`)
  }

  async restartTask(name: string, task: number): Promise<void> {
    await this.#call('POST', `${pathOf(name)}/tasks/${task}/restart`)
  }

  async #call(method: string, path: string, body?: object): Promise<unknown> {
    const { url, userInfo, tls } = this.#options
    const target = new URL(url.href.replace(/\/$/, '') + path)
    const { status, text } = await callService('Kafka Connect', target, {
      method,
      headers: {
        accept: 'application/json',
        'content-type': 'application/json',
        ...(userInfo !== null && {
          authorization: `Basic ${Buffer.from(userInfo).toString('base64')}`,
        }),
      },
      body: body && JSON.stringify(body),
      tls,
      timeout: method === 'GET' ? readTimeoutMs : changeTimeoutMs,
      responseBytesMax,
    })
    const worker = `Kafka Connect at ${url.host}`
    // Not passed on as 401, which would end the person's session.
    if (status === 401 || status === 403) {
      const fix = 'check connect.basic.auth.user.info in the file of --command-config'
      throw new HttpError(502, `${worker} refuses the console (HTTP ${status}): ${fix}`)
    }
    const json = jsonIn(text)
    if (status < 300 && (json !== undefined || (text === '' && method !== 'GET'))) return json
    const message = textOf(objectOf(json).message)
    if (message === null) {
      throw new HttpError(502, `the response of ${worker} (HTTP ${status}) is not that of a worker`)
    }
    throw new WorkerError([400, 404, 409].includes(status) ? status : 502, message)
  }
}

function ifMissing<T>(fallback: T): (error: unknown) => T {
  return (error) => {
    if (error instanceof WorkerError && error.status === 404) return fallback
    throw error
  }
}

function pathOf(name: string): string {
  return `/connectors/${segmentOf(name)}`
}

function segmentOf(name: string): string {
  // A URL resolves these, and would then name another resource.
  if (/^\.{0,2}$/.test(name)) throw new HttpError(400, `'${name}' cannot be named in a URL`)
  return encodeURIComponent(name.toWellFormed())
}

function statusIn(json: unknown): ConnectorStatus {
  const { type, connector, tasks } = objectOf(json)
  return {
    type: textOf(type) ?? 'unknown',
    status: instanceIn(connector),
    tasks: listOf(tasks).map((task) => ({ id: Number(objectOf(task).id), ...instanceIn(task) })),
  }
}

function instanceIn(json: unknown): InstanceStatus {
  const { state, worker_id: worker, trace } = objectOf(json)
  return { state: textOf(state) ?? 'UNKNOWN', worker: textOf(worker), trace: textOf(trace) }
}

function jsonIn(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    // The caller reports it, without the text, which may hold anything.
    return undefined
  }
}

function objectOf(json: unknown): Readonly<Record<string, unknown>> {
  return typeof json === 'object' && json !== null ? (json as Record<string, unknown>) : {}
}

function listOf(json: unknown): readonly unknown[] {
  return Array.isArray(json) ? json : []
}

function textOf(json: unknown): string | null {
  return typeof json === 'string' ? json : null
}
