// A node's settings from the variables and mounted files of Kafka's images.

import { describe, expect, it } from 'vitest'
import { loadBrokerConfig } from '../../../../support/broker-config.ts'
import { fakeMachine } from '../../../../support/fake-machine.ts'

function load(...given: Parameters<typeof fakeMachine>) {
  const loaded = loadBrokerConfig({ text: null, machine: fakeMachine(...given) })
  return { ...loaded, settings: Object.fromEntries(loaded.config.values.layers.file) }
}

const least = { KAFKA_NODE_ID: '1', KAFKA_PROCESS_ROLES: 'broker,controller' }

describe('the environment', () => {
  it('gives a node for development if it is empty', () => {
    expect(load({}).config).toMatchObject({
      isStandalone: true,
      listeners: [{ host: '', port: 9092 }],
      advertisedListeners: [{ host: 'localhost', port: 9092 }],
      logDirs: ['samsa-data'],
    })
  })

  it('is not read beside a file', () => {
    const machine = fakeMachine({ KAFKA_NODE_ID: '2', CLUSTER_ID: 'a' })
    const loaded = loadBrokerConfig({ text: 'node.id=1\nprocess.roles=controller', machine })
    expect([loaded.config.nodeId, loaded.clusterId]).toEqual([1, undefined])
  })

  it('has names with _ and -, and values with escapes', () => {
    const { settings } = load({
      KAFKA_ADVERTISED_LISTENERS: 'A_B-C://[::1]:1',
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'A_B-C:PLAINTEXT',
      KAFKA_LISTENER_NAME_A__B___C_MAX_CONNECTIONS: '5',
      KAFKA_BROKER_RACK: 'a\\nb\\\n  c\\\\',
    })
    expect(settings).toMatchObject({
      listeners: 'A_B-C://0.0.0.0:1',
      'listener.name.a_b-c.max.connections': '5',
      'broker.rack': 'a\nbc\\',
    })
  })

  it('passes over what is meant for Java, Kubernetes and other programs', () => {
    const { warnings } = load({
      ...least,
      KAFKA_HEAP_OPTS: '-Xmx1G',
      KAFKA_VERSION: '4',
      KAFKA_PORT: 'tcp://10.0.0.1:9092',
      KAFKA_PORT_9092_TCP_ADDR: '10.0.0.1',
      KAFKA_UI_SERVICE_PORT_HTTP: '80',
    })
    expect(warnings).toEqual([expect.stringMatching(/: KAFKA_HEAP_OPTS, KAFKA_VERSION$/)])
  })

  it.each([
    [{ KAFKA_BROKER_ID: '2', KAFKA_ZOOKEEPER_CONNECT: 'z:2181' }, 'There is no ZooKeeper'],
    [{ KAFKA_AUTHORISER_CLASS_NAME: 'a' }, 'the nearest one is authorizer.class.name'],
    [{ KAFKA_NODE_ID_COMMAND: 'echo 1' }, 'set KAFKA_NODE_ID to its result'],
    [{ CLUSTER_ID: 'a', KAFKA_KRAFT_CLUSTER_ID: 'b' }, 'two ids'],
    [{ CLUSTER_ID: 'a\nnode.id=2' }, 'Write the cluster id'],
    [{ KAFKA_SSL_KEY_CREDENTIALS: 'canary' }, /^(?!.*canary).*must name a file/],
  ])('refuses %j', (env, message) => {
    expect(() => load(env)).toThrow(message)
  })

  it("keeps the data on a volume that is mounted for Kafka's image", () => {
    expect(load(least, {}, ['/bitnami']).config.logDirs).toEqual(['/bitnami/kafka/data'])
    expect(load({ KAFKA_LOG_DIR: '/a' }, {}, ['/bitnami']).config.logDirs).toEqual(['/a'])
  })

  it('wins over a mounted file, and names secrets', () => {
    const env = { ...least, KAFKA_SSL_KEYSTORE_FILENAME: 'k.jks', KAFKA_SSL_KEY_CREDENTIALS: 'pw' }
    const files = {
      '/mnt/shared/config/server.properties': 'node.id=5\nnum.partitions=7',
      '/etc/kafka/secrets/pw': 'secret\n',
    }
    expect(load(env, files).settings).toMatchObject({
      'node.id': '1',
      'num.partitions': '7',
      'ssl.keystore.location': '/etc/kafka/secrets/k.jks',
      'ssl.key.password': 'secret',
    })
  })
})

describe("the environment of Bitnami's image", () => {
  const env = {
    KAFKA_CFG_NODE_ID: '0',
    KAFKA_CFG_PROCESS_ROLES: 'controller,broker',
    KAFKA_CFG_LISTENERS: 'SASL_SSL://:9092,SSL://:9094',
    KAFKA_CFG_LISTENER_NAME_SASL_SSL_MAX_CONNECTIONS: '5',
    KAFKA_CLIENT_USERS: 'ann,bo',
    KAFKA_CLIENT_PASSWORDS_FILE: '/passwords',
    KAFKA_TLS_TYPE: 'PEM',
  }
  const certs = '/opt/bitnami/kafka/config/certs/kafka'
  const files = {
    '/passwords': 'a;b\n',
    [`${certs}.keystore.key`]: 'key',
    [`${certs}.keystore.pem`]: 'chain',
    [`${certs}.truststore.pem`]: 'ca',
  }

  it('has users and certificates, and asks clients for theirs', () => {
    const { config, warnings } = load(env, files)
    expect(warnings).toEqual([])
    expect(config.listenerSecurity('SSL').tls?.clientAuth).toBe('required')
    expect(config.listenerSecurity('SASL_SSL').sasl?.plainUsers.get('bo')).toBe('b')
    expect(config.firstUsers.map((one) => one.name + one.password).join()).toBe('anna,bob,anna,bob')
    expect(config.listenerConnections.get('SASL_SSL')?.connectionsMax).toBe(5)
  })

  it('needs a password for each user', () => {
    expect(() => load({ ...env, KAFKA_CLIENT_USERS: 'ann' }, files)).toThrow('one password for')
  })

  it('wins over KAFKA_*, and gives way to its mounted file, with a warning', () => {
    const both = load({ ...least, KAFKA_CFG_NODE_ID: '2' })
    expect(both.config.nodeId).toBe(2)
    expect(both.warnings).toEqual(['KAFKA_NODE_ID has no effect beside KAFKA_CFG_NODE_ID'])
    const text = 'node.id=5\nprocess.roles=controller'
    const mounted = load(env, { '/bitnami/kafka/config/server.properties': text })
    expect(mounted.config.nodeId).toBe(5)
    expect(mounted.warnings.join()).toContain('KAFKA_CFG_NODE_ID has no effect beside')
  })
})
