// CreateTopic and ConfigureGroup of the storage API: what an application needs to set up its own
// queue. The controller validates both, and the audit log records them. On the port for nodes
// callers do not log in, so nothing here may change an existing or internal topic, or a broker.

import type {
  Config,
  ConfigureGroupRequest,
  ConfigureGroupResponseInit,
  CreateTopicRequest,
  CreateTopicResponseInit,
} from '@samsa/proto/grpc/gen/storage'
import { type ConfigValue, changeConfigs } from '../shared/rules/changes.ts'
import { type Asking, ensureTopic, refuseInternal, topicForUse } from '../shared/rules/topics.ts'
import type { Caller } from './calls/caller.ts'
import { StorageError } from './failure.ts'
import { itemsMax } from './limits.ts'
import type { Services } from './services.ts'

export async function createTopic(
  services: Services,
  request: CreateTopicRequest,
  asking: Asking,
): Promise<CreateTopicResponseInit> {
  const { topic: name, partitions, replicationFactor } = request
  refuseInternal(services, name)
  const wanted = {
    name,
    numPartitions: partitions || -1,
    replicationFactor: replicationFactor || -1,
    configs: entriesOf(request.configs).filter(({ value }) => value !== null),
  }
  const ensured = await (request.isAutomatic ? topicForUse : ensureTopic)(services, asking, wanted)
  if (ensured !== null) return { created: ensured.isNew }
  throw new StorageError('POLICY_VIOLATION', 'auto.create.topics.enable is false')
}

export async function configureGroup(
  services: Services,
  { groupId, configs }: ConfigureGroupRequest,
  caller: Caller,
): Promise<ConfigureGroupResponseInit> {
  if (groupId === '') throw new StorageError('INVALID_GROUP_ID', 'no group is named')
  await changeConfigs(services, caller, { type: 'group', name: groupId }, entriesOf(configs))
  return {}
}

function entriesOf(configs: readonly Config[]): ConfigValue[] {
  if (configs.length > itemsMax) {
    throw new StorageError('INVALID_REQUEST', `more than ${itemsMax} configs in a request`)
  }
  return configs.map(({ name, value }) => ({ name, value: value ?? null }))
}
