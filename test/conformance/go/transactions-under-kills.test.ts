// franz-go's TestTxnEtl on three nodes: chained groups read, write and commit in transactions, each
// record once in every topic.

import { kgoChainSuite } from '../../support/conformance/kgo-chain.ts'

// Apache Kafka's default: on a busy machine only killed nodes should be fenced, and a refused
// connection reveals those at once.
const configs = { 'broker.session.timeout.ms': '9000' }

kgoChainSuite({
  title: "franz-go's chained transactions on three nodes",
  test: 'TestTxnEtl',
  cluster: { nodes: 3, configs },
})
