// What becomes of Strimzi's fields, and what is said about those without a counterpart.

import { readFileSync } from 'node:fs'
import { isOpen } from '@samsa/operator/desired/windows'
import type { KafkaCluster } from '@samsa/operator/resources/kafka-cluster'
import { convertStrimzi } from '@samsa/operator/strimzi/convert'
import type { PlainObject } from '@samsa/operator/strimzi/fields'
import type { Choices } from '@samsa/operator/strimzi/sources'
import { describe, expect, it } from 'vitest'
import { certificatePath } from '../../../support/tls/certificates.ts'

const resource = (kind: string, name: string, spec: object, namespace = 'ns') => ({
  apiVersion: 'kafka.strimzi.io/v1beta2',
  kind,
  metadata: { name, namespace, labels: { 'strimzi.io/cluster': 'shop' } },
  spec,
})
const storage = { type: 'persistent-claim', size: '1Gi' }
const listener = { name: 'tls', port: 9093, type: 'internal', tls: true }
const roles = ['broker', 'controller']
const pool = (over: object = {}) =>
  resource('KafkaNodePool', 'nodes', { replicas: 3, roles, storage, ...over })
const kafka = (over: object = {}, spec: object = {}) =>
  resource('Kafka', 'shop', { kafka: { listeners: [listener], ...over }, ...spec })
const listening = (over: object) => kafka({ listeners: [{ ...listener, ...over }] })

function convert(objects: PlainObject[], choices: Partial<Choices> = {}) {
  const all = { suffix: '', zones: [], keepsSecrets: true, ...choices }
  const { resources, secrets, findings } = convertStrimzi(objects, all)
  const lines = findings.map(({ level, field, text }) => `${level}: ${field}: ${text}`)
  const specs = resources.map((one) => one['spec'])
  return { spec: specs[0] as KafkaCluster['spec'], specs, secrets, report: lines.join('\n') }
}

it('suggests brokersPerPod for a pool that requests several cores', () => {
  const reportFor = (cpu: unknown) =>
    convert([kafka(), pool({ resources: { requests: { cpu, memory: '4Gi' } } })]).report
  expect(reportFor('4500m')).toMatch(/note: .*brokersPerPod: 3/)
  expect(reportFor(2)).not.toMatch(/brokersPerPod|memory/)
})

describe('tiered storage', () => {
  const tiering = (config: object, over: object = {}) => {
    const className = 'io.aiven.kafka.tieredstorage.RemoteStorageManager'
    const tieredStorage = { type: 'custom', remoteStorageManager: { className, config } }
    return convert([kafka({ tieredStorage, ...over }), pool()])
  }

  it('in S3 becomes a bucket, and its keys are shown nowhere', () => {
    const { spec, report } = tiering({
      'storage.s3.bucket.name': 'logs',
      'key.prefix': 'shop/',
      'storage.s3.region': 'eu-west-1',
      'storage.s3.endpoint.url': 'https://s3.example.org',
      'storage.s3.path.style.access.enabled': false,
      'storage.aws.secret.access.key': 'hunter2',
      'encryption.enabled': 'true',
    })
    expect(spec.bucket).toEqual({
      url: 's3://logs/shop/samsa',
      region: 'eu-west-1',
      endpoint: 'https://s3.example.org',
      credentials: { secretName: 'shop-bucket' },
      encryption: { secretName: 'shop-bucket-keys' },
    })
    expect(spec.config).toEqual({ 'samsa.bucket.path.style.enable': 'false' })
    expect(report).toMatch(/note: .*objects cannot be read/)
    expect(report).not.toMatch(/error|less safe|hunter2/)
  })

  it('keeps the role of the ServiceAccount', () => {
    const template = { serviceAccount: { metadata: { annotations: { role: 'shop' } } } }
    const { spec } = tiering({ 'storage.s3.bucket.name': 'logs' }, { template })
    expect([spec.bucket, spec.template]).toEqual([{ url: 's3://logs/samsa' }, template])
  })

  it('in another store is less safe', () => {
    const { spec, report } = tiering({ 'storage.gcs.bucket.name': 'logs' })
    expect(spec.bucket).toBeUndefined()
    expect(report).toMatch(/less safe: .*tieredStorage/)
  })
})

