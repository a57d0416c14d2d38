// Divides a topic's queues for a consumer that leaves this to the broker (clientRebalance=false).
// The result is what the client's own strategy gives, so a group may have members of both kinds.
// In a group that is set to POP, every consumer gets the queue -1, which stands for all.

import { refuse } from '@samsa/proto/rocketmq/codes'
import { brokerName, groupOfRetries } from '../messages/names.ts'
import { type Call, jsonReply, type Reply } from '../remoting/call.ts'
import { checkedName } from '../rights.ts'
import { isPopGroup, modeKey } from '../share-groups/kind.ts'
import { checkShareable, configure } from '../share-groups/settings.ts'
import { consumerIds } from './clients.ts'
import { queueCountOf } from './routes.ts'

/** Whether the member at `index` of `count` gets a queue. */
type Strategy = (
  queueId: number,
  queues: number,
  member: { index: number; count: number },
) => boolean

/** The strategies that RocketMQ's broker knows. */
const strategies = new Map<unknown, Strategy>([
  [
    'AVG',
    (queueId, queues, { index, count }) => {
      const startOf = (at: number) => at * Math.floor(queues / count) + Math.min(at, queues % count)
      return queueId >= startOf(index) && queueId < startOf(index + 1)
    },
  ],
  ['AVG_BY_CIRCLE', (queueId, _, { index, count }) => queueId % count === index],
])

export async function queryAssignment(call: Call): Promise<Reply> {
  const { topic: name, consumerGroup, clientId, strategyName, messageModel } = call.json()
  const group = call.group('DESCRIBE', consumerGroup)
  const topic = checkedName('a topic', name)
  const queues = queueCountOf(call, topic)
  const { services, groups, topics } = call.rocketMq
  const isShared = messageModel !== 'BROADCASTING'
  const mode = isShared && isPopGroup(services, group) ? 'POP' : 'PULL'
  // The mode may have changed since the last heartbeat.
  if (isShared && call.connection.session.consumers.has(group)) await groups.touch(group)
  let own = Array.from({ length: queues }, (_, queueId) => queueId)
  if (mode === 'POP') own = topics.find(topic) === undefined ? [] : [-1]
  // After an error the consumer would go on with POP, and so keep the group from moving.
  else if (groups.refusalOf(group, call.connection.session) !== null) own = []
  else if (isShared) {
    const strategy =
      strategies.get(strategyName) ??
      refuse('INVALID_PARAMETER', 'the broker divides queues by AVG or AVG_BY_CIRCLE')
    const ids = (await consumerIds(call, group)).sort()
    const member = { index: ids.indexOf(checkedName('a client id', clientId)), count: ids.length }
    own = member.index < 0 ? [] : own.filter((queueId) => strategy(queueId, queues, member))
  }
  return jsonReply({
    messageQueueAssignments: own.map((queueId) => ({
      messageQueue: { topic, brokerName, queueId },
      mode,
    })),
  })
}

/** The mode holds for all topics of the group, because a group is of one kind. */
export async function setRequestMode(call: Call): Promise<Reply> {
  const { topic, consumerGroup, mode = 'PULL' } = call.json()
  const group = call.group('ALTER_CONFIGS', consumerGroup)
  const name = checkedName('a topic', topic)
  if (groupOfRetries(name) !== null) refuse('NO_PERMISSION', 'retries have the mode of their group')
  call.topic('DESCRIBE', name)
  if (mode !== 'POP' && mode !== 'PULL') refuse('INVALID_PARAMETER', 'the mode must be PULL or POP')
  if (mode === 'POP') checkShareable(call.rocketMq, group)
  await configure(call, group, new Map([[modeKey, mode === 'POP' ? 'pop' : null]]))
  call.rocketMq.clients.announce(group)
  return {}
}
