// All routes, and the few that describe the cluster.

import { listOf, objectOf, text } from '@samsa/base/json-shape'
import type { Route } from '../http/route.ts'
import { v2Routes } from './confluent-v2.ts'
import { v3Routes } from './confluent-v3.ts'
import { jobRoutes } from './jobs.ts'
import { queueRoutes } from './queues.ts'
import { readRoutes } from './read.ts'
import { integer, json } from './shapes.ts'
import { webhookRoutes } from './webhooks.ts'
import { writeRoutes } from './write.ts'

const describing: readonly Route[] = [
  {
    name: 'describeNode',
    method: 'GET',
    path: '/',
    summary: 'Tells the ids of the cluster and of this node.',
    returns: json(objectOf({ clusterId: text, nodeId: integer })),
    handle: ({ rest: { services } }) => {
      return { json: { clusterId: services.metadata().clusterId, nodeId: services.nodeId } }
    },
  },
  {
    name: 'listTopics',
    method: 'GET',
    path: '/topics',
    summary: 'Lists the topics that the caller may describe, without the internal ones.',
    returns: json(listOf(text)),
    handle(call) {
      const { services } = call.rest
      const { internalTopics } = services.config()
      const isShown = (name: string) =>
        !internalTopics.has(name) && call.caller.mayQuietly('DESCRIBE', 'TOPIC', name)
      const json = JSON.stringify(
        [...services.metadata().topicsByName.keys()].filter(isShown).sort(),
      )
      call.exchange.checkResponseRoom(json.length)
      return { json }
    },
  },
  {
    name: 'describeTopic',
    method: 'GET',
    path: '/topics/{topic}',
    summary: 'Lists the partitions of a topic.',
    returns: json(
      objectOf({
        name: text,
        partitions: listOf(objectOf({ partition: integer, leader: integer })),
      }),
    ),
    handle(call) {
      const { name, partitions } = call.topic('DESCRIBE')
      const shown = partitions.map(({ index, leader }) => ({ partition: index, leader }))
      return { json: { name, partitions: shown } }
    },
  },
]

export const routes: readonly Route[] = [
  ...describing,
  ...writeRoutes,
  ...webhookRoutes,
  ...readRoutes,
  ...queueRoutes,
  ...jobRoutes,
  ...v2Routes,
  ...v3Routes,
]
