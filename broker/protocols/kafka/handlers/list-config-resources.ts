// ListConfigResources (key 74), versions 0-1: the names of resources with configs (KIP-1142).
// Version 0 lists client metrics subscriptions only (KIP-714).
// Differs from Kafka: brokers are not listed as loggers, too, because loggers have no configs here.

import { resourceTypeCode, resourceTypeOf } from '@samsa/controller/configs'
import type { ConfigResourceType, MetadataImage } from '@samsa/controller/image'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { assertNever } from '../../../runtime/assert.ts'
import type { Handler, RequestOf } from './handler.ts'

const allTypes = ['topic', 'group', 'client-metrics', 'broker'] as const

export const listConfigResources: Handler<'listConfigResources'> = (request, services, context) => {
  const types = requestedTypes(request, context.apiVersion)
  if (types === null) return { errorCode: errorCodes.UNSUPPORTED_VERSION, configResources: [] }
  const image = services.metadata()
  const configResources = types.flatMap((type) => {
    const resourceType = resourceTypeCode(type)
    return namesOf(type, image).map((resourceName) => ({ resourceName, resourceType }))
  })
  return { errorCode: errorCodes.NONE, configResources }
}

/** Null if an unknown type is requested. */
function requestedTypes(
  { resourceTypes }: RequestOf<'listConfigResources'>,
  apiVersion: number,
): readonly ConfigResourceType[] | null {
  if (apiVersion === 0) return ['client-metrics']
  if (resourceTypes.length === 0) return allTypes
  const types = new Set<ConfigResourceType>()
  for (const code of resourceTypes) {
    const type = resourceTypeOf(code)
    if (type === undefined) return null
    types.add(type)
  }
  return [...types]
}

function namesOf(type: ConfigResourceType, image: MetadataImage): string[] {
  switch (type) {
    case 'topic':
      return [...image.topicsByName.keys()]
    case 'broker':
      return [...image.brokers.keys()].map(String)
    case 'group':
    case 'client-metrics':
      return overriddenNames(type, image)
    case 'broker-logger':
      return []
    default:
      return assertNever(type)
  }
}

/** Groups and subscriptions are listed only if they have overrides. */
function overriddenNames(type: ConfigResourceType, image: MetadataImage): string[] {
  const prefix = `${type}:`
  return [...image.configs.keys()]
    .filter((key) => key.startsWith(prefix))
    .map((key) => key.slice(prefix.length))
}
