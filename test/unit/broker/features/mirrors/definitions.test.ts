// Which definitions a mirror brings and removes, and what it leaves to this cluster.

import {
  type Comparison,
  definitionChanges,
} from '@samsa/broker/features/mirrors/definition-changes'
import { type Definition, definitionKey } from '@samsa/controller/topology/definitions'
import { expect, it } from 'vitest'

const flags = { isDurable: true, isAutoDelete: false }
const common = (name: string) => ({
  vhost: '/',
  name,
  id: name,
  arguments: Buffer.alloc(4),
  isRemoved: false,
  mirrorId: '',
})
const exchange = (name: string): Definition => ({
  type: 'exchange',
  ...common(name),
  ...flags,
  exchangeType: 'topic',
  isInternal: false,
})
const queue = (name: string): Definition => ({
  type: 'queue',
  ...common(name),
  ...flags,
  topic: name,
  topicId: 'there',
  groupId: name,
  isAdopted: false,
  exclusiveTo: '',
  declarer: '',
  declarerHost: '',
})
const binding = (source: string, destination: string): Definition => ({
  type: 'binding',
  ...common(`${source}>${destination}`),
  source,
  sourceId: source,
  destination,
  destinationId: destination,
  isToQueue: true,
  routingKey: '',
})
const policy: Definition = {
  type: 'policy',
  ...common('p'),
  pattern: '',
  applyTo: 'all',
  priority: 0,
  ttlSinceMs: 0,
}
const by = (mirrorId: string, all: Definition[]) => all.map((one) => ({ ...one, mirrorId }))

const topicOf: Comparison['topicOf'] = (name) =>
  name === 'promoted' ? 'settled' : name === 'jobs' ? { id: 'here', sourceId: 'there' } : null

function changes(theirs: Definition[], ours: Definition[]) {
  const keyed = new Map(ours.map((one) => [definitionKey(one), one]))
  const given = { theirs, theirMirrorIds: ['back'], ours: keyed, mirrorId: 'east', topicOf }
  const { steps, leftOut } = definitionChanges(given)
  return [...steps.flat().map(({ name, isRemoved }) => (isRemoved ? '-' : '+') + name), ...leftOut]
}

const shop = [binding('shop', 'jobs'), queue('jobs'), exchange('shop')]

it.each<[string, Definition[], Definition[], string[]]>([
  [
    'brings each after what it needs',
    [...shop, policy],
    [],
    ['+p', '+shop', '+jobs', '+shop>jobs'],
  ],
  ['changes nothing that is the same', shop, by('east', shop), []],
  ['removes each before what it needs', [], by('east', shop), ['-shop>jobs', '-jobs', '-shop']],
  [
    'removes nothing of this cluster or another mirror',
    [],
    [...shop, ...by('other', [policy])],
    [],
  ],
  [
    'replaces what was declared again',
    [{ ...exchange('shop'), id: 'new' }],
    by('east', [exchange('shop')]),
    ['-shop', '+shop'],
  ],
  [
    'keeps a promoted queue with its routes',
    [],
    by('east', [exchange('shop'), queue('promoted'), binding('shop', 'promoted')]),
    [],
  ],
  [
    'does not bring back what the source has from a mirror',
    by('back', [exchange('shop')]),
    [],
    ['exchange shop in vhost /: the source has it from a mirror of its own'],
  ],
  [
    "binds the source's queue to an exchange that came from here",
    [binding('shop', 'jobs'), queue('jobs'), ...by('back', [exchange('shop')])],
    [exchange('shop')],
    ['+jobs', '+shop>jobs'],
  ],
  [
    'leaves a name that is taken',
    shop,
    [{ ...exchange('shop'), id: 'own' }],
    [
      '+jobs',
      'exchange shop in vhost /: this cluster has its own',
      'binding shop -> jobs in vhost /: its exchange is left out',
    ],
  ],
  [
    'names a queue without its topic',
    [queue('else'), binding('amq.topic', 'else')],
    [],
    ['queue else in vhost /: its topic else is not mirrored'],
  ],
  [
    'puts no policy over own queues',
    [policy],
    [queue('own')],
    ["policy p in vhost /: it could apply to this cluster's own queues"],
  ],
])('%s', (_, theirs, ours, expected) => {
  expect(changes(theirs, ours)).toEqual(expected)
})
