// server.properties: accepted settings, errors and warnings.

import { readFileSync } from 'node:fs'
import { nearestName } from '@samsa/broker/config/key-checks'
import { catalog } from '@samsa/broker/features/table'
import { describe, expect, it } from 'vitest'
import { loadBrokerConfig } from '../../../support/broker-config.ts'
import { expectFigure } from '../../../support/conformance/figures.ts'

const least = 'node.id=1\nprocess.roles=broker,controller\n'

function load(text: string, overrides: readonly string[] = []) {
  return loadBrokerConfig({ text: least + text, overrides })
}

function exampleIn(page: string, heading: string): string[] {
  const text = readFileSync(`docs/operating/${page}`, 'utf8')
  const chapter = text.slice(text.indexOf(`\n## ${heading}`))
  const [, example = ''] = /```properties\n(.*?)```/s.exec(chapter) ?? []
  return example.split('\n').map((line) => line.trim())
}

describe('a server.properties', () => {
  it('needs node.id and process.roles only', () => {
    const { config, warnings } = load('')
    expect(config).toMatchObject({ nodeId: 1, isBroker: true, isController: true })
    expect(warnings).toEqual([])
  })

  it.each(['node.id', 'process.roles'])('is refused without %s', (name) => {
    const text = least.replace(new RegExp(`^${name}.*$`, 'm'), '')
    expect(() => loadBrokerConfig({ text })).toThrow(
      `Missing required configuration "${name}" which has no default value.`,
    )
  })

  it('may set broker.id instead of node.id, but the two must not differ', () => {
    const text = 'broker.id=7\nprocess.roles=broker,controller'
    expect(loadBrokerConfig({ text }).config.nodeId).toBe(7)
    expect(() => load('broker.id=2')).toThrow('You must set `node.id` to the same value')
  })

  it.each([
    ['tls.md', 'Enable TLS for clients', ['INTERNAL', 'EXTERNAL']],
    ['security.md', 'Secure a running cluster', ['PLAINTEXT', 'CLIENTS']],
  ])('of cluster.md may have the client listeners that %s shows', (page, heading, names) => {
    const lines = [...exampleIn('cluster.md', 'Set up three nodes'), ...exampleIn(page, heading)]
    const lastOfEachKey = new Map(lines.map((line) => [line.split('=')[0], line]))
    const { config, warnings } = loadBrokerConfig({ text: [...lastOfEachKey.values()].join('\n') })
    expect(config.listeners.map(({ listener }) => listener)).toEqual(names)
    expect(warnings).toEqual([])
  })

  it.each([
    ['', 1_000, 5_000],
    ['broker.session.timeout.ms=600', 200, 600],
    ['broker.heartbeat.interval.ms=100', 100, 1_000],
    ['listeners=PLAINTEXT://:9092,C://127.0.0.1:9093\ncontroller.listener.names=C', 200, 1_000],
  ])('has slow heartbeats only if no other node can join: %j', (text, intervalMs, timeoutMs) => {
    expect(load(text).config).toMatchObject({
      brokerHeartbeatIntervalMs: intervalMs,
      brokerSessionTimeoutMs: timeoutMs,
    })
  })

  it('has lower precedence than overrides, of which the last wins', () => {
    const { config } = load('num.partitions=2', ['num.partitions=3', 'num.partitions=4'])
    expect(config.numPartitions).toBe(4)
  })

  it('refuses an override without a value', () => {
    expect(() => load('', ['num.partitions'])).toThrow('Expected key=value')
  })

  it('warns about a duplicate key and uses the later value', () => {
    const { config, warnings } = load('num.partitions=2\nnum.partitions=3')
    expect(config.numPartitions).toBe(3)
    expect(warnings).toEqual(['num.partitions is given again on line 4, which wins'])
  })
})

