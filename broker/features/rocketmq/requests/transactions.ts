// Decides about held messages: the commit or rollback of a transactional one, and the recall of a
// timed one. Each is a record in the message's partition, and does nothing if none has that name.

import { delayHeaders } from '@samsa/proto/record/delay'
import { refuse } from '@samsa/proto/rocketmq/codes'
import { sysFlags } from '@samsa/proto/rocketmq/message'
import { holdsRecords, recallMessage } from '../cluster/held.ts'
import { heldName } from '../messages/holds.ts'
import { lowBitsOf, queuesAt } from '../messages/locator.ts'
import { header } from '../messages/records.ts'
import { type Call, type Reply } from '../remoting/call.ts'
import { checkedName } from '../rights.ts'

const decisions: Readonly<Record<number, string>> = {
  [sysFlags.commit]: delayHeaders.commit,
  [sysFlags.rollback]: delayHeaders.rollback,
}

export async function endTransaction(call: Call): Promise<Reply> {
  const { services, topics, queues } = call.rocketMq
  const decision = decisions[call.integer('commitOrRollback')]
  // The producer does not know yet, and is asked again.
  if (decision === undefined) return {}
  const locator = call.locator('commitLogOffset')
  const name = heldName(checkedName('a message id', call.text('msgId')), lowBitsOf(locator))
  // Only clients from 5.1 on name the topic.
  const named = topics.find(call.text('topic', ''))
  const found = queuesAt(locator, services.metadata(), named ? [named] : []).filter(({ topic }) =>
    holdsRecords(call.rocketMq, topic.name),
  )
  const allowed = found.filter(({ topic }) => call.caller.mayQuietly('WRITE', 'TOPIC', topic.name))
  const { topic } =
    allowed[0] ?? found[0] ?? refuse('SYSTEM_ERROR', 'there is no such half message')
  call.caller.require('WRITE', 'TOPIC', topic.name)
  const record = { key: null, value: null, headers: [header(decision, name)] }
  await Promise.all(allowed.map((queue) => queues.append(queue, record)))
  return {}
}

export async function recall(call: Call): Promise<Reply> {
  return {
    fields: { msgId: await recallMessage(call, call.text('topic'), call.text('recallHandle')) },
  }
}
