// The name server's answer to where a topic is. The whole cluster is one broker, whose queues are
// the partitions, at the address of the node that is asked. A second broker at another node has the
// same queues, only for writing: producers repeat a failed send at another broker, so they need not
// wait for their next look at the route when a node fails.

import { addressText } from '@samsa/proto/address'
import { refuse } from '@samsa/proto/rocketmq/codes'
import { permissions } from '../cluster/topics.ts'
import { defaultQueuesMax } from '../limits.ts'
import {
  brokerName,
  defaultTopic,
  groupOfRetries,
  replyTopicOf,
  traceTopic,
} from '../messages/names.ts'
import { type Call, jsonReply, type Reply } from '../remoting/call.ts'

const standbyName = 'samsa-standby'

export async function route(call: Call): Promise<Reply> {
  const name = call.text('topic')
  // Go's client sends no trace without a route, so no first message would create the topic.
  if (name === traceTopic) await call.topicOrNew(call.topicName('DESCRIBE', name), 1)
  const queues = queueCountOf(call, name)
  const brokers = brokersOf(call)
  const perm = call.rocketMq.topics.permOf(name)
  return jsonReply({
    brokerDatas: brokers,
    queueDatas: brokers.map((broker) => ({
      brokerName: broker.brokerName,
      perm: broker.brokerName === brokerName ? perm : perm & permissions.write,
      readQueueNums: queues,
      writeQueueNums: queues,
      topicSysFlag: 0,
    })),
    filterServerTable: {},
  })
}

export function queueCountOf(call: Call, name: string): number {
  const { services, topics, config } = call.rocketMq
  if (name === replyTopicOf(config.clusterName)) return 1
  // Tools ask for the cluster's name to find all brokers.
  if (name === config.clusterName && topics.find(name) === undefined) return 1
  if (name === defaultTopic) {
    if (services.config().autoCreateTopicsEnable) return defaultQueuesMax
    refuse('TOPIC_NOT_EXIST', 'create the topic first: auto.create.topics.enable is false')
  }
  if (groupOfRetries(name) === null) return call.topic('DESCRIBE', name).partitions.length
  // It is created with the first retry, and consumers must be waiting at it by then.
  call.topicName('DESCRIBE', name)
  return topics.find(name)?.partitions.length ?? 1
}

/** In RocketMQ's JSON. The first is the one that consumers use. */
export function brokersOf({ rocketMq, connection: { peer } }: Call) {
  const { nodeId, metadata } = rocketMq.services
  // For a node that advertises none.
  const reachedAt = { host: peer.localHost, port: peer.localPort }
  const nodes = [...metadata().brokers.values()]
    .flatMap(({ id, endpoints, fenced, inControlledShutdown }) => {
      const endpoint =
        endpoints.find(({ listener }) => listener === peer.listener) ??
        (id === nodeId ? reachedAt : undefined)
      const isUp = !fenced && !inControlledShutdown
      return endpoint === undefined ? [] : [{ id, isUp, address: addressText(endpoint) }]
    })
    // From this node on, in a circle.
    .sort((a, b) => Number(a.id < nodeId) - Number(b.id < nodeId) || a.id - b.id)
  const up = nodes.filter(({ isUp }) => isUp)
  const main = up[0] ?? nodes[0] ?? refuse('SERVICE_NOT_AVAILABLE', 'the node is starting')
  const broker = (name: string, { address }: { address: string }) => ({
    cluster: rocketMq.config.clusterName,
    brokerName: name,
    brokerAddrs: { 0: address },
  })
  // Behind a load balancer, all nodes have one address.
  if (nodes.every(({ address }) => address === main.address)) return [broker(brokerName, main)]
  // Also without a second node that is up, so that the list of queues keeps its length.
  return [broker(brokerName, main), broker(standbyName, up[1] ?? main)]
}