describe('a key', () => {
  it('that is a megabyte long is refused with a short error message', () => {
    expect(() => load('', [`${'x'.repeat(2 ** 20)}=1`])).toThrow(/^.{200,400}$/)
  })

  // Comparing a megabyte with every known key would take a minute.
  it('that is long is compared with the known keys by its prefix only', () => {
    const start = '?'.repeat(1_000)
    expect(nearestName(catalog.brokerConfigs, `${start}log.retention.hours`)).toBe(
      nearestName(catalog.brokerConfigs, start),
    )
    expect(nearestName(catalog.brokerConfigs, `${start}ssl.keystore.location`)).toBe(
      nearestName(catalog.brokerConfigs, start),
    )
  })

  it('with 300,000 continuation lines is parsed quickly', () => {
    const startedUs = process.threadCpuUsage().user
    const text = `num.partitions=\\\n${'2\\\n'.repeat(300_000)}`
    expect(() => load(text)).toThrow(/num.partitions/)
    const cpuMs = (process.threadCpuUsage().user - startedUs) / 1_000
    console.log(`300,000 lines joined in ${cpuMs.toFixed(0)} CPU-ms`)
    expectFigure(cpuMs, 1_000, 'CPU-ms to join the lines')
  })

  it('that is unknown fails startup, and the error suggests the nearest known key', () => {
    expect(() => load('log.retention.hour=5')).toThrow(
      'Unknown configuration log.retention.hour: no such config; ' +
        'the nearest one is log.retention.hours',
    )
  })

  it('that only topics have is refused with the command that sets it', () => {
    expect(() => load('table.enable=true')).toThrow('samsa topic alter TOPIC --config table.enable')
    expect(() => load('retention.ms=5')).toThrow('the nearest one is log.retention.ms')
  })

  it('that is unknown also fails startup as an override', () => {
    expect(() => load('', ['num.partition=5'])).toThrow('the nearest one is num.partitions')
  })

  it('with a listener prefix is validated by the name after the prefix', () => {
    const { warnings } = load('listener.name.plaintext.message.max.bytes=5')
    expect(warnings).toHaveLength(1)
    expect(load('listener.name.plaintext.max.connections=5').warnings).toEqual([])
    expect(load('listener.name.plaintext.max.connection.creation.rate=5').warnings).toEqual([])
    expect(() => load('listener.name.plaintext.max.connectoins=5')).toThrow(
      'the nearest one is max.connections',
    )
    expect(() => load('listener.name.plaintext.max.connections=x')).toThrow('Not a number')
  })

  it('with a listener and SASL mechanism prefix is accepted', () => {
    const { warnings } = load('listener.name.plaintext.plain.sasl.jaas.config=x;')
    expect(warnings).toEqual([])
  })

  it('that Kafka 4 passes over is named in one line with the others', () => {
    const keys = ['zookeeper.connect', 'confluent.license', 'inter.broker.protocol.version']
    expect(load(keys.map((key) => `${key}=x`).join('\n')).warnings).toEqual([
      `Unknown to Kafka 4, so it has no effect here: ${keys.join(', ')}`,
    ])
  })

  it('of a listener that does not exist causes a warning', () => {
    expect(load('listener.name.other.ssl.client.auth=required').warnings).toEqual([
      expect.stringContaining('there is no listener other'),
    ])
  })

  it('is not checked after a hundred that were refused', () => {
    const text = Array.from({ length: 500 }, (_, index) => `A${index}`).join('\n')
    expect(() => load(text)).toThrow('not checked after 100 refused keys')
  })

  it('that has no effect in Samsa causes a warning', () => {
    const { warnings } = load('num.network.threads=8\nrsm.config.a=1')
    expect(warnings).toHaveLength(2)
    expect(warnings[0]).toContain('num.network.threads has no effect here')
  })

  it.each(['consumer', 'share', 'streams'])('that offloads the %s assignor only warns', (kind) => {
    const name = `group.${kind}.assignor.offload.enable`
    expect(load(`${name}=false`).warnings).toEqual([
      expect.stringContaining(`${name} has no effect here`),
    ])
  })

  it('that has no effect in Samsa must still have a valid value', () => {
    expect(() => load('num.network.threads=0')).toThrow('Value must be at least 1')
  })

  it.each([
    'authorizer.class.name=a.B',
    'create.topic.policy.class.name=a.B',
    'alter.config.policy.class.name=a.B',
    'zookeeper.metadata.migration.enable=true',
    'confluent.security.event.logger.enable=true',
    'host.name=10.0.0.1',
  ])('that is unsupported and unsafe to ignore fails startup: %s', (setting) => {
    expect(() => load(setting)).toThrow('to run without it is not safe')
  })

  it.each(['authorizer.class.name=', 'remote.log.storage.system.enable=false'])(
    'that is unsupported and unsafe to ignore may be set to its default: %s',
    (setting) => {
      expect(load(setting).warnings).toEqual([])
    },
  )

  it('that can only be set dynamically causes a warning', () => {
    const { warnings } = load('leader.replication.throttled.rate=5')
    expect(warnings).toEqual([
      'leader.replication.throttled.rate has no effect in a file: it is set on a running broker',
    ])
  })
})

/** Properties with a controller listener on the given host and protocol. */
function controllerAt(host: string, protocol: string): string {
  return `controller.listener.names=CONTROLLER
    listeners=PLAINTEXT://:9092,CONTROLLER://${host}:9093
    advertised.listeners=PLAINTEXT://h:9092
    listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:${protocol}`
}

