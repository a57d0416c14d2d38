// The configurations of the brokers of a node, and the configurations that cannot be divided.

import { brokerConfigProblems } from '@samsa/broker/config/cross-checks'
import { brokerConfigsOf } from '@samsa/broker/config/node-brokers'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { loadBrokerConfig } from '../../../support/broker-config.ts'

const alone = [
  'node.id=7',
  'process.roles=broker,controller',
  'listeners=PLAINTEXT://:9092,CONTROLLER://:9093,AMQP://127.0.0.1:5672,RMQ://127.0.0.1:9876',
  'samsa.listener.protocol.map=AMQP:amqp,RMQ:rocketmq',
  'advertised.listeners=PLAINTEXT://a.example:19092,RMQ://a.example:19876',
  'controller.listener.names=CONTROLLER',
  'log.dirs=/a,/b',
  'samsa.brokers=3',
]
const nodeWith = (...overrides: string[]) =>
  loadBrokerConfig({ text: alone.join('\n'), overrides }).config
const divided = (overrides: string[], sharesPorts = true) => {
  const node = nodeWith(...overrides)
  return brokerConfigsOf(node, { count: node.brokerCount, memoryLimitBytes: 2 ** 28, sharesPorts })
}
const portsOf = (endpoints: readonly { port: number }[] = []) => endpoints.map(({ port }) => port)

it('gives a further broker its id, folders and ports, and the way to its controller', () => {
  const [first, , third] = divided(['cordoned.log.dirs=/b', 'metadata.log.dir=/m'])
  expect(first).toMatchObject({ nodeId: 7, parentNodeId: null, isController: true })
  expect(third).toMatchObject({
    nodeId: 2007,
    parentNodeId: 7,
    brokerCount: 3,
    isController: false,
    logDirs: ['/a/brokers/2007', '/b/brokers/2007'],
    cordonedLogDirs: ['/b/brokers/2007'],
    metadataLogDir: '/m/brokers/2007',
    memory: { limitBytes: 2 ** 28 },
    bootstrapServers: [{ host: '127.0.0.1', port: 9093 }],
    // Nobody has asked for the storage API, and the first broker keeps to loopback.
    isGrpcDerived: true,
    grpcListener: { host: '127.0.0.1' },
  })
  expect(portsOf(third?.listeners)).toEqual([9112, 5672, 9896])
  expect(portsOf(third?.advertisedListeners)).toEqual([19112])
  expect(portsOf(third?.advertisedOtherListeners)).toEqual([19896])
})

it('leaves a port that cannot be shared to the first broker', () => {
  const ports = divided([], false).map(({ listeners }) => portsOf(listeners).includes(5672))
  expect(ports).toEqual([true, false, false])
})

it('takes advertised addresses that are given for a broker', () => {
  const all = divided(['samsa.brokers.advertised.listeners=2007@plaintext://[fd00::2]:31000'])
  expect(all.map(({ advertisedListeners }) => advertisedListeners)).toMatchObject([
    [{ host: 'a.example', port: 19092 }],
    [{ host: 'a.example', port: 19102 }],
    [{ host: 'fd00::2', port: 31000 }],
  ])
})

it.each([
  [['samsa.brokers=0'], 'auto, or a number from 1 to 32'],
  [['samsa.brokers=33'], 'auto, or a number from 1 to 32'],
  [['samsa.brokers=two'], 'auto, or a number from 1 to 32'],
  [['node.id=1000'], 'needs a node.id below 1000'],
  [['listeners=PLAINTEXT://:9092'], 'add CONTROLLER://127.0.0.1:9093 to listeners'],
  [['samsa.brokers.port.step=30000'], 'samsa.brokers.port.step=30000 leaves no port above 9092'],
  [['samsa.brokers.advertised.listeners=7@PLAINTEXT://b:1'], 'an id such as 1007 or 2007'],
  [['samsa.brokers.advertised.listeners=1007@AMQP://b:1'], 'one of the listeners PLAINTEXT, RMQ'],
  [
    ['authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer'],
    'give all nodes the same samsa.nodes.secret',
  ],
])('refuses %j', (overrides, reason) => {
  expect(() => nodeWith(...overrides)).toThrow(reason)
})

it('never gives two brokers an id, a folder or a port of their own in common', async () => {
  const node = fc.record({
    id: fc.integer({ min: 0, max: 999 }),
    count: fc.integer({ min: 2, max: 32 }),
    step: fc.integer({ min: 2, max: 20 }),
    host: fc.constantFrom('', '0.0.0.0', '[::]', '[fd00::1]', 'b.example'),
    folder: fc.stringMatching(/^\/[a-zé ]{0,8}[a-z]$/),
  })
  await fc.assert(
    fc.property(node, ({ id, count, step, host, folder }) => {
      const all = divided([
        `node.id=${id}`,
        `samsa.brokers=${count}`,
        `samsa.brokers.port.step=${step}`,
        `listeners=PLAINTEXT://${host}:9092,CONTROLLER://${host}:9091`,
        `controller.quorum.voters=${id}@a.example:9091,50000@c.example:9091`,
        'samsa.nodes.secret=twenty-characters-or-more',
        `log.dirs=${folder}`,
      ])
      const own = all.flatMap((one) => [
        `id ${one.nodeId}`,
        ...one.logDirs,
        ...portsOf(one.listeners),
        one.grpcListener?.port,
      ])
      expect(new Set(own).size).toBe(4 * count)
      expect(all.flatMap(brokerConfigProblems)).toEqual([])
      expect(new Set(all.map(({ grpcListener }) => grpcListener?.host)).size).toBe(1)
    }),
    { numRuns: 25 },
  )
})
