// The cluster as mqadmin sees it: one broker. The second broker of the routes is left out, so that
// a command for the whole cluster runs once.

import { hash } from 'node:crypto'
import { bodyBytesMax } from '@samsa/proto/rocketmq/limits'
import { checksMax, defaultQueuesMax } from '../limits.ts'
import { brokerName } from '../messages/names.ts'
import { type Call, jsonReply, type Reply } from '../remoting/call.ts'
import { brokersOf } from '../requests/routes.ts'
import { delaysText } from '../share-groups/settings.ts'

export function clusterInfo(call: Call): Reply {
  return jsonReply({
    brokerAddrTable: { [brokerName]: brokersOf(call)[0] },
    clusterAddrTable: { [call.rocketMq.config.clusterName]: [brokerName] },
  })
}

/** The settings of broker.conf that have a counterpart in Samsa, as Java's properties. */
export function brokerConfig(call: Call): Reply {
  call.caller.require('DESCRIBE_CONFIGS', 'CLUSTER')
  const { config, services } = call.rocketMq
  const settings = {
    brokerClusterName: config.clusterName,
    brokerName,
    brokerId: 0,
    listenPort: call.connection.peer.localPort,
    autoCreateTopicEnable: services.config().autoCreateTopicsEnable,
    autoCreateSubscriptionGroup: true,
    defaultTopicQueueNums: defaultQueuesMax,
    enablePropertyFilter: true,
    maxMessageSize: bodyBytesMax,
    messageDelayLevel: delaysText(config.delayLevelsMs).replaceAll(',', ' '),
    recallMessageEnable: config.isRecallEnabled,
    transactionCheckMax: checksMax,
  }
  const lines = Object.entries(settings).map(([name, value]) => `${name}=${value}\n`)
  return { body: Buffer.from(lines.join('')) }
}

/** Whether the client has just sent the same request to the other broker of its route. */
export async function isSecondOfRoute(call: Call): Promise<boolean> {
  const [main, standby] = brokersOf(call).map(({ brokerAddrs }) => brokerAddrs[0])
  if (standby === undefined) return false
  const { principal, host } = call.caller.identity
  const fields = [...call.command.fields].map((field) => field.join('=')).sort()
  const digest = hash('sha1', JSON.stringify([principal, host, call.name, fields]), 'base64')
  return await call.rocketMq.admin.isSecond(digest, { isApart: main !== standby })
}
