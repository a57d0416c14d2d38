// Guards of configs: those of a topic or a group need rights on it, all others on the cluster.

import { errorByName, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { Operation } from '../../../access/authorization/acl.ts'
import type { Caller } from '../../shared/rules/caller.ts'
import { mayDeliver, targetDenied } from './delivery-target.ts'
import { adding, type Guard, type GuardContext, split } from './guard.ts'

/** The protocol's numbers of config resources. */
const topicResource = 2
const groupResource = 32

interface Resource {
  readonly resourceType: number
  readonly resourceName: string
}

function may(operation: Operation, { resourceType, resourceName }: Resource, caller: Caller) {
  if (resourceType === topicResource) return caller.may(operation, 'TOPIC', resourceName)
  if (resourceType === groupResource) return caller.may(operation, 'GROUP', resourceName)
  return caller.may(operation, 'CLUSTER')
}

function refusal({ resourceType, resourceName }: Resource) {
  const byType: Readonly<Record<number, KafkaErrorName>> = {
    [topicResource]: 'TOPIC_AUTHORIZATION_FAILED',
    [groupResource]: 'GROUP_AUTHORIZATION_FAILED',
  }
  const { code, text } = errorByName(byType[resourceType] ?? 'CLUSTER_AUTHORIZATION_FAILED')
  return { resourceType, resourceName, errorCode: code, errorMessage: text }
}

export const describeConfigs: Guard<'describeConfigs'> = (request, caller) => {
  const [resources, denied] = split(request.resources, (resource) =>
    may('DESCRIBE_CONFIGS', resource, caller),
  )
  const refused = denied.map((resource) => ({ ...refusal(resource), configs: [] }))
  return { request: { ...request, resources }, complete: adding('results', refused) }
}

export const alterConfigs: Guard<'alterConfigs'> = (request, caller, context) => {
  const { resources, refused } = alterable(request.resources, caller, context)
  return { request: { ...request, resources }, complete: adding('responses', refused) }
}

export const incrementalAlterConfigs: Guard<'incrementalAlterConfigs'> = (
  request,
  caller,
  context,
) => {
  const { resources, refused } = alterable(request.resources, caller, context)
  return { request: { ...request, resources }, complete: adding('responses', refused) }
}

interface Altered extends Resource {
  readonly configs: readonly { readonly name: string; readonly value: string | null }[]
}

function alterable<R extends Altered>(all: readonly R[], caller: Caller, context: GuardContext) {
  const [allowed, denied] = split(all, (resource) => may('ALTER_CONFIGS', resource, caller))
  const [resources, undeliverable] = split(allowed, ({ resourceType, resourceName, configs }) => {
    return resourceType !== topicResource || mayDeliver(resourceName, configs, caller, context)
  })
  const refused = [
    ...denied.map(refusal),
    ...undeliverable.map((resource) => ({ ...refusal(resource), ...targetDenied })),
  ]
  return { resources, refused }
}
