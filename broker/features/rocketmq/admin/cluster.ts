// The cluster as mqadmin sees it: one broker. The second broker of the routes is left out, so that
// a command for the whole cluster runs once.

import { hash } from 'node:crypto'
import { brokerVersion } from '@samsa/proto/rocketmq/command'
import { brokerName } from '../messages/names.ts'
import { type Call, jsonReply, type Reply } from '../remoting/call.ts'
import { brokersOf } from '../requests/routes.ts'

export function clusterInfo(call: Call): Reply {
  return jsonReply({
    brokerAddrTable: { [brokerName]: brokersOf(call)[0] },
    clusterAddrTable: { [call.rocketMq.config.clusterName]: [brokerName] },
  })
}

/** clusterList would print "null" for these figures of RocketMQ's threads. */
const absent = ['send', 'pull']
  .flatMap((pool) => [`${pool}ThreadPoolQueueSize`, `${pool}ThreadPoolQueueHeadWaitTimeMills`])
  .concat('pageCacheLockTimeMills')

export async function runtimeInfo(call: Call): Promise<Reply> {
  const { sent, pulled } = await call.rocketMq.admin.rates()
  const table = {
    brokerActive: 'true',
    brokerVersion: String(brokerVersion),
    brokerVersionDesc: 'V5_5_1',
    putTps: String(sent),
    getTransferredTps: String(pulled),
    // As release 4 spells it.
    getTransferedTps: String(pulled),
    ...Object.fromEntries(absent.map((name) => [name, '-'])),
  }
  return jsonReply({ table })
}

/** Whether the client has just sent the same request to the other broker of its route. */
export async function isSecondOfRoute(call: Call): Promise<boolean> {
  if (brokersOf(call).length === 1) return false
  const { principal, host } = call.caller.identity
  const fields = [...call.command.fields].map((field) => field.join('=')).sort()
  const digest = hash('sha1', JSON.stringify([principal, host, call.name, fields]), 'base64')
  return await call.rocketMq.admin.isSecond(digest)
}
