// DescribeCluster (key 60): cluster id, controller and brokers. KIP-700, KIP-919 endpoint type
// (v1), KIP-1073 fenced brokers (v2).

import { message } from '../wire/message.ts'
import {
  array,
  boolean,
  bytes,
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

/**
 * Samsa's own tagged field of DescribeCluster that carries a request of the schema registry's REST
 * API, so that the commands and the console need no other port or log-in.
 */
const registryTag = 10_104

/** `url` is the path with its query. `body` is JSON, or empty. */
const registryRequest = { method: string, url: string, body: bytes }
const registryResponse = { status: int16, body: bytes }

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
      // Samsa's own: the node of a further broker (samsa.brokers).
      samsaParentNodeId: tagged(10_000, int32, { default: -1 }),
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
