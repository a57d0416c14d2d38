// The services of the broker that the storage API uses.

import type { BrokerServices } from '../shared/services.ts'

export type Services = Pick<
  BrokerServices,
  | 'nodeId'
  | 'config'
  | 'topicConfig'
  | 'metadata'
  | 'controller'
  | 'replicas'
  | 'appends'
  | 'lookUps'
  | 'groups'
  | 'producerIds'
  | 'authorizer'
  | 'audit'
  | 'logIn'
  | 'passwordLogIn'
  | 'admissions'
  | 'quotas'
  | 'sharePartitions'
  | 'sharePersister'
  | 'createShareState'
  | 'queueReplicas'
  | 'settleShares'
  | 'groupCounts'
  | 'held'
  | 'endOffsets'
  | 'clock'
  | 'timers'
  | 'metrics'
>
