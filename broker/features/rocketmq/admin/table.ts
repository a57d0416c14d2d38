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
import { refusals } from './refusals.ts'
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
