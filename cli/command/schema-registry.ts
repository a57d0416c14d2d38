// Selects a command's schema registry, and decodes and encodes records with its schemas. The
// password comes from the --command-config file or the environment, never from an argument.

import type { Cluster } from '@samsa/kafka-client/cluster'
import type { ReadRecord } from '@samsa/kafka-client/records/records'
import { failureKeptMs } from '@samsa/kafka-client/schema-registry/limits'
import { SchemaRegistry } from '@samsa/kafka-client/schema-registry/registry'
import { type Decoded, type PartName, Schemas } from '@samsa/kafka-client/schema-registry/schemas'
import type { RegistryChoice, RegistryOptions } from '@samsa/kafka-client/schema-registry/transport'
import { UsageError } from '../errors.ts'
import { readRegistryConfig } from './client-config.ts'
import type { Context, Environment } from './contexts.ts'
import type { Io } from './io.ts'
import { text } from './options.ts'

export const schemaRegistryOption = text(
  'URL',
  "A registry with Confluent's API, or none; if left out, the context's, $SAMSA_SCHEMA_REGISTRY, " +
    "schema.registry.url of --command-config, or else the cluster's own.",
)

/** Null for `none`. */
export async function chosenRegistry(
  input: string | undefined,
  { schemaRegistry, commandConfig }: Context,
  env: Environment,
): Promise<RegistryChoice | null> {
  if (input === 'none') return null
  if (input !== undefined) refusePassword(input)
  const file = await readRegistryConfig(commandConfig, env)
  const named = input ?? schemaRegistry ?? (env['SAMSA_SCHEMA_REGISTRY'] || file.url)
  if (named === undefined) return 'cluster'
  const url = registryUrl(named)
  const own = userIn(url) ?? userAt(url, env['SAMSA_SCHEMA_REGISTRY'])
  url.username = ''
  url.password = ''
  // If the file names a registry, its password and trusted certificates apply only to that one.
  const isOfFile = file.url === undefined || registryUrl(file.url).origin === url.origin
  return { url, user: own ?? (isOfFile ? file.user : null), tls: isOfFile ? file.tls : {} }
}

interface Caller {
  readonly options: { readonly schemaRegistry: string | undefined }
  readonly cluster: Cluster
  readonly context: Context
  readonly io: Io
}

export async function registryOf({ options, cluster, context, io }: Caller) {
  const choice = await chosenRegistry(options.schemaRegistry, context, io.env ?? {})
  return choice && new SchemaRegistry(choice === 'cluster' ? cluster : choice)
}

export async function neededRegistry(caller: Caller): Promise<SchemaRegistry> {
  const registry = await registryOf(caller)
  if (registry !== null) return registry
  throw new UsageError('this needs a schema registry, so it cannot be none')
}

export function registryUrl(input: string): URL {
  const url = URL.canParse(input) ? new URL(input) : null
  if (url !== null && /^https?:$/.test(url.protocol) && url.search === '') return url
  throw new UsageError('the schema registry is named as http://registry.example.com:8081')
}

/**
 * Refuses a URL with a password: other users can see arguments, and contexts are saved in a file.
 */
export function refusePassword(input: string): void {
  if (registryUrl(input).password === '') return
  throw new UsageError(
    'a password does not belong here: set basic.auth.user.info=USER:PASSWORD in the file of ' +
      '--command-config, or the whole URL in SAMSA_SCHEMA_REGISTRY',
  )
}

function userIn({ username, password }: URL): RegistryOptions['user'] {
  if (username === '') return null
  return { name: decodeURIComponent(username), password: decodeURIComponent(password) }
}

/** The user in `other`, if that is a URL of the same server. */
function userAt({ origin }: URL, other = ''): RegistryOptions['user'] {
  const url = URL.parse(other)
  return url?.origin === origin ? userIn(url) : null
}

const decodingNotice = 'records are decoded to JSON; --schema-registry none keeps their bytes'
const partNames = ['key', 'value'] as const
const reportedMax = 20
/** Binary numbers resemble schema ids, and each would cost a request. */
const missesMax = 100

/**
 * Decodes keys and values to JSON. `report` is called once per reason for leaving one undecoded,
 * for the first `reportedMax` reasons.
 */
export class RecordDecoder {
  readonly #schemas: Schemas
  readonly #report: (line: string) => void
  readonly #warned = new Set<string>()
  /** Look-ups in a row that found no schema, by part and topic. */
  readonly #misses = new Map<string, { count: number; untilMs: number }>()
  /** Whether to say that records are decoded: nobody asked for it, and this may be a copy. */
  #owesNotice: boolean

  constructor(
    registry: SchemaRegistry,
    report: (line: string) => void,
    { isQuiet }: { readonly isQuiet: boolean },
  ) {
    this.#owesNotice = registry.isOfCluster && !isQuiet
    this.#schemas = new Schemas(registry)
    this.#report = report
  }

  /** Most records have no schema, and cost no promise. */
  read(record: ReadRecord): ReadRecord | Promise<ReadRecord> {
    const key = this.#schemas.read(record, 'key')
    const value = this.#schemas.read(record, 'value')
    if (key === undefined && value === undefined) return record
    const parts = [this.#part(record, 'key', key), this.#part(record, 'value', value)] as const
    return Promise.all(parts).then((both) => {
      const shown = { key: both[0], value: both[1] }
      const decodedParts = partNames.filter((part) => shown[part] !== record[part])
      return { ...record, ...shown, decodedParts }
    })
  }

  async #part(record: ReadRecord, part: PartName, first: Decoded | undefined) {
    const read = first?.kind === 'unknown' ? await this.#load(record, part, first.key) : first
    if (read?.kind === 'record') {
      if (this.#owesNotice) this.#report(decodingNotice)
      this.#owesNotice = false
      return Buffer.from(read.json)
    }
    if (
      read?.kind === 'unreadable' &&
      !this.#warned.has(read.reason) &&
      this.#warned.size < reportedMax
    ) {
      this.#report(`${read.reason}; such records are printed as they are`)
      this.#warned.add(read.reason)
    }
    return record[part]
  }

  async #load(record: ReadRecord, part: PartName, key: string) {
    const location = `${part} ${record.topic}`
    const { count = 0, untilMs = 0 } = this.#misses.get(location) ?? {}
    if (count >= missesMax && performance.now() < untilMs) return undefined
    await this.#schemas.load([key])
    const read = this.#schemas.read(record, part)
    if (read?.kind === 'record') this.#misses.delete(location)
    else if (this.#schemas.registry.isOfCluster) {
      this.#misses.set(location, { count: count + 1, untilMs: performance.now() + failureKeptMs })
    }
    return read
  }
}

export interface RecordEncoders {
  readonly key: ((json: Buffer) => Buffer) | undefined
  readonly value: ((json: Buffer) => Buffer) | undefined
}

/** Schemas are named by subject or id. */
export async function recordEncoders(
  caller: Caller,
  topic: string,
  names: { readonly key: string | undefined; readonly value: string | undefined },
): Promise<RecordEncoders> {
  if (names.key === undefined && names.value === undefined) {
    return { key: undefined, value: undefined }
  }
  const schemas = new Schemas(await neededRegistry(caller))
  const encoder = async (part: PartName) => {
    const name = names[part]
    return name === undefined ? undefined : await schemas.writer(name, `${topic}-${part}`)
  }
  return { key: await encoder('key'), value: await encoder('value') }
}
