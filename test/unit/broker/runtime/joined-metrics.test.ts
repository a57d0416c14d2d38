// One page of metrics for the brokers of a node.

import { joinedMetrics } from '@samsa/broker/runtime/joined-metrics'
import { expect, it } from 'vitest'

it('keeps the samples of a metric together, and labels each with its broker', () => {
  const page = (value: number) =>
    `# HELP a Of a.\n# TYPE a gauge\na ${value}\n\n# TYPE b histogram\nb_sum{q="x {y"} ${value}\n`
  expect(
    joinedMetrics([
      [1, page(5)],
      [1001, ''],
      [2001, page(6)],
    ]).split('\n'),
  ).toEqual([
    '# HELP a Of a.',
    '# TYPE a gauge',
    'a{broker="1"} 5',
    'a{broker="2001"} 6',
    '# TYPE b histogram',
    'b_sum{broker="1",q="x {y"} 5',
    'b_sum{broker="2001",q="x {y"} 6',
    '',
  ])
})
