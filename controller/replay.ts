// Applies a record to the metadata: the only way it changes, on the active controller and on
// followers alike. Each record type is replayed by the module it belongs to.

import { assertNever } from './assert.ts'
import {
  replayBrokerRegistrationChange,
  replayNextBrokerEpoch,
  replayRegisterBroker,
  replayUnregisterBroker,
} from './broker-records.ts'
import { replayBackup, replayDeletedTopic, replayRemoteLog } from './bucket/state.ts'
import { replayClientQuota } from './client-quotas.ts'
import { replayConfig } from './configs.ts'
import { replayRegisterController } from './controllers.ts'
import { replayDelegationToken, replayRemoveDelegationToken } from './delegation-tokens.ts'
import { replayCluster, replayFeatureLevel } from './features.ts'
import type { MetadataDraft } from './image/draft.ts'
import { replayMirror, replayMirrorTopic } from './mirrors/state.ts'
import { replayPartition, replayPartitionChange } from './partitions.ts'
import { replayProducerIds } from './producer-ids.ts'
import type { MetadataRecord } from './records/record.ts'
import {
  replayAccessControlEntry,
  replayPasswordHash,
  replayRemoveAccessControlEntry,
  replayRemoveScramCredential,
  replayScramCredential,
} from './security.ts'
import { replayTable } from './tables/state.ts'
import { replayRemoveTopic, replayTopic } from './topics.ts'
import { replayDefinition } from './topology/state.ts'

export function replay(draft: MetadataDraft, record: MetadataRecord): void {
  switch (record.type) {
    case 'registerBroker':
      return replayRegisterBroker(draft, record)
    case 'unregisterBroker':
      return replayUnregisterBroker(draft, record)
    case 'brokerRegistrationChange':
      return replayBrokerRegistrationChange(draft, record)
    case 'nextBrokerEpoch':
      return replayNextBrokerEpoch(draft, record)
    case 'registerController':
      return replayRegisterController(draft, record)
    case 'topic':
      return replayTopic(draft, record)
    case 'removeTopic':
      return replayRemoveTopic(draft, record)
    case 'partition':
      return replayPartition(draft, record)
    case 'partitionChange':
      return replayPartitionChange(draft, record)
    case 'config':
      return replayConfig(draft, record)
    case 'featureLevel':
      return replayFeatureLevel(draft, record)
    case 'cluster':
      return replayCluster(draft, record)
    case 'producerIds':
      return replayProducerIds(draft, record)
    case 'clientQuota':
      return replayClientQuota(draft, record)
    case 'accessControlEntry':
      return replayAccessControlEntry(draft, record)
    case 'removeAccessControlEntry':
      return replayRemoveAccessControlEntry(draft, record)
    case 'userScramCredential':
      return replayScramCredential(draft, record)
    case 'removeUserScramCredential':
      return replayRemoveScramCredential(draft, record)
    case 'passwordHash':
      return replayPasswordHash(draft, record)
    case 'delegationToken':
      return replayDelegationToken(draft, record)
    case 'removeDelegationToken':
      return replayRemoveDelegationToken(draft, record)
    case 'mirror':
      return replayMirror(draft, record)
    case 'mirrorTopic':
      return replayMirrorTopic(draft, record)
    case 'remoteLog':
      return replayRemoteLog(draft, record)
    case 'deletedTopic':
      return replayDeletedTopic(draft, record)
    case 'backup':
      return replayBackup(draft, record)
    case 'table':
      return replayTable(draft, record)
    case 'catalogSecret':
      draft.catalogSecret = record.secret
      return
    case 'vhost':
    case 'exchange':
    case 'queue':
    case 'binding':
    case 'policy':
    case 'userSetting':
      return replayDefinition(draft, record)
    case 'noOp':
      draft.removals.push(...record.removals)
      return undefined
    default:
      return assertNever(record)
  }
}
