// Guards of configs: those of a topic or a group need rights on it, all others on the cluster.

import { errorByName, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { Operation } from '../../../access/authorization/acl.ts'
import type { Rights } from '../../../access/authorization/authorizer.ts'
import { mayDeliver, targetDenied } from './delivery-target.ts'
import { type Guard, type GuardContext, split } from './guard.ts'

/** The protocol's numbers of config resources. */
const topicResource = 2
const groupResource = 32

interface Resource {
  readonly resourceType: number
  readonly resourceName: string
}

function may(operation: Operation, { resourceType, resourceName }: Resource, rights: Rights) {
  if (resourceType === topicResource) return rights.can(operation, 'TOPIC', resourceName)
  if (resourceType === groupResource) return rights.can(operation, 'GROUP', resourceName)
  return rights.canOnCluster(operation)
}

function refusal({ resourceType, resourceName }: Resource) {
  const byType: Readonly<Record<number, KafkaErrorName>> = {
    [topicResource]: 'TOPIC_AUTHORIZATION_FAILED',
    [groupResource]: 'GROUP_AUTHORIZATION_FAILED',
  }
  const { code, text } = errorByName(byType[resourceType] ?? 'CLUSTER_AUTHORIZATION_FAILED')
  return { resourceType, resourceName, errorCode: code, errorMessage: text }
}

export const describeConfigs: Guard<'describeConfigs'> = (request, rights) => {
  const [resources, denied] = split(request.resources, (resource) =>
    may('DESCRIBE_CONFIGS', resource, rights),
  )
  const refused = denied.map((resource) => ({ ...refusal(resource), configs: [] }))
  return {
    request: { ...request, resources },
    complete: (response) => ({ ...response, results: [...response.results, ...refused] }),
  }
}

export const alterConfigs: Guard<'alterConfigs'> = (request, rights, context) => {
  const { resources, refused } = alterable(request.resources, rights, context)
  return {
    request: { ...request, resources },
    complete: (response) => ({ ...response, responses: [...response.responses, ...refused] }),
  }
}

export const incrementalAlterConfigs: Guard<'incrementalAlterConfigs'> = (
  request,
  rights,
  context,
) => {
  const { resources, refused } = alterable(request.resources, rights, context)
  return {
    request: { ...request, resources },
    complete: (response) => ({ ...response, responses: [...response.responses, ...refused] }),
  }
}

interface Altered extends Resource {
  readonly configs: readonly { readonly name: string; readonly value: string | null }[]
}

function alterable<R extends Altered>(all: readonly R[], rights: Rights, context: GuardContext) {
  const [allowed, denied] = split(all, (resource) => may('ALTER_CONFIGS', resource, rights))
  const [resources, undeliverable] = split(allowed, ({ resourceType, resourceName, configs }) => {
    return resourceType !== topicResource || mayDeliver(resourceName, configs, rights, context)
  })
  const refused = [
    ...denied.map(refusal),
    ...undeliverable.map((resource) => ({ ...refusal(resource), ...targetDenied })),
  ]
  return { resources, refused }
}
