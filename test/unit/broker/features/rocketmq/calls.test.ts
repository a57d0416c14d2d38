// During an upgrade, a node of 0.4.0 gets none of the calls that it does not know, because it would
// end the stream that all protocols share. Its own calls are served.

import { Admin } from '@samsa/broker/features/rocketmq/admin/node/admin'
import { Stats } from '@samsa/broker/features/rocketmq/admin/node/stats'
import { Groups } from '@samsa/broker/features/rocketmq/groups/groups'
import { Uses } from '@samsa/broker/features/rocketmq/share-groups/uses'
import { supportedFeatures } from '@samsa/controller/features'
import { offsetsTopic } from '@samsa/controller/topic-names'
import { expect, it, vi } from 'vitest'
import { FakeTime } from '../../../../support/fake-time.ts'

/** Node 1, beside the older node 2, which is the coordinator of all groups. */
function upgradedNode() {
  const time = new FakeTime()
  const brokers = [supportedFeatures, []].map((features, at) => ({ id: at + 1, features }))
  const image = {
    brokers: new Map(brokers.map((broker) => [broker.id, broker])),
    topicsByName: new Map([[offsetsTopic, { id: 'id' }]]),
  }
  const led = { partitionFor: () => 0 }
  const services = { nodeId: 1, metadata: () => image, clock: time, timers: time, groups: { led } }
  const call = vi.fn(async () => ({}))
  const links = { linkTo: () => ({ call }) }
  const served = new Map<string, { onCall(): object }>()
  const gateway = {
    serve({ name }: { name: string }, service: { onCall(): object }) {
      served.set(name, service)
      return links
    },
  }
  const leaders = { call: (_: object, attempt: (at: object) => unknown) => attempt({ leader: 2 }) }
  const stats = new Stats(time, { sent: 0, pulled: 0, retried: 0, dead_lettered: 0 })
  const options = { services, gateway, leaders, stats, moves: links } as never
  const uses = new Uses(services as never, gateway as never)
  return { admin: new Admin(options), groups: new Groups(options), uses, stats, served, call }
}

type Node = ReturnType<typeof upgradedNode>

it.each<[string, (node: Node) => Promise<unknown>]>([
  ['producers', ({ admin }) => admin.producers()],
  ['stats', ({ admin }) => admin.stats([])],
  ['runtimes', ({ admin }) => admin.runtimes()],
  ["Kafka's members", ({ admin }) => admin.hasKafkaMembers('billing')],
  ['the uses of a group', ({ uses }) => uses.isUsedAnywhere('billing')],
  ['the move of a group', ({ groups }) => groups.share('billing')],
])('does not call an older node for %s', async (_, act) => {
  const node = upgradedNode()
  await expect(act(node)).rejects.toThrow(/node 2 .* upgrade all nodes$/)
  expect(node.call).not.toHaveBeenCalled()
})

it('tells an older node its rates', () => {
  const { stats, served } = upgradedNode()
  stats.sent('orders', { messages: 5, bytes: 50 }, 0)
  expect(served.get('rocketmq-rates')?.onCall()).toEqual({ sent: 5, pulled: 0 })
})
