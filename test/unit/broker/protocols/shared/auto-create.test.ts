// Creation of internal topics when a coordinator is first needed.

import type { Services } from '@samsa/broker/protocols/kafka/services'
import { autoCreateTopics } from '@samsa/broker/protocols/shared/auto-create'
import type { CreateTopics } from '@samsa/controller/requests'
import { expect, it, vi } from 'vitest'
import { brokerWith } from '../../../../support/broker-config.ts'
import { FakeTime } from '../../../../support/disk/log-fixture.ts'

it('creates __share_group_state with unlimited retention', async () => {
  const asked: CreateTopics[] = []
  const services = {
    config: () => brokerWith(),
    metadata: () => ({ brokers: new Map() }),
    timers: new FakeTime(),
    controller: {
      createTopics: async (request: CreateTopics) => {
        asked.push(request)
        return []
      },
    },
  } as unknown as Services
  await autoCreateTopics(services, ['__share_group_state'])
  const configs = asked[0]?.topics[0]?.configs ?? []
  expect(Object.fromEntries(configs.map(({ name, value }) => [name, value]))).toMatchObject({
    'retention.ms': '-1',
    'retention.bytes': '-1',
  })
})

it.each([
  ['__delayed_messages', 'queue.enable', 'true'],
  ['__samsa_audit', 'retention.bytes', '1073741824'],
])(
  'creates %s as its row says, also if a consumer asks for it first',
  async (topic, key, value) => {
    const createTopics = vi.fn<(request: CreateTopics) => Promise<[]>>(async () => [])
    const services = {
      config: () => brokerWith({ 'num.partitions': '6' }),
      metadata: () => ({ brokers: new Map() }),
      timers: new FakeTime(),
      controller: { createTopics },
    } as unknown as Services
    await autoCreateTopics(services, [topic])
    expect(createTopics.mock.calls[0]?.[0].topics).toMatchObject([
      { numPartitions: 1, configs: expect.arrayContaining([{ name: key, value }]) },
    ])
  },
)
