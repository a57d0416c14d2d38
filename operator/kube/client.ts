// A client for the Kubernetes API. Every call has a timeout, and is repeated if the server is busy
// and says when to retry. Keeps no objects.

import { delay } from '@samsa/base/timers'
import { KubeError } from './errors.ts'
import { type Kind, type KubeObject, pathOf } from './objects.ts'
import type { KubeRequest, KubeResponse, KubeTransport } from './transport.ts'

/** The field manager for server-side apply, which identifies the fields set by the operator. */
export const fieldManager = 'samsa-operator'

const applyType = 'application/apply-patch+yaml'
const mergeType = 'application/merge-patch+json'
/** Objects per page of a list: at most a few megabytes. */
const listLimit = '500'

export interface Listed<T extends KubeObject> {
  readonly items: readonly T[]
  /** The version from which a watch continues. */
  readonly resourceVersion: string
}

export interface KubeClientOptions {
  readonly transport: KubeTransport
  /** Timeout of a request. */
  readonly timeoutMs: number
  /** Uses the connection pool for bulk work. */
  readonly isBulk?: boolean
}

export class KubeClient {
  readonly transport: KubeTransport
  readonly #timeoutMs: number
  readonly #isBulk: boolean

  constructor({ transport, timeoutMs, isBulk = false }: KubeClientOptions) {
    this.transport = transport
    this.#timeoutMs = timeoutMs
    this.#isBulk = isBulk
  }

  /** Null if it does not exist. */
  async get<T extends KubeObject>(
    kind: Kind,
    namespace: string | undefined,
    name: string,
    signal?: AbortSignal,
  ): Promise<T | null> {
    const path = pathOf(kind, namespace, name)
    const response = await this.#send({ method: 'GET', path }, signal)
    if (response.status === 404) return null
    return accepted(response) as T
  }

