// Selects a command's schema registry, and decodes and encodes records with its schemas. The
// password comes from the --command-config file or the environment, never from an argument.

import type { ReadRecord } from '@samsa/kafka-client/records'
import type { RegistryOptions } from '@samsa/kafka-client/schema-registry/registry'
import { Schemas } from '@samsa/kafka-client/schema-registry/schemas'
import { UsageError } from '../errors.ts'
import { readRegistryConfig } from './client-config.ts'
import type { Context, Environment } from './contexts.ts'
import { text } from './options.ts'

export const schemaRegistryOption = text(
  'URL',
  "Read Avro, Protobuf and JSON Schema by this registry of Confluent's API; if left out, the " +
    "context's, $SAMSA_SCHEMA_REGISTRY or schema.registry.url of --command-config. none: do not.",
)

/** Null if no registry is configured. */
export async function chosenRegistry(
  given: string | undefined,
  { schemaRegistry, commandConfig }: Context,
  env: Environment,
): Promise<RegistryOptions | null> {
  if (given === 'none') return null
  if (given !== undefined) refusePassword(given)
  const file = await readRegistryConfig(commandConfig, env)
  const named = given ?? schemaRegistry ?? (env['SAMSA_SCHEMA_REGISTRY'] || file.url)
  if (named === undefined) return null
  const url = registryUrl(named)
  const own = userIn(url)
  url.username = ''
  url.password = ''
  // If the file names a registry, its password and trusted certificates apply only to that one.
  const isOfFile = file.url === undefined || registryUrl(file.url).origin === url.origin
  return { url, user: own ?? (isOfFile ? file.user : null), tls: isOfFile ? file.tls : {} }
}

export function registryUrl(given: string): URL {
  const url = URL.canParse(given) ? new URL(given) : null
  if (url !== null && /^https?:$/.test(url.protocol) && url.search === '') return url
  throw new UsageError('the schema registry is named as http://registry.example.com:8081')
}

/**
 * Refuses a URL with a password: other users can see arguments, and contexts are saved in a file.
 */
export function refusePassword(given: string): void {
  if (registryUrl(given).password === '') return
  throw new UsageError(
    'a password does not belong here: set basic.auth.user.info=USER:PASSWORD in the file of ' +
      '--command-config, or the whole URL in SAMSA_SCHEMA_REGISTRY',
  )
}

function userIn({ username, password }: URL): RegistryOptions['user'] {
  if (username === '') return null
  return { name: decodeURIComponent(username), password: decodeURIComponent(password) }
}

const toldMax = 20

/**
 * Decodes keys and values to JSON. `tell` is called once per reason for leaving one undecoded, for
 * the first `toldMax` reasons.
 */
export class RecordDecoder {
  readonly #schemas: Schemas
  readonly #tell: (line: string) => void
  readonly #told = new Set<string>()

  constructor(options: RegistryOptions, tell: (line: string) => void) {
    this.#schemas = new Schemas(options)
    this.#tell = tell
  }

  async read(record: ReadRecord): Promise<ReadRecord> {
    const key = await this.#part(record.key)
    const value = await this.#part(record.value)
    return { ...record, key, value }
  }

  async #part(bytes: Buffer | null): Promise<Buffer | null> {
    let read = this.#schemas.read(bytes)
    if (read?.kind === 'unknown') {
      await this.#schemas.load([read.id])
      read = this.#schemas.read(bytes)
    }
    if (read?.kind === 'record') return Buffer.from(read.json)
    if (read?.kind === 'unreadable' && !this.#told.has(read.reason)) {
      if (this.#told.size < toldMax)
        this.#tell(`${read.reason}; such records are printed as they are`)
      this.#told.add(read.reason)
    }
    return bytes
  }
}

export interface RecordEncoders {
  readonly key: ((json: Buffer) => Buffer) | undefined
  readonly value: ((json: Buffer) => Buffer) | undefined
}

/** Schemas are named by subject or id. */
export async function recordEncoders(
  registry: RegistryOptions | null,
  names: { readonly key: string | undefined; readonly value: string | undefined },
): Promise<RecordEncoders> {
  if (names.key === undefined && names.value === undefined) {
    return { key: undefined, value: undefined }
  }
  if (registry === null) throw new UsageError('--schema-registry says whose schemas these are')
  const schemas = new Schemas(registry)
  const encoder = async (name: string | undefined) => {
    return name === undefined ? undefined : await schemas.writer(name)
  }
  return { key: await encoder(names.key), value: await encoder(names.value) }
}
