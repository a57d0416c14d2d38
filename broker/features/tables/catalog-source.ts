// The brokers' catalog, for readers: the metadata file that a table's record points to.

import { timedOut, withTimeout } from '@samsa/base/with-timeout'
import type { Table } from '@samsa/controller/tables/fields'
import type { FeatureContext } from '../feature.ts'
import { type BucketAccess, bucketConfig } from '../tiering/config.ts'
import { tablesConfig } from './config.ts'
import type { BrokerHost } from './host.ts'
import type { CatalogSource, TablePart, Work } from './types.ts'

const loadTimeoutMs = 20_000

export function catalogSource(
  node: FeatureContext,
  host: BrokerHost,
  read: Work['text'],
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
      const reading = read(table, metadataLocation)
      const metadata = await withTimeout(reading, loadTimeoutMs, node.services().timers)
      if (metadata === timedOut) throw new Error('the bucket does not respond')
      return {
        metadataLocation,
        metadata,
        config: storeConfig(node.config().of(bucketConfig).bucket),
      }
    },
  }
}

/** A reader's own settings count only where the catalog gives none, so it gives no defaults. */
function storeConfig(bucket: BucketAccess | null): Record<string, string> {
  if (bucket?.location.kind !== 's3') return {}
  const { endpoint, region, isPathStyle } = bucket
  return {
    ...(endpoint && { 's3.endpoint': URL.parse(endpoint)?.origin ?? '' }),
    ...((isPathStyle ?? endpoint !== null) && { 's3.path-style-access': 'true' }),
    ...(region && { 's3.region': region, 'client.region': region }),
  }
}
