// The status of a table that keeps up with its topic, as brokers report it.

import type { TableStatus } from '@samsa/proto/kafka/tables'

export function tableStatus(changes: Partial<TableStatus> = {}): TableStatus {
  return {
    topic: 'orders',
    state: 'writing',
    message: '',
    namespace: 'samsa',
    catalog: null,
    location: 's3://shop/tables/orders',
    rows: 1_200,
    files: 2,
    bytes: 34_000,
    errorRows: 0,
    skippedOffsets: 0,
    committedAtMs: Date.UTC(2027, 0, 9),
    lagOffsets: 0,
    lagMs: 0,
    partitions: [{ index: 0, offset: 1_200, endOffset: 1_200 }],
    ...changes,
  }
}
