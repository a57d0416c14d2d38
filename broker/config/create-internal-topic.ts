// Creates an internal topic on its first use, as its row says.

import type { Controller } from '@samsa/controller/controller'
import { assert } from '../runtime/assert.ts'
import { BrokerError } from '../runtime/errors.ts'
import type { BrokerConfig } from './broker-config.ts'

/** Also resolves if the topic exists. */
export async function createInternalTopic(
  name: string,
  config: BrokerConfig,
  controller: Pick<Controller, 'image' | 'createTopics'>,
): Promise<void> {
  const topic = config.internalTopics.newTopic(name, config, controller.image())
  assert(topic !== null, `${name} is not in the table of internal topics`)
  const [result] = await controller.createTopics({ topics: [topic], validateOnly: false })
  if (result === undefined || ['NONE', 'TOPIC_ALREADY_EXISTS'].includes(result.error)) return
  throw new BrokerError(result.error, result.message ?? result.error)
}
