// No choice of a name reaches the topic or the ACLs of something else.

import {
  resourceName,
  topicName,
  vhostPrefix,
} from '@samsa/broker/features/rabbitmq/topology/names'
import { topicNameProblem } from '@samsa/controller/topic-names'
import { describe, expect, it } from 'vitest'

const vhosts = ['/', 'v', 'v.w', 'v-w', vhostPrefix('v.w').slice(7, -1), 'v'.repeat(255)]
const plain = ['q', 'w.q', 'a b', 'a-b', '.', '*', '__consumer_offsets', 'q'.repeat(255)]
const everywhere = (names: string[]) =>
  vhosts.flatMap((vhost) =>
    [...new Set(names)].map((name) => ({ kind: 'queue', vhost, name }) as const),
  )
/** Also queues that are named after what others are mapped to. */
const queues = everywhere(
  everywhere(plain).flatMap((one) => [
    one.name,
    topicName(one),
    resourceName(one),
    resourceName({ ...one, kind: 'exchange' }),
  ]),
)

describe('names', () => {
  it('of topics are valid, distinct and not internal', () => {
    const topics = queues.map(topicName)
    expect(new Set(topics).size).toBe(queues.length)
    expect(topics.filter((name) => topicNameProblem(name) ?? name.startsWith('__'))).toEqual([])
  })

  it('of resources are distinct', () => {
    const all = queues.flatMap((one) => [
      resourceName(one),
      resourceName({ ...one, kind: 'exchange' }),
    ])
    expect(new Set([...all, '*']).size).toBe(all.length + 1)
  })

  it('have the prefix of their own vhost, and of no other', () => {
    for (const vhost of vhosts.slice(1)) {
      for (const nameOf of [topicName, resourceName]) {
        const isWrong = (one: (typeof queues)[number]) =>
          nameOf(one).startsWith(vhostPrefix(vhost)) !== (one.vhost === vhost)
        expect(queues.filter(isWrong)).toEqual([])
      }
    }
  })
})
