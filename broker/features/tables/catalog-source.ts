// The brokers' catalog, for readers: the metadata file that a table's record points to.

import { timedOut, withTimeout } from '@samsa/base/with-timeout'
import type { Table } from '@samsa/controller/tables/fields'
import type { FeatureContext } from '../feature.ts'
import { tablesConfig } from './config.ts'
import type { BrokerHost } from './host.ts'
import type { CatalogSource, TablePart, Work } from './types.ts'

const loadTimeoutMs = 20_000

export function catalogSource(
  node: FeatureContext,
  host: BrokerHost,
  read: Work['load'],
): CatalogSource {
  const urlOf = (table: Table, part: TablePart) => (table.isDropped ? '' : table[`${part}Metadata`])
  return {
    namespace: () => node.config().of(tablesConfig).namespace,
    list: (part) =>
      [...node.metadata().tables.values()]
        .filter((one) => urlOf(one, part))
        .map(({ name }) => name),
    async load(topic, part) {
      const table = host.table(topic)
      const metadataLocation = table ? urlOf(table, part) : ''
      if (table === undefined || metadataLocation === '') return null
      const loading = read(table, metadataLocation)
      const loaded = await withTimeout(loading, loadTimeoutMs, node.services().timers)
      if (loaded === timedOut) throw new Error('the bucket does not respond')
      return loaded
    },
  }
}
