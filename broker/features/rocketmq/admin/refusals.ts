// The requests of mqadmin that have another way in Samsa. Their refusal names it.

import { type RequestName, refuse } from '@samsa/proto/rocketmq/codes'
import type { Handler } from '../remoting/call.ts'

const ways: readonly (readonly [string, readonly RequestName[]])[] = [
  ['use `samsa config get`', ['GET_NAMESRV_CONFIG', 'GET_CONTROLLER_CONFIG']],
  [
    'use `samsa config set`',
    ['UPDATE_BROKER_CONFIG', 'UPDATE_NAMESRV_CONFIG', 'UPDATE_CONTROLLER_CONFIG'],
  ],
  [
    'use `samsa user`',
    ['AUTH_CREATE_USER', 'AUTH_UPDATE_USER', 'AUTH_DELETE_USER', 'AUTH_GET_USER', 'AUTH_LIST_USER'],
  ],
  [
    'use `samsa acl`',
    [
      'AUTH_CREATE_ACL',
      'AUTH_UPDATE_ACL',
      'AUTH_DELETE_ACL',
      'AUTH_GET_ACL',
      'AUTH_LIST_ACL',
      'UPDATE_AND_CREATE_ACL_CONFIG',
      'DELETE_ACL_CONFIG',
      'GET_BROKER_CLUSTER_ACL_INFO',
      'UPDATE_GLOBAL_WHITE_ADDRS_CONFIG',
      'UPDATE_AND_GET_GROUP_FORBIDDEN',
    ],
  ],
  [
    'use `samsa group describe`',
    [
      'GET_ALL_CONSUMER_OFFSET',
      'GET_BROKER_CONSUME_STATS',
      'QUERY_CONSUME_TIME_SPAN',
      'QUERY_TOPICS_BY_CONSUMER',
      'QUERY_SUBSCRIPTION_BY_CONSUMER',
      'INVOKE_BROKER_TO_GET_CONSUMER_STATUS',
    ],
  ],
  ['use `samsa group reset`', ['QUERY_CORRECTION_OFFSET']],
  [
    'use `samsa topic trim`, or set retention.ms',
    ['CLEAN_EXPIRED_CONSUMEQUEUE', 'DELETE_EXPIRED_COMMITLOG', 'TRIGGER_DELETE_FILES'],
  ],
  ['use `samsa topic delete`', ['CLEAN_UNUSED_TOPIC', 'DELETE_TOPIC_IN_BROKER_LIST']],
  ['use `samsa group delete`', ['DELETE_SUBSCRIPTION_GROUP_LIST']],
  [
    'use `samsa topic held`',
    ['GET_ALL_DELAY_OFFSET', 'GET_TIMER_CHECK_POINT', 'GET_TIMER_METRICS'],
  ],
  ['use `samsa consume`', ['QUERY_CONSUME_QUEUE', 'PEEK_MESSAGE']],
  [
    'use `samsa cluster status`',
    [
      'GET_BROKER_HA_STATUS',
      'GET_BROKER_EPOCH_CACHE',
      'GET_BROKER_MEMBER_GROUP',
      'CONTROLLER_GET_SYNC_STATE_DATA',
      'CONTROLLER_GET_METADATA_INFO',
    ],
  ],
  ['use `samsa partition elect`', ['CONTROLLER_ELECT_MASTER']],
  ['use `samsa cluster unregister`', ['CLEAN_BROKER_DATA', 'REMOVE_BROKER']],
  ['use `samsa quota`', ['UPDATE_COLD_DATA_FLOW_CTR_CONFIG', 'GET_COLD_DATA_FLOW_CTR_INFO']],
  ['every topic keeps its queues: use updateTopic', ['UPDATE_AND_CREATE_STATIC_TOPIC']],
  [
    'a node that is stopped hands over its partitions itself',
    ['WIPE_WRITE_PERM_OF_BROKER', 'ADD_WRITE_PERM_OF_BROKER'],
  ],
]

export const refusals: Partial<Record<RequestName, Handler>> = Object.fromEntries(
  ways.flatMap(([way, names]) =>
    names.map((name) => {
      const text = `Samsa does not support the request ${name}: ${way}`
      return [name, { handle: () => refuse('REQUEST_CODE_NOT_SUPPORTED', text) }]
    }),
  ),
)