describe('pools', () => {
  it('come from the Kafka itself and from ZooKeeper if there are none', () => {
    const zookeeper = { replicas: 3, storage: { type: 'ephemeral' } }
    const given = kafka({ replicas: 2, storage, rack: { topologyKey: 'room' } }, { zookeeper })
    const { spec, report } = convert([given], { zones: ['a', 'b'] })
    expect(spec.nodePools).toMatchObject([
      { roles: ['broker'], replicas: 2, topologyKey: 'room', zones: ['a', 'b'] },
      { roles: ['controller'], replicas: 3, volumes: [{ id: 0, size: '10Gi' }] },
    ])
    expect(report).not.toMatch(/error|less safe/)
  })

  it('have the volume with the metadata first', () => {
    const volumes = [0, 1].map((id) => ({ ...storage, id, kraftMetadata: id ? 'shared' : null }))
    const { spec } = convert([kafka(), pool({ storage: { type: 'jbod', volumes } })])
    expect(spec.nodePools[0]?.volumes.map(({ id }) => id)).toEqual([1, 0])
  })

  it("take the Kafka's template, and keep their pods apart by our labels", () => {
    const apart = (key: string, value: string) => {
      const matchExpressions = [{ key, operator: 'In', values: [value] }]
      const labelSelector = { matchLabels: { [key]: value, team: 'a' }, matchExpressions }
      return { topologySpreadConstraints: [{ maxSkew: 1, labelSelector }] }
    }
    const by = (key: string, value: string) =>
      convert([kafka({ template: { pod: apart(key, value) } }), pool()], { suffix: '-new' })
    expect(by('strimzi.io/name', 'shop-kafka').spec.nodePools[0]?.template).toEqual({
      pod: { spec: apart('samsa.io/cluster', 'shop-new') },
    })
    expect(by('strimzi.io/controller', 'strimzipodset').report).toMatch(/less safe: .*topology/)
  })

  it("do not get the names of Strimzi's volume claims", () => {
    expect(convert([kafka(), pool()], { suffix: '-nodes' }).report).toMatch(/error.*--suffix/)
  })
})

