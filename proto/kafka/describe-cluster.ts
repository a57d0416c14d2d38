// DescribeCluster (key 60): cluster id, controller and brokers. KIP-700, KIP-919 endpoint type
// (v1), KIP-1073 fenced brokers (v2).

import { message } from '../wire/message.ts'
import {
  array,
  boolean,
  errorText,
  field,
  int8,
  int16,
  int32,
  nullable,
  string,
  tagged,
  taggedStruct,
} from '../wire/types.ts'
import {
  adminOperationRequest,
  adminOperationResponse,
  adminOperationTag,
} from './admin-operation.ts'
import { bucketQuery, bucketResponse, bucketTag } from './bucket.ts'
import { managementRequest, managementResponse, managementTag } from './management.ts'
import {
  mirrorSourceQuery,
  mirrorSourceResponse,
  mirrorSourceTag,
  mirrorsResponse,
  mirrorsTag,
} from './mirrors.ts'
import { mqttAdminRequest, mqttAdminResponse, mqttAdminTag } from './mqtt-admin.ts'
import { registryRequest, registryResponse, registryTag } from './schema-registry.ts'

export const describeClusterRequest = message(
  { name: 'DescribeClusterRequest', versions: '0-2', flexible: '0+' },
  {
    includeClusterAuthorizedOperations: boolean,
    // 1: brokers; 2: controllers.
    endpointType: field(int8, { since: 1, default: 1 }),
    includeFencedBrokers: field(boolean, { since: 2 }),
    samsaMirrors: tagged(mirrorsTag, boolean),
    samsaSource: tagged(mirrorSourceTag, nullable(taggedStruct(mirrorSourceQuery)), {
      default: null,
    }),
    samsaBucket: tagged(bucketTag, nullable(taggedStruct(bucketQuery)), { default: null }),
    samsaManagement: tagged(managementTag, nullable(taggedStruct(managementRequest)), {
      default: null,
    }),
    samsaMqtt: tagged(mqttAdminTag, nullable(taggedStruct(mqttAdminRequest)), { default: null }),
    samsaRegistry: tagged(registryTag, nullable(taggedStruct(registryRequest)), { default: null }),
    samsaOperation: tagged(adminOperationTag, nullable(taggedStruct(adminOperationRequest)), {
      default: null,
    }),
  },
)

export const describeClusterResponse = message(
  { name: 'DescribeClusterResponse', versions: '0-2', flexible: '0+' },
  {
    throttleTimeMs: field(int32),
    errorCode: int16,
    errorMessage: field(nullable(errorText), { default: null }),
    endpointType: field(int8, { since: 1, default: 1, ignorable: true }),
    clusterId: string,
    controllerId: field(int32, { default: -1 }),
    brokers: array({
      brokerId: int32,
      host: string,
      port: int32,
      rack: field(nullable(string), { default: null }),
      isFenced: field(boolean, { since: 2, ignorable: true }),
    }),
    clusterAuthorizedOperations: field(int32, { default: -2_147_483_648 }),
    samsaMirrors: tagged(mirrorsTag, nullable(taggedStruct(mirrorsResponse)), { default: null }),
    samsaSource: tagged(mirrorSourceTag, nullable(taggedStruct(mirrorSourceResponse)), {
      default: null,
    }),
    samsaBucket: tagged(bucketTag, nullable(taggedStruct(bucketResponse)), { default: null }),
    samsaManagement: tagged(managementTag, nullable(taggedStruct(managementResponse)), {
      default: null,
    }),
    samsaMqtt: tagged(mqttAdminTag, nullable(taggedStruct(mqttAdminResponse)), { default: null }),
    samsaRegistry: tagged(registryTag, nullable(taggedStruct(registryResponse)), { default: null }),
    samsaOperation: tagged(adminOperationTag, nullable(taggedStruct(adminOperationResponse)), {
      default: null,
    }),
  },
)