  /** All objects of a kind, read page by page. */
  async list<T extends KubeObject>(
    kind: Kind,
    options: { readonly namespace?: string; readonly labelSelector?: string },
    signal?: AbortSignal,
  ): Promise<Listed<T>> {
    const items: T[] = []
    let next = ''
    for (;;) {
      const query = {
        limit: listLimit,
        ...(options.labelSelector !== undefined && { labelSelector: options.labelSelector }),
        ...(next !== '' && { continue: next }),
      }
      const path = pathOf(kind, options.namespace)
      const page = accepted(await this.#send({ method: 'GET', path, query }, signal)) as ListPage<T>
      // Items of a list lack these fields.
      const { apiVersion, kind: name } = kind
      for (const item of page.items) items.push({ ...item, apiVersion, kind: name })
      next = page.metadata.continue ?? ''
      if (next === '') return { items, resourceVersion: page.metadata.resourceVersion }
    }
  }

  /**
   * Server-side apply: sets the given fields, removes fields that we set earlier but not now, and
   * leaves all others.
   */
  async apply<T extends KubeObject>(
    kind: Kind,
    object: KubeObject,
    signal?: AbortSignal,
  ): Promise<T> {
    const { namespace, name } = object.metadata
    return this.#apply(pathOf(kind, namespace, name), object, signal)
  }

  async applyStatus<T extends KubeObject>(
    kind: Kind,
    object: KubeObject,
    signal?: AbortSignal,
  ): Promise<T> {
    const { namespace, name } = object.metadata
    return this.#apply(pathOf(kind, namespace, name, 'status'), object, signal)
  }

  async #apply<T>(path: string, body: KubeObject, signal?: AbortSignal): Promise<T> {
    const query = { fieldManager, force: 'true' }
    const request = { method: 'PATCH', path, query, contentType: applyType, body } as const
    return accepted(await this.#send(request, signal)) as T
  }

  /** Rejects with AlreadyExists (409) if it exists. */
  async create<T extends KubeObject>(
    kind: Kind,
    object: KubeObject,
    signal?: AbortSignal,
  ): Promise<T> {
    const path = pathOf(kind, object.metadata.namespace)
    const query = { fieldManager }
    return accepted(await this.#send({ method: 'POST', path, query, body: object }, signal)) as T
  }

  /**
   * Rejects as `create` would, and if strict also for unknown fields, but stores nothing. An object
   * of the same name is no obstacle: the API server looks for it after all other checks.
   */
  async dryRun(
    kind: Kind,
    object: KubeObject,
    signal?: AbortSignal,
    fieldValidation: 'Strict' | 'Ignore' = 'Strict',
  ): Promise<void> {
    const path = pathOf(kind, object.metadata.namespace)
    const query = { fieldManager, dryRun: 'All', fieldValidation }
    const response = await this.#send({ method: 'POST', path, query, body: object }, signal)
    if (response.status !== 409) accepted(response)
  }

  /** Rejects with Conflict (409) if the object has changed since the version in `object`. */
  async replace<T extends KubeObject>(
    kind: Kind,
    object: KubeObject,
    signal?: AbortSignal,
  ): Promise<T> {
    const { namespace, name } = object.metadata
    const path = pathOf(kind, namespace, name)
    const query = { fieldManager }
    return accepted(await this.#send({ method: 'PUT', path, query, body: object }, signal)) as T
  }

  /** Changes only the fields in `patch`; null removes a field. */
  async merge<T extends KubeObject>(
    kind: Kind,
    object: Pick<KubeObject, 'metadata'>,
    patch: unknown,
    signal?: AbortSignal,
  ): Promise<T> {
    const { namespace, name } = object.metadata
    const path = pathOf(kind, namespace, name)
    const query = { fieldManager }
    const request = { method: 'PATCH', path, query, contentType: mergeType, body: patch } as const
    return accepted(await this.#send(request, signal)) as T
  }

  /** Deletes the object, but not a newer one with the same name. False if it no longer exists. */
  async delete(
    kind: Kind,
    object: Pick<KubeObject, 'metadata'>,
    options: { readonly gracePeriodSeconds?: number } = {},
    signal?: AbortSignal,
  ): Promise<boolean> {
    const { namespace, name, uid } = object.metadata
    const body = {
      apiVersion: 'v1',
      kind: 'DeleteOptions',
      propagationPolicy: 'Background',
      ...(uid !== undefined && { preconditions: { uid } }),
      ...options,
    }
    const path = pathOf(kind, namespace, name)
    const response = await this.#send({ method: 'DELETE', path, body }, signal)
    if (response.status === 404 || response.status === 409) return false
    accepted(response)
    return true
  }

  /**
   * A request refused by a busy server was not carried out, and is repeated when the server says.
   */
  async #send(request: Omit<KubeRequest, 'signal'>, signal?: AbortSignal): Promise<KubeResponse> {
    const timeout = AbortSignal.timeout(this.#timeoutMs)
    const both = signal === undefined ? timeout : AbortSignal.any([signal, timeout])
    for (;;) {
      const requested = { ...request, isBulk: this.#isBulk, signal: both }
      const response = await this.transport.request(requested)
      const { status, retryAfterMs } = response
      const isBusy = status === 429 || status === 503
      if (!isBusy || retryAfterMs === null || retryAfterMs >= this.#timeoutMs) return response
      const isOver = await delay(retryAfterMs, both).then(
        () => false,
        () => true,
      )
      // Return the server's refusal instead of a timeout.
      if (isOver) return response
    }
  }
}

interface ListPage<T> {
  readonly items: readonly T[]
  readonly metadata: { readonly resourceVersion: string; readonly continue?: string }
}

/** The body of a successful response; otherwise throws a KubeError. */
function accepted(response: KubeResponse): unknown {
  if (response.status < 300) return response.body
  throw errorOf(response.status, response.body, response.retryAfterMs)
}

export function errorOf(status: number, body: unknown, retryAfterMs: number | null): KubeError {
  const { reason, message } = (body ?? {}) as { reason?: string; message?: string }
  const text = message ?? `the API server answered ${status}`
  return new KubeError(status, reason ?? String(status), text, retryAfterMs)
}