describe('listeners', () => {
  it('keep the addresses of brokers whose ids change', () => {
    const nodeIds = [10, 11, 12]
    const configuration = {
      bootstrap: { nodePort: 30_000 },
      advertisedHostTemplate: '{nodePodName}.example.org',
      advertisedPortTemplate: '9000 + {nodeId} * 2 - 1',
      brokers: nodeIds.map((broker) => ({
        broker,
        nodePort: 30_000 + broker,
        annotations: { internal: 'true', dns: `b${broker}.example.org` },
      })),
    }
    const nodes = { ...pool(), status: { nodeIds } }
    const objects = [listening({ type: 'nodeport', configuration }), nodes]
    const { spec, report } = convert(objects)
    expect(spec.listeners[0]).toMatchObject({
      bootstrap: { nodePort: 30_000 },
      annotations: { internal: 'true', dns: 'b{nodeId}.example.org' },
    })
    expect(spec.listeners[0]?.brokers?.[1]).toEqual({
      nodeId: 1,
      nodePort: 30_011,
      advertisedHost: 'shop-nodes-11.example.org',
      advertisedPort: 9021,
    })
    expect(report).not.toMatch(/error|less safe|left out/)
    expect(convert(objects, { suffix: '-new' }).report).toMatch(/less safe: .*compete/)
  })

  it.each([
    { authentication: { type: 'custom', sasl: true } },
    { authentication: { type: 'oauth', introspectionEndpointUri: 'https://issuer' } },
    { authentication: {} },
    { type: 'route' },
  ])('are left out as a whole with %j', (over) => {
    const other = { ...listener, name: 'other', port: 9094, ...over }
    const { spec, report } = convert([kafka({ listeners: [listener, other] }), pool()])
    expect(spec.listeners).toEqual([listener])
    expect(report).toContain('left out: spec.kafka.listeners[1]: ')
  })

  it('keep OAuth in the forms of v1beta2 and v1', () => {
    const oauth = {
      type: 'oauth',
      validIssuerUri: 'us',
      jwksEndpointUri: 'https://issuer/keys',
      checkAudience: true,
      clientId: 'kafka',
      maxSecondsWithoutReauthentication: 60,
    }
    const listenerConfig = {
      'sasl.enabled.mechanisms': 'OAUTHBEARER',
      'connections.max.reauth.ms': 60_000,
      'oauthbearer.sasl.server.callback.handler.class':
        'io.strimzi.kafka.oauth.server.JaasServerOauthValidatorCallbackHandler',
      'oauthbearer.sasl.jaas.config': `Module required oauth.valid.issuer.uri="us"
        oauth.jwks.endpoint.uri="https://issuer/keys" oauth.check.audience="true"
        oauth.client.id="kafka" oauth.custom.claim.check="canary";`,
    }
    for (const authentication of [
      { ...oauth, customClaimCheck: 'canary' },
      { type: 'custom', sasl: true, listenerConfig },
    ]) {
      const { spec, report } = convert([listening({ authentication }), pool()])
      expect(spec.listeners[0]?.authentication).toEqual(oauth)
      expect(report).toMatch(/less safe: .*custom.?claim.?check/i)
      expect(report).not.toMatch(/canary|error/)
    }
  })
})

describe('a Kafka', () => {
  const balanced = (configuration: object) => listening({ type: 'loadbalancer', configuration })
  const keysAt = (jwksEndpointUri: string) => [
    listening({ authentication: { type: 'oauth', validIssuerUri: 'id', jwksEndpointUri } }),
    pool(),
  ]
  const open = { 'allow.everyone.if.no.acl.found': true }

  it('keeps the peers of a listener and the class of its load balancers', () => {
    const networkPolicyPeers = [{ podSelector: { matchLabels: { app: 'shop' } } }]
    const configuration = { class: 'private' }
    const given = listening({ type: 'loadbalancer', networkPolicyPeers, configuration })
    const { spec, report } = convert([given, pool()])
    expect(spec.listeners).toMatchObject([{ networkPolicyPeers, class: 'private' }])
    expect(report).not.toMatch(/less safe|error/)
  })

  it.each([
    ['rack', kafka({ rack: { topologyKey: 'zone' } })],
    ['quotas', kafka({ quotas: { type: 'kafka' } })],
    ['ssl.enabled.protocols', kafka({ config: { 'ssl.enabled.protocols': 'TLSv1.3' } })],
    ['policy.class.name', kafka({ config: { 'create.topic.policy.class.name': 'Own' } })],
    ['no.acl.found', kafka({ authorization: { type: 'simple' }, config: open })],
    ['authorization.type', kafka({ authorization: { type: 'opa' } })],
    ['authentification', listening({ authentification: { type: 'tls' } })],
    ['loadBalancerIP', balanced({ bootstrap: { loadBalancerIP: '10.0.0.1' } })],
    ['brokers', balanced({ brokers: [{ broker: 0, annotations: { private: 'true' } }] })],
    ['externalBootstrapService', kafka({ template: { externalBootstrapService: {} } })],
    ['entityOperator', kafka({}, { entityOperator: { topicOperator: { watchedNamespace: 'a' } } })],
  ])('is less safe by %s', (field, given) => {
    expect(convert([given, pool()]).report).toMatch(new RegExp(`less safe: \\S*${field}:`))
  })

  it.each([
    ['no KafkaNodePool', [kafka()]],
    ['has a placeholder', keysAt(`https://$\{SSO_HOST}/certs`)],
    ['must be a URL such as', keysAt('https://id/a,b')],
    ['part of Kafka shop', [pool()]],
    ['port must be a whole number from 1024', [listening({ port: 80 }), pool()]],
    ['tls must be true or false', [listening({ tls: 'true' }), pool()]],
    ['has an item twice', [kafka({ listeners: [listener, listener] }), pool()]],
    ['replicas must be', [kafka(), pool({ replicas: 1e12 })]],
    ['limits.memory', [kafka(), pool({ resources: { limits: { memory: '1Mi' } } })]],
    ['num.partitions', [kafka({ config: { 'num.partitions': 'many' } }), pool()]],
    ['session', [kafka({ config: { 'group.consumer.session.timeout.ms': 4000 } }), pool()]],
  ])('is refused: %s', (message, objects) => {
    expect(convert(objects).report).toMatch(new RegExp(`error: .*${message}`))
  })

  it('keeps authorization on, whatever its type', () => {
    const of = (authorization: object) => convert([kafka({ authorization }), pool()]).spec
    expect(of({ type: 'keycloak' }).authorization).toEqual({})
    expect(of({ type: 'simple', superUsers: ['a'] }).authorization?.superUsers).toEqual(['User:a'])
  })

  it('keeps its maintenance windows', () => {
    const { spec } = convert([kafka({}, { maintenanceTimeWindows: ['* * 0-1 ? * 1 *'] }), pool()])
    const isOpenAt = (time: string) =>
      spec.certificates?.windows?.some((one) => isOpen(one, Date.parse(`2026-03-${time}Z`)))
    const times = ['01T00:00:00', '01T01:59:59', '01T02:00:01', '02T01:00:00']
    expect(times.map(isOpenAt)).toEqual([true, true, false, false])
  })

  it('goes on trusting an authority whose key it lacks', () => {
    const stringData = { 'ca.crt': readFileSync(certificatePath('ca'), 'utf8') }
    const metadata = { name: 'shop-clients-ca-cert' }
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata, stringData }
    const { secrets, report } = convert([kafka(), pool(), secret])
    expect(secrets).toMatchObject([{ metadata, data: { 'ca.crt': btoa(stringData['ca.crt']) } }])
    expect(report).toContain('stays trusted')
  })
})

