// An outside catalog, by Iceberg's REST protocol, with OAuth2's client credentials. It owns the
// tables' metadata; the data files and manifests are in the cluster's bucket all the same.

import { readFileSync } from 'node:fs'
import { callHttp, type HttpRequest } from '@samsa/base/http-client'
import type { Table } from '@samsa/controller/tables/fields'
import { parseExactly } from '@samsa/proto/schema/exact-json'
import type { OutsideCatalog } from '../config.ts'
import { exactJson, type Metadata, snapshotOf } from '../iceberg/metadata.ts'
import type { TablePart } from '../types.ts'
import type { Catalog } from './context.ts'
import { properties } from './layout.ts'

const limits = { timeout: 30_000, responseBytesMax: 32 * 1024 * 1024 }
const conflict = 409

interface Response {
  readonly status: number
  readonly json: {
    readonly metadata?: Metadata
    readonly defaults?: { readonly prefix?: string }
    readonly overrides?: { readonly prefix?: string }
    readonly access_token?: string
    readonly error?: string | { readonly message?: string }
    readonly error_description?: string
  }
}

export class RestCatalog {
  readonly #config: OutsideCatalog
  #token: string | null = null
  /** Where the routes begin, as the catalog's config tells it. */
  #base: string | null = null

  constructor(config: OutsideCatalog) {
    this.#config = config
  }

  of({ id, namespace, name }: Table): Catalog {
    const spaceOf = (part: TablePart) => (part === 'rows' ? namespace : `${namespace}_errors`)
    const tables = (part: TablePart) => `namespaces/${encodeURIComponent(spaceOf(part))}/tables`
    const own = (part: TablePart) => `${tables(part)}/${encodeURIComponent(name)}`
    const load = async (part: TablePart) => metadataOf(await this.#call('GET', own(part), 404))
    return {
      load,
      create: async (part, table) => {
        // Who may create tables need not be allowed to create namespaces.
        const space = await this.#call(
          'GET',
          `namespaces/${encodeURIComponent(spaceOf(part))}`,
          404,
        )
        if (space.status === 404)
          await this.#call('POST', 'namespaces', conflict, { namespace: [spaceOf(part)] })
        const cleaning = {
          'write.metadata.delete-after-commit.enabled': 'true',
          'format-version': '2',
        }
        const body = { name, ...table, properties: { ...table.properties, ...cleaning } }
        return metadataOf(await this.#call('POST', tables(part), conflict, body))
      },
      commit: async (part, base, updates) => {
        const body = { requirements: requirementsOf(base), updates }
        return metadataOf(await this.#call('POST', own(part), conflict, body))
      },
      drop: async (part) => {
        const isOwn = (await load(part))?.properties?.[properties.id] === id
        if (isOwn) await this.#call('DELETE', own(part), 404)
      },
    }
  }

  /** Rejects for a status that is neither a success nor `expected`. */
  async #call(method: string, path: string, expected: number, body?: object): Promise<Response> {
    this.#base ??= await this.#findBase()
    return this.#authorized(`${this.#base}/${path}`, expected, {
      method,
      body: body && exactJson(body),
    })
  }

  async #findBase(): Promise<string> {
    const { url, warehouse } = this.#config
    const query = warehouse === null ? '' : `?${new URLSearchParams({ warehouse }).toString()}`
    const { json } = await this.#authorized(`${url}/v1/config${query}`, 200, { method: 'GET' })
    const prefix = json.overrides?.prefix ?? json.defaults?.prefix
    return prefix ? `${url}/v1/${prefix}` : `${url}/v1`
  }

  async #authorized(url: string, expected: number, request: HttpRequest): Promise<Response> {
    const attempt = async () => {
      if (this.#config.client !== null) this.#token ??= await this.#logIn(this.#config.client)
      const token = this.#token === null ? {} : { authorization: `Bearer ${this.#token}` }
      return this.#send(url, {
        ...request,
        headers: { 'content-type': 'application/json', ...token },
      })
    }
    let response = await attempt()
    // The token has expired. The request was not carried out, so it can be repeated.
    if (this.#token !== null && [401, 419].includes(response.status)) {
      this.#token = null
      response = await attempt()
    }
    if (response.status < 300 || response.status === expected) return response
    const fix =
      response.status === 401 ? '; check samsa.table.catalog.client.id and its secret' : ''
    throw new Error(`${request.method} ${url} has failed: ${reasonOf(response)}${fix}`)
  }

  async #logIn({ id, secret, scope, tokenUrl }: NonNullable<OutsideCatalog['client']>) {
    const form = { grant_type: 'client_credentials', client_id: id, client_secret: secret, scope }
    const headers = { 'content-type': 'application/x-www-form-urlencoded' }
    const body = new URLSearchParams(form).toString()
    const response = await this.#send(tokenUrl, { method: 'POST', headers, body })
    if (response.json.access_token !== undefined) return response.json.access_token
    const fix =
      response.status < 500 ? '; check samsa.table.catalog.client.id, its secret and its scope' : ''
    throw new Error(`${tokenUrl} gives no token: ${reasonOf(response)}${fix}`)
  }

  async #send(url: string, request: HttpRequest): Promise<Response> {
    const { caFile } = this.#config
    const tls = caFile === null ? null : { ca: readFileSync(caFile) }
    const { status, headers, body } = await callHttp(new URL(url), {
      ...request,
      ...limits,
      tls,
    }).catch((cause: Error) => {
      throw new Error(`the catalog cannot be reached at ${url}: ${cause.message}`, { cause })
    })
    const isJson = body.length > 0 && headers['content-type']?.includes('json')
    return { status, json: isJson ? (parseExactly(body.toString()) as Response['json']) : {} }
  }
}

/** Null for the status that was expected besides a success. */
function metadataOf({ status, json }: Response): Metadata | null {
  if (status >= 300) return null
  if (json.metadata === undefined) throw new Error("the catalog's response has no table")
  return json.metadata
}

function reasonOf({ status, json: { error, error_description: detail } }: Response): string {
  const message = typeof error === 'string' ? error + (detail ? `: ${detail}` : '') : error?.message
  return message === undefined ? `status ${status}` : `${message.slice(0, 500)} (status ${status})`
}

function requirementsOf(base: Metadata): object[] {
  return [
    { type: 'assert-table-uuid', uuid: base['table-uuid'] },
    {
      type: 'assert-ref-snapshot-id',
      ref: 'main',
      'snapshot-id': snapshotOf(base)?.['snapshot-id'] ?? null,
    },
    { type: 'assert-current-schema-id', 'current-schema-id': base['current-schema-id'] },
    { type: 'assert-last-assigned-field-id', 'last-assigned-field-id': base['last-column-id'] },
  ]
}
