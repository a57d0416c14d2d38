// franz-go's TestGroupETL on three nodes: chained groups with every balancer and both protocols
// process each record once and in order.

import { kgoChainSuite } from '../../support/conformance/kgo-chain.ts'

// Apache Kafka's default: on a busy machine only killed nodes should be fenced, and a refused
// connection reveals those at once.
const configs = { 'broker.session.timeout.ms': '9000' }

kgoChainSuite({
  title: "franz-go's chained groups on three nodes",
  test: 'TestGroupETL',
  cluster: { nodes: 3, configs },
})
