// The requests that a node serves, as a name server and as a broker. All others are refused.

import type { RequestName } from '@samsa/proto/rocketmq/codes'
import { adminHandlers } from '../admin/table.ts'
import type { Handler } from '../remoting/call.ts'
import { queryAssignment, setRequestMode } from './assignment.ts'
import { checkClientConfig, consumerList, heartbeat, unregister } from './clients.ts'
import {
  lock,
  maxOffset,
  minOffset,
  queryOffset,
  searchOffset,
  unlock,
  updateOffset,
} from './offsets.ts'
import { acknowledge, acknowledgeBatch, changeInvisibleTime, pop } from './pop.ts'
import { pull } from './pull.ts'
import { reply } from './reply.ts'
import { route } from './routes.ts'
import { send } from './send.ts'
import { sendBack } from './send-back.ts'
import { endTransaction, recall } from './transactions.ts'

export const handlers: Partial<Record<RequestName, Handler>> = {
  GET_ROUTEINFO_BY_TOPIC: { handle: route },

  HEART_BEAT: { handle: heartbeat },
  UNREGISTER_CLIENT: { handle: unregister },
  CHECK_CLIENT_CONFIG: { handle: checkClientConfig },
  GET_CONSUMER_LIST_BY_GROUP: { handle: consumerList },
  QUERY_ASSIGNMENT: { handle: queryAssignment },

  SEND_MESSAGE: { handle: send },
  SEND_MESSAGE_V2: { handle: send },
  SEND_BATCH_MESSAGE: { handle: send },
  SEND_REPLY_MESSAGE: { handle: reply },
  SEND_REPLY_MESSAGE_V2: { handle: reply },
  END_TRANSACTION: { handle: endTransaction },
  RECALL_MESSAGE: { handle: recall },

  PULL_MESSAGE: { handle: pull, waits: true },
  LITE_PULL_MESSAGE: { handle: pull, waits: true },
  CONSUMER_SEND_MSG_BACK: { handle: sendBack },

  SET_MESSAGE_REQUEST_MODE: { handle: setRequestMode },
  POP_MESSAGE: { handle: pop, waits: true },
  ACK_MESSAGE: { handle: acknowledge },
  BATCH_ACK_MESSAGE: { handle: acknowledgeBatch },
  CHANGE_MESSAGE_INVISIBLETIME: { handle: changeInvisibleTime },

  GET_MIN_OFFSET: { handle: minOffset },
  GET_MAX_OFFSET: { handle: maxOffset },
  SEARCH_OFFSET_BY_TIMESTAMP: { handle: searchOffset },
  QUERY_CONSUMER_OFFSET: { handle: queryOffset },
  UPDATE_CONSUMER_OFFSET: { handle: updateOffset },
  LOCK_BATCH_MQ: { handle: lock },
  UNLOCK_BATCH_MQ: { handle: unlock },

  ...adminHandlers,
}
