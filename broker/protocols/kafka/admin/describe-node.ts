// The admin operation that reports this broker's release and certificates, for `samsa doctor`.

import { describeNodeName, type NodeDescription } from '@samsa/proto/kafka/describe-node'
import type { NamedOperation } from './operation.ts'

export const describeNode: NamedOperation<() => Promise<NodeDescription>, null, NodeDescription> = {
  name: describeNodeName,
  right: () => 'DESCRIBE',
  changes: () => [],
  run: (describe) => describe(),
}
