// The settings with which topics are created.

import { withDefaults } from '@samsa/broker/protocols/shared/rules/topics'
import { emptyImage } from '@samsa/controller/image/draft'
import { expect, it } from 'vitest'
import { brokerWith } from '../../../../../support/broker-config.ts'

const services = { config: () => brokerWith({ 'num.partitions': '6' }), metadata: () => emptyImage }

it("gives a topic the node's defaults for what the request leaves out", () => {
  expect(withDefaults(services, { name: 'orders' })).toMatchObject({ numPartitions: 6 })
  expect(withDefaults(services, { name: 'orders', numPartitions: 2 }).numPartitions).toBe(2)
})

it.each([
  ['__share_group_state', 50, 'retention.ms', '-1'],
  ['__share_group_state', 50, 'retention.bytes', '-1'],
  ['__delayed_messages', 1, 'queue.enable', 'true'],
  ['__samsa_audit', 1, 'retention.bytes', '1073741824'],
])('creates %s as its row says, whoever asks first', (topic, numPartitions, name, value) => {
  expect(withDefaults(services, { name: topic, numPartitions: 9 })).toMatchObject({
    numPartitions,
    configs: expect.arrayContaining([{ name, value }]),
  })
})
