// The admin operation for stray logs: removes those of this broker, offers them to a topic, or has
// the controller create that topic.

import type { Outcome } from '@samsa/controller/requests'
import { BrokerError } from '../../../runtime/errors.ts'
import { errorFields, refusable } from '../../shared/call-controller.ts'
import { shownConfig } from '../../shared/rules/changes.ts'
import type { BrokerServices } from '../../shared/services.ts'
import { cluster } from '../audit/change.ts'
import { taggedOperation } from './operation.ts'

type Services = Pick<BrokerServices, 'config' | 'controller' | 'replicas'>

export const alterStrayLogs = taggedOperation(
  'alterReplicaLogDirs',
  'samsaStrays',
  'samsaStrays',
)<Services>({
  right: () => 'ALTER',
  refusal: (error, { topicId }) => ({ ...error, topicId, latestEpoch: -1 }),

  changes({ remove, offer, adopt, topicId }, services) {
    const changes = [
      ...remove.map((path) => `stray log ${path} deleted`),
      ...offer.map((path) => `stray log ${path} offered to topic ${topicId}`),
    ].map((change) => ({ resource: cluster, change }))
    if (adopt === null || adopt.validateOnly) return changes
    const configs = adopt.configs.map((one) => shownConfig(one, services.config().catalog))
    const change = [`created from stray logs: id=${topicId}`, ...configs].join(' ')
    return [...changes, { resource: `TOPIC:${adopt.name}`, change }]
  },

  /** Stops at the first error. */
  async run(services, request) {
    const { strays } = services.replicas.logs
    let { topicId } = request
    let latestEpoch = -1
    let outcome: Outcome = { error: 'NONE', message: null }
    try {
      for (const path of request.remove) await strays.remove(path)
      for (const path of request.offer) {
        latestEpoch = Math.max(latestEpoch, await strays.offer(path, topicId))
      }
      if (request.adopt !== null) {
        const adopted = await refusable(
          services.controller.adoptTopic({ ...request.adopt, topicId }),
        )
        outcome = adopted.type === 'refused' ? adopted.outcome : adopted.response
        if (adopted.type === 'response') topicId = adopted.response.topicId
      }
    } catch (error) {
      if (!(error instanceof BrokerError)) throw error
      outcome = { error: error.kafkaError, message: error.message }
    }
    return { ...errorFields(outcome), topicId, latestEpoch }
  },
})
