// Creation of internal topics when a coordinator is first needed.

import type { Services } from '@samsa/broker/protocols/kafka/services'
import { autoCreateTopics } from '@samsa/broker/protocols/shared/auto-create'
import type { CreateTopics } from '@samsa/controller/requests'
import { expect, it } from 'vitest'
import { FakeTime } from '../../../../support/disk/log-fixture.ts'

it('creates __share_group_state with unlimited retention', async () => {
  const asked: CreateTopics[] = []
  const services = {
    config: () => ({ shareCoordinator: { stateTopicReplicationFactor: 3 } }),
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
