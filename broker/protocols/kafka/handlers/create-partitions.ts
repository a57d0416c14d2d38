// CreatePartitions (key 37), versions 0-3: adds partitions to topics (KIP-195).
// Differs from Kafka: controller_mutation_rate (KIP-599) applies per broker, not at the controller.
// A topic in which named delayed records or half messages wait does not grow
// (guides/delayed-messages.md). Partitions that do not fit into a node's memory are refused with
// POLICY_VIOLATION.

import type { Outcome } from '@samsa/controller/requests'
import { callController, errorFields } from '../../shared/call-controller.ts'
import type { Handler } from './handler.ts'
import { mutationsOf } from './shared/asking.ts'

/** First version with THROTTLING_QUOTA_EXCEEDED. */
const strictSince = 3
const fixed: Outcome = {
  error: 'INVALID_REQUEST',
  message: 'This internal topic has a fixed number of partitions.',
}

export const createPartitions: Handler<'createPartitions'> = async (request, services, context) => {
  const { validateOnly, timeoutMs } = request
  const quota = mutationsOf(services, context, strictSince)
  const known = services.metadata().topicsByName
  const added = (name: string, count: number) => {
    const before = known.get(name)?.partitions.length
    return before === undefined || validateOnly ? 0 : count - before
  }
  const refusals = new Map<{ readonly name: string }, Outcome>()
  const held = new Map<string, Outcome | null>()
  for (const topic of request.topics) {
    const { name, count } = topic
    const grows = count > (known.get(name)?.partitions.length ?? count)
    if (grows && !held.has(name) && services.topicConfig(name).holdsRecords) {
      held.set(name, (await services.held()?.growthRefusal(name)) ?? null)
    }
    const isFixed = services.config().internalTopics.get(name)?.hasFixedPartitions === true
    const refusal = isFixed ? fixed : (held.get(name) ?? quota.refusal(added(name, count)))
    if (refusal) refusals.set(topic, refusal)
  }
  const topics = request.topics
    .filter((topic) => !refusals.has(topic))
    .map(({ name, count, assignments }) => ({
      name,
      count,
      assignments: assignments?.map(({ brokerIds }) => brokerIds) ?? null,
    }))
  const refused = Array.from(refusals, ([{ name }, why]) => ({ name, ...errorFields(why) }))
  const reply = await callController(services, timeoutMs, () =>
    services.controller.createPartitions({ topics, validateOnly }),
  )
  if (reply.type === 'response') {
    const counts = new Map(topics.map(({ name, count }) => [name, count]))
    for (const { name, error } of reply.response) {
      if (error !== 'NONE') quota.refund(added(name, counts.get(name) ?? 0))
    }
  }
  const results =
    reply.type === 'response'
      ? reply.response.map((result) => ({ name: result.name, ...errorFields(result) }))
      : topics.map(({ name }) => ({ name, ...errorFields(reply.outcome) }))
  return { throttleTimeMs: quota.throttleTimeMs, results: [...results, ...refused] }
}
