// What a broker demands of its configs for tables.

import { validateTopicOverrides } from '@samsa/broker/config/topic-configs'
import { tablesConfig } from '@samsa/broker/features/tables/config'
import { expect, it } from 'vitest'
import { loadBrokerConfig } from '../../../../support/broker-config.ts'

const text =
  'node.id=1\nprocess.roles=broker,controller\nlisteners=PLAINTEXT://127.0.0.1:0\nsamsa.bucket=/b'
const configOf = (...overrides: string[]) => loadBrokerConfig({ text, overrides }).config

it('writes no plain files of encrypted topics unless it is told to', () => {
  const enable = (...overrides: string[]) =>
    validateTopicOverrides(
      configOf('samsa.bucket.encryption.key.file=/keys', ...overrides),
      new Map([['table.enable', 'true']]),
    )
  expect(enable).toThrow('samsa.table.unencrypted.enable=true')
  expect(() => enable('samsa.table.unencrypted.enable=true')).not.toThrow()
})

it.each(['https://c/api', 'https://c/api/', 'https://c/api/v1', 'https://c/api/v1/'])(
  'takes %s for the same catalog',
  (url) => {
    const { catalog } = configOf(`samsa.table.catalog.url=${url}`).of(tablesConfig)
    expect(catalog?.url).toBe('https://c/api')
  },
)

it.each([
  ['samsa.table.catalog.url=catalog:8181', 'must be an http or https URL'],
  ['samsa.table.catalog.warehouse=w', 'needs samsa.table.catalog.url'],
  ['samsa.table.catalog.client.secret=s', 'needs samsa.table.catalog.client.id'],
  ['samsa.table.namespace=My.Space', 'lower-case letters'],
])('refuses %s', (line, message) => {
  expect(() => configOf(line)).toThrow(message)
})
