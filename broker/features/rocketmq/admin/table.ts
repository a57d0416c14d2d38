// The requests of mqadmin, and of the clients' admin classes.

import { type RequestName, refuse } from '@samsa/proto/rocketmq/codes'
import { refusalOf } from '../errors.ts'
import type { Handler } from '../remoting/call.ts'
import {
  allProducers,
  consumeDirectly,
  consumerConnections,
  producerConnections,
  runningInfo,
} from './clients.ts'
import { brokerConfig, clusterInfo } from './cluster.ts'
import {
  allGroupConfigs,
  deleteGroup,
  groupConfig,
  groupsOfTopic,
  progress,
  updateGroup,
  updateGroups,
} from './groups.ts'
import { queryMessages, viewMessage } from './messages.ts'
import { cloneOffsets, resetOffsets } from './reset.ts'
import { runtimeInfo, statsData } from './stats.ts'
import {
  allTopicConfigs,
  deleteOrder,
  deleteRoute,
  deleteTopic,
  earliestTime,
  getOrder,
  putOrder,
  systemTopics,
  topicConfig,
  topicList,
  topicStatus,
  topicsOfCluster,
} from './topics.ts'
import { updateTopic, updateTopics } from './update-topic.ts'

/** For requests whose errors some tools do not show: Go's admin, or mqadmin for a search. */
function logged(handle: Handler['handle']): Handler['handle'] {
  return async (call) => {
    try {
      return await handle(call)
    } catch (error) {
      const reason = refusalOf(error)?.message.slice(0, 1_000)
      const text = `RocketMQ's request ${call.name} was refused`
      if (reason !== undefined)
        call.rocketMq.warn({ remoteHost: call.caller.identity.host, reason }, text)
      throw error
    }
  }
}

/** For small requests with large responses, or much work at other nodes. */
function inTurn(handle: Handler['handle']): Handler {
  return {
    waits: true,
    handle: (call) =>
      call.rocketMq.admin.turns.run(call.connection.session.address, async () => {
        if (!call.connection.wire.isCongested && !call.connection.isEnding)
          return await handle(call)
        return refuse('SYSTEM_BUSY', 'the client does not read its responses')
      }),
  }
}

/** Requests that Samsa refuses, each with the advice that its refusal gives. */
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

const refusals: Partial<Record<RequestName, Handler>> = Object.fromEntries(
  ways.flatMap(([way, names]) =>
    names.map((name) => {
      const text = `Samsa does not support the request ${name}: ${way}`
      return [name, { handle: () => refuse('REQUEST_CODE_NOT_SUPPORTED', text) }]
    }),
  ),
)

export const adminHandlers: Partial<Record<RequestName, Handler>> = {
  GET_BROKER_CLUSTER_INFO: { handle: clusterInfo },
  GET_BROKER_RUNTIME_INFO: inTurn(runtimeInfo),
  GET_BROKER_CONFIG: { handle: brokerConfig },
  VIEW_BROKER_STATS_DATA: inTurn(statsData),

  GET_ALL_TOPIC_LIST_FROM_NAMESERVER: inTurn(topicList),
  GET_TOPICS_BY_CLUSTER: inTurn(topicsOfCluster),
  GET_SYSTEM_TOPIC_LIST_FROM_NS: { handle: systemTopics },
  GET_SYSTEM_TOPIC_LIST_FROM_BROKER: { handle: systemTopics },
  GET_TOPIC_CONFIG: { handle: topicConfig },
  GET_ALL_TOPIC_CONFIG: inTurn(allTopicConfigs),
  GET_TOPIC_STATS_INFO: inTurn(topicStatus),
  GET_EARLIEST_MSG_STORETIME: inTurn(earliestTime),
  UPDATE_AND_CREATE_TOPIC: { handle: logged(updateTopic) },
  UPDATE_AND_CREATE_TOPIC_LIST: { handle: updateTopics },
  GET_KV_CONFIG: { handle: getOrder },
  PUT_KV_CONFIG: { handle: putOrder },
  DELETE_KV_CONFIG: { handle: deleteOrder },
  DELETE_TOPIC_IN_BROKER: { handle: logged(deleteTopic) },
  DELETE_TOPIC_IN_NAMESRV: { handle: deleteRoute },

  QUERY_TOPIC_CONSUME_BY_WHO: inTurn(groupsOfTopic),
  GET_SUBSCRIPTIONGROUP_CONFIG: { handle: groupConfig },
  GET_ALL_SUBSCRIPTIONGROUP_CONFIG: inTurn(allGroupConfigs),
  UPDATE_AND_CREATE_SUBSCRIPTIONGROUP: { handle: updateGroup },
  UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST: { handle: updateGroups },
  DELETE_SUBSCRIPTIONGROUP: { handle: deleteGroup },
  GET_CONSUME_STATS: inTurn(progress),
  INVOKE_BROKER_TO_RESET_OFFSET: inTurn(resetOffsets),
  CLONE_GROUP_OFFSET: inTurn(cloneOffsets),

  GET_CONSUMER_CONNECTION_LIST: inTurn(consumerConnections),
  GET_PRODUCER_CONNECTION_LIST: inTurn(producerConnections),
  GET_ALL_PRODUCER_INFO: inTurn(allProducers),
  GET_CONSUMER_RUNNING_INFO: inTurn(runningInfo),
  CONSUME_MESSAGE_DIRECTLY: inTurn(consumeDirectly),

  VIEW_MESSAGE_BY_ID: inTurn(viewMessage),
  QUERY_MESSAGE: { handle: logged(queryMessages) },

  ...refusals,
}