const secured = `${controllerAt('', 'SSL')}
  samsa.grpc.listener=:9094
  ssl.keystore.type=PEM
  ssl.keystore.location=/node.pem
  ssl.truststore.type=PEM
  ssl.truststore.location=/ca.pem`

describe('checks across settings', () => {
  it.each([
    ['log.roll.ms=0', 'log.roll.ms must be greater than or equal to 1'],
    ['log.roll.jitter.ms=-1', 'log.roll.jitter.ms must be greater than or equal to 0'],
    ['log.retention.ms=0', 'log.retention.ms must be unlimited'],
    ['log.retention.minutes=0', 'log.retention.ms must be unlimited'],
    ['log.cleaner.threads=128', 'at least 1MB per cleaner thread'],
    ['replica.fetch.wait.max.ms=40000', 'replica.socket.timeout.ms should always be at least'],
    ['replica.lag.time.max.ms=100', 'less than or equal to replica.lag.time.max.ms'],
    ['queued.max.request.bytes=5', 'larger or equal to socket.request.max.bytes'],
    ['max.connections.per.ip=0', 'max.connections.per.ip can be set to zero only if'],
    ['max.connections.per.ip.overrides=10.0.0.1', 'contains invalid addresses'],
    ['max.connections.per.ip.overrides=a b:5', 'contains invalid addresses'],
    ['connections.max.idle.ms=50', 'should always be less than connections.max.idle.ms'],
    ['cordoned.log.dirs=/x', 'must be present in log.dirs'],
    ['group.consumer.session.timeout.ms=4000', 'group.consumer.min.session.timeout.ms'],
    ['controller.quorum.voters=2@h:1', 'must be included in the set of voters'],
    [
      'controller.quorum.voters=1@h:1,2@i:1\nsamsa.grpc.listener=127.0.0.1:2',
      'must have a listener that controller.listener.names names',
    ],
    ['broker.session.timeout.ms=400', 'more than twice broker.heartbeat.interval.ms'],
    ['process.roles=broker', 'needs controller.quorum.voters'],
    ['samsa.grpc.listener=:2', 'samsa.nodes.without.tls.enable=true in a network'],
    ['samsa.grpc.listener=node-1.example.org:2', 'any client could pose as a node'],
    [
      `${controllerAt('10.0.0.1', 'PLAINTEXT')}\ncontroller.quorum.voters=1@h:1,2@i:1`,
      'CONTROLLER is at 10.0.0.1, where any client could pose',
    ],
    [controllerAt('127.0.0.1', 'SASL_SSL'), 'do not log in: use SSL'],
    [controllerAt('', 'SSL'), 'set listener.name.controller.ssl.keystore.location'],
    [
      `${controllerAt('', 'SSL')}\nssl.keystore.type=PEM\nssl.keystore.location=/k.pem`,
      'the certificates to trust',
    ],
    [`${secured}\nlistener.name.controller.ssl.client.auth=none`, 'must be required, or left out'],
    [
      `${secured}\nlistener.name.plaintext.ssl.client.auth=required
       listener.name.plaintext.ssl.truststore.password=other
       listener.name.plaintext.ssl.truststore.location=/ca.pem`.replace(
        'PLAINTEXT:PLAINTEXT',
        'PLAINTEXT:SSL',
      ),
      'give nodes an authority of their own',
    ],
  ])('refuse %s', (setting, message) => {
    expect(() => load(setting)).toThrow(message)
  })

  it.each([
    'log.retention.ms=-5',
    'log.retention.hours=-1',
    'queued.max.request.bytes=-1',
    'max.connections.per.ip=0\nmax.connections.per.ip.overrides=::1:5, localhost:6',
    'connections.max.idle.ms=-1',
    'controller.quorum.voters=1@h:1',
    'samsa.grpc.listener=127.0.0.1:2',
    'samsa.grpc.listener=localhost:2',
    'samsa.grpc.listener=[::1]:2',
    'samsa.grpc.listener=:2\nsamsa.nodes.without.tls.enable=true',
    secured,
    'cordoned.log.dirs=*',
  ])('accept %s', (setting) => {
    expect(() => load(setting)).not.toThrow()
  })
})

describe('the nearest name', () => {
  it.each([
    ['listener', 'listeners'],
    ['samsa.http.listner', 'samsa.http.listener'],
    ['log.dirss', 'log.dirs'],
    ['min.insync.replica', 'min.insync.replicas'],
  ])('of %s is %s', (name, nearest) => {
    expect(nearestName(catalog.brokerConfigs, name)).toBe(nearest)
  })
})
