// The broker configs of tables, and what a topic needs for table.enable.

import type { ConfigSection } from '../../config/catalog.ts'
import { accepts, atLeast, between } from '../../config/checks.ts'
import { flag, int, long, password, string } from '../../config/definition.ts'
import type { TypedValues } from '../../config/typed-values.ts'
import { ConfigError } from '../../config/value.ts'

export type OutsideCatalog = NonNullable<ReturnType<typeof outsideCatalog>>
export type TablesConfig = ReturnType<typeof read>

/** The thread adds up to 280 MB (bench/tables.ts), so with less it could end its broker. */
export const tablesMemoryBytesMin = 640 * 1024 * 1024

const catalogKey = 'samsa.table.catalog'
const unencryptedKey = 'samsa.table.unencrypted.enable'

const httpUrl = accepts('an http or https URL', (value) => {
  const url = URL.parse(String(value))
  const isPlain = /^https?:$/.test(url?.protocol ?? '') && url?.username === '' && !url.search
  return !value || isPlain ? undefined : 'must be an http or https URL without a user or a query'
})

const namespace = accepts('a name', (value) =>
  /^[a-z][a-z\d_]*$/.test(String(value)) ? undefined : 'must have lower-case letters, digits and _',
)

export const tablesConfig: ConfigSection<TablesConfig> = {
  keys: () => [
    int('samsa.table.cpu.percent', 50, 'medium', {
      check: between(1, 100),
      dynamic: 'cluster-wide',
      effective: "The part of a core that a broker's thread for tables may use.",
    }),
    string('samsa.table.namespace', 'topics', 'low', {
      check: namespace,
      effective: 'The namespace of new tables. Their tables of errors are in NAMESPACE_errors.',
    }),
    long('samsa.table.sweep.interval.ms', 3_600_000, 'low', {
      check: atLeast(100),
      dynamic: 'cluster-wide',
      effective:
        'How long a file of a table stays at least after its last snapshot, for running queries.',
    }),
    flag(unencryptedKey, false, 'medium', {
      effective: 'Allows tables, whose files are plain, although logs or the bucket are encrypted.',
    }),
    string(`${catalogKey}.url`, null, 'medium', {
      check: httpUrl,
      effective: 'URL of an Iceberg REST catalog that owns new tables instead of the brokers.',
    }),
    string(`${catalogKey}.warehouse`, null, 'low', {
      effective: 'The warehouse to ask that catalog for.',
    }),
    string(`${catalogKey}.client.id`, null, 'low', {
      effective: 'The OAuth2 client with which brokers log in to that catalog.',
    }),
    password(`${catalogKey}.client.secret`, null, 'low', {
      effective: 'The secret of that client.',
    }),
    string(`${catalogKey}.token.url`, null, 'low', {
      check: httpUrl,
      effective: "Where that client gets its tokens; by default the catalog's /v1/oauth/tokens.",
    }),
    string(`${catalogKey}.scope`, 'catalog', 'low', {
      effective: 'The scope of those tokens.',
    }),
    string(`${catalogKey}.ca.file`, null, 'low', {
      effective:
        'PEM file with the certificate authorities to trust for the catalog and its tokens.',
    }),
  ],
  read,
  check({ catalog }, values, demand) {
    const isSet = (name: string) => values.isSet(`${catalogKey}.${name}`)
    for (const name of ['warehouse', 'client.id', 'ca.file'].filter(isSet)) {
      demand(catalog !== null, `${catalogKey}.${name} needs ${catalogKey}.url.`)
    }
    for (const name of ['client.secret', 'token.url', 'scope'].filter(isSet)) {
      demand(isSet('client.id'), `${catalogKey}.${name} needs ${catalogKey}.client.id.`)
    }
    const secret = `${catalogKey}.client.id needs ${catalogKey}.client.secret.`
    demand(!isSet('client.id') || isSet('client.secret'), secret)
  },
  checkTopic({ obstacle, catalog }, topicValue) {
    if (topicValue('table.enable') !== true) return
    if (obstacle !== null) throw new ConfigError(obstacle)
    if (topicValue('table.maintenance.enable') === true || catalog !== null) return
    throw new ConfigError(
      `table.maintenance.enable=false needs ${catalogKey}.url: no other program can maintain ` +
        "the tables of the brokers' catalog",
    )
  },
}

function read(values: TypedValues) {
  return {
    cpuFraction: values.number('samsa.table.cpu.percent') / 100,
    namespace: values.string('samsa.table.namespace') ?? '',
    sweepIntervalMs: values.number('samsa.table.sweep.interval.ms'),
    catalog: outsideCatalog(values),
    /** Why this broker can write no table; null if it can. */
    obstacle: obstacleOf(values),
  }
}

function outsideCatalog(values: TypedValues) {
  const text = (name: string) => values.string(`${catalogKey}.${name}`) || null
  const [url, id] = [text('url')?.replace(/(\/v1)?\/*$/, ''), text('client.id')]
  const tokenUrl = text('token.url') ?? `${url}/v1/oauth/tokens`
  const client = { secret: text('client.secret') ?? '', scope: text('scope') ?? '', tokenUrl }
  const rest = { warehouse: text('warehouse'), caFile: text('ca.file') }
  if (url === undefined) return null
  return { url, client: id === null ? null : { id, ...client }, ...rest }
}

function obstacleOf(values: TypedValues): string | null {
  const allowsPlain = values.flag(unencryptedKey)
  if (!values.string('samsa.bucket')) {
    return 'table.enable needs a bucket: set samsa.bucket on all nodes, or run samsa dev --bucket'
  }
  const isEncrypted = Boolean(values.string('samsa.bucket.encryption.key.file'))
  if (!isEncrypted || allowsPlain) return null
  return (
    'table.enable would put the records into the bucket without their encryption, because ' +
    `other programs read a table's files: to allow that, set ${unencryptedKey}=true on all nodes`
  )
}