describe('users and topics', () => {
  it("follow the Kafka's watched namespace, prefix and validity", () => {
    const entityOperator = { userOperator: { watchedNamespace: 'apps', secretPrefix: 'kafka-' } }
    const acls = [{ resource: { type: 'cluster' }, operations: ['All'], type: 'deny', host: '::1' }]
    const user = { authentication: { type: 'tls' }, authorization: { type: 'simple', acls } }
    const { spec, specs } = convert([
      kafka({}, { entityOperator, clientsCa: { validityDays: 90 } }),
      pool(),
      resource('KafkaUser', 'bob', user, 'apps'),
    ])
    expect(spec.topicNamespaces).toEqual(['apps'])
    expect(specs[1]).toEqual({
      clusterRef: { name: 'shop', namespace: 'ns' },
      authentication: { type: 'tls', validityDays: 90 },
      secretName: 'kafka-bob',
      acls,
    })
  })

  it('keep given passwords and the names of external certificates, but no internal topic', () => {
    const secretKeyRef = { name: 'mine', key: 'word' }
    const authentication = { type: 'scram-sha-512', password: { valueFrom: { secretKeyRef } } }
    const { specs, report } = convert([
      resource('KafkaTopic', 'offsets', { topicName: '__consumer_offsets' }),
      resource('KafkaUser', 'ann', { authentication }),
      resource('KafkaUser', 'bob', { authentication: { type: 'tls-external' } }),
    ])
    expect(specs).toMatchObject([
      { authentication: { password: { valueFrom: secretKeyRef } } },
      { authentication: { type: 'tls' }, secretName: 'bob-issued' },
    ])
    expect(report).toMatch(/^left out: .*internal topic.*\nless safe: .*becomes tls.*$/)
  })
})
