// A client of Confluent's API for schema registries, which Samsa, Apicurio and Karapace speak, too.

import { printable } from '@samsa/base/text'
import type { SchemaId } from '@samsa/proto/schema/framed'
import { ClientError } from '../client-error.ts'
import type { Cluster } from '../cluster.ts'
import { subjectsMax } from './limits.ts'
import { callCluster, callRegistry, type RegistryOptions } from './transport.ts'
import { type Definition, type Referrer, scopeName, type Version } from './version.ts'

export class RegistryError extends ClientError {
  override readonly name = 'RegistryError'
  /** As in HTTP. */
  readonly status: number

  constructor(status: number, message: string) {
    super(printable(message))
    this.status = status
  }
}

/** For `catch`: gives the fallback for what the registry does not have. */
export function ifAbsent<T>(fallback: T): (error: unknown) => T {
  return (error) => {
    if (error instanceof RegistryError && error.status === 404) return fallback
    throw error
  }
}

/** A tag for templates that encodes their values. */
export function path(parts: TemplateStringsArray, ...values: (string | number | boolean)[]) {
  return String.raw(parts, ...values.map(encodeURIComponent))
}

/** `deleted`: also what is soft-deleted. */
type Shown = { readonly deleted?: boolean }
export type Config = Readonly<Record<string, unknown>>

export class SchemaRegistry {
  readonly #source: RegistryOptions | Cluster

  constructor(source: RegistryOptions | Cluster) {
    this.#source = source
  }

  get isOfCluster(): boolean {
    return !('url' in this.#source)
  }

  get where(): string {
    return 'url' in this.#source ? `at ${this.#source.url.host}` : 'of the cluster'
  }

  /** Each context has its own ids: `hint` is a subject by which the registry chooses one. */
  async byId(id: SchemaId, hint = ''): Promise<Referrer> {
    const url = path`/schemas/${typeof id === 'number' ? 'ids' : 'guids'}/${id}`
    const [query, what] = [hint && path`?subject=${hint}`, `schema ${id}`]
    const found = await this.#definition(url + query, what)
    if (hint === '' || !found.references?.length) return found
    // Its references are in its own context, which that answer does not name.
    if (typeof id === 'string') {
      const [first] = await this.call<{ context: string }[]>('GET', `${url}/ids`, what)
      return { ...found, subject: `:${first?.context}:` }
    }
    const [subject = ''] = await this.call<string[]>(
      'GET',
      `${url}/subjects${query}&deleted=true`,
      what,
    )
    return { ...found, subject }
  }

  async version(subject: string, version: number | 'latest', { deleted = false }: Shown = {}) {
    const url = path`/subjects/${subject}/versions/${version}?deleted=${deleted}`
    const what = `${version === 'latest' ? '' : `version ${version} of `}subject ${subject}`
    const found = await this.#definition<Version>(url, what)
    if (![found.id, found.version].every(Number.isInteger)) throw unexpectedResponse()
    return { ...found, subject }
  }

  versions(subject: string, { deleted = false }: Shown = {}): Promise<number[]> {
    const url = path`/subjects/${subject}/versions?deleted=${deleted}`
    return this.#list(url, `subject ${subject}`, 'number')
  }

  /** Of all contexts. Registries cut long lists without a sign, and some ignore the offset. */
  async subjects({ deleted = false }: Shown = {}): Promise<string[]> {
    const all = new Set<string>()
    for (let before = -1; all.size > before;) {
      before = all.size
      if (before > subjectsMax) throw new ClientError(`there are over ${subjectsMax} subjects`)
      const url = path`/subjects?deleted=${deleted}&offset=${before}`
      for (const one of await this.#list<string>(url, 'list of subjects', 'string')) all.add(one)
    }
    return [...all].sort()
  }

  /** Of a subject or a context. Empty if it has none. */
  config(scope: string, { inherited }: { readonly inherited: boolean }): Promise<Config> {
    const url = `${scoped('config', scope)}?defaultToGlobal=${inherited}`
    return this.call<Config>('GET', url, `config of ${scopeName(scope)}`).catch(ifAbsent({}))
  }

  /** `what` names the thing at the URL, for errors. */
  async call<T>(method: string, url: string, what: string, json?: object): Promise<T> {
    const source = this.#source
    const request = { method, url, body: Buffer.from(JSON.stringify(json) ?? '') }
    const response = 'url' in source ? callRegistry(source, request) : callCluster(source, request)
    const { status, body } = await response
    const reply = jsonIn(body)
    if (status === 200) {
      if (reply === null) throw unexpectedResponse()
      return reply as T
    }
    if (status === 404 && method === 'GET') {
      throw new RegistryError(status, `the schema registry has no ${what}`)
    }
    const reason = typeof reply?.message === 'string' ? reply.message : `status ${status}`
    throw new RegistryError(status, `the schema registry ${this.where} refuses ${what}: ${reason}`)
  }

  async #definition<T extends Definition>(url: string, what: string): Promise<T> {
    const found = await this.call<T>('GET', url, what)
    const references = found.references ?? []
    if (!Array.isArray(references)) throw unexpectedResponse()
    const texts = [found.schema, ...references.flatMap((one) => [one?.name, one?.subject])]
    if (texts.some((one) => typeof one !== 'string')) throw unexpectedResponse()
    return found
  }

  async #list<T>(url: string, what: string, type: 'string' | 'number'): Promise<T[]> {
    const found = await this.call('GET', url, what)
    if (Array.isArray(found) && found.every((one) => typeof one === type)) return found
    throw unexpectedResponse()
  }
}

/** The path of a subject's or a context's setting. */
export function scoped(setting: 'config' | 'mode', scope: string): string {
  return scope === '' ? `/${setting}` : path`/${setting}/${scope}`
}

function jsonIn(body: Buffer): { readonly message?: unknown } | null {
  try {
    return JSON.parse(body.toString())
  } catch {
    // Perhaps a page of HTML; the caller reports it.
    return null
  }
}

function unexpectedResponse(): ClientError {
  return new ClientError(
    "that is not a schema registry with Confluent's API: Apicurio's is at /apis/ccompat/v7",
  )
}
