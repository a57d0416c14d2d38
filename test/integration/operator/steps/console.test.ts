// spec.console: a cluster's web console, access to it, and its removal.

import { parseProperties } from '@samsa/broker/config/properties'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { poolOf, Stage, specOf } from '../../../support/operator/stage.ts'

let stage: Stage

beforeEach(async () => {
  stage = await Stage.open()
})

afterEach(async () => {
  expect(stage.failures).toEqual([])
  await stage.close()
})

const name = 'c-kafka-console'
const place = (collection: string) => ({ collection, namespace: 'ns', name })
const plain = { name: 'plain', port: 9092, type: 'internal' }
const asking = {
  name: 'secure',
  port: 9093,
  type: 'internal',
  tls: true,
  authentication: { type: 'scram-sha-512' },
}
const nodePools = [poolOf(1)]
const secured = { nodePools, listeners: [plain, asking], authorization: {} }
const closed = (console: object = {}) => specOf({ ...secured, console })

interface Deployment {
  readonly spec: {
    readonly replicas: number
    readonly selector: { readonly matchLabels: Readonly<Record<string, string>> }
    readonly template: {
      readonly metadata: {
        readonly labels: Readonly<Record<string, string>>
        readonly annotations: Readonly<Record<string, string>>
      }
      readonly spec: {
        readonly containers: readonly { image: string; args: string[]; readinessProbe?: object }[]
        readonly tolerations?: unknown
      }
    }
  }
}

const deployment = () =>
  stage.server.store.get(place('apps/v1/deployments')) as unknown as Deployment
const argsOf = () => deployment().spec.template.spec.containers[0]?.args ?? []
const digest = () => deployment().spec.template.metadata.annotations['samsa.io/restart-hash']

function settings(): Record<string, string> {
  const secret = stage.server.store.get(place('v1/secrets')) as unknown as {
    readonly data: Readonly<Record<string, string>>
  }
  const text = Buffer.from(secret.data['client.properties'] ?? '', 'base64').toString()
  return Object.fromEntries(parseProperties(text).map(({ key, value }) => [key, value]))
}

describe('the console of a cluster', () => {
  it('requires a login, through the listener with SCRAM authentication', async () => {
    stage.create(closed())
    await stage.settle()
    expect(argsOf()).toEqual([
      'console',
      '--bootstrap-server=c-kafka-bootstrap.ns.svc:9093',
      '--command-config=/etc/samsa/client.properties',
      '--listen=0.0.0.0:14092',
      '--log-in',
      '--url=http://c-kafka-console.ns.svc:14092',
    ])
    expect(stage.status().console).toEqual({ url: 'http://c-kafka-console.ns.svc:14092' })
    expect(settings()).toMatchObject({
      'security.protocol': 'SASL_SSL',
      'sasl.mechanism': 'SCRAM-SHA-512',
      'sasl.username': 'samsa:console',
      'ssl.truststore.certificates': expect.stringContaining('BEGIN CERTIFICATE'),
    })
    expect(stage.cluster.scram.get('samsa:console')?.size).toBe(1)
    const provided = stage.cluster.acls.map((one) => `${one.operation} ${one.resourceType}`)
    expect(provided.sort()).toEqual([
      'Describe cluster',
      'Describe group',
      'Describe topic',
      'DescribeConfigs topic',
    ])
  })

  it('is a Deployment whose labels match no selector of the nodes', async () => {
    stage.create(closed())
    await stage.settle()
    const { selector, template } = deployment().spec
    expect(template.metadata.labels).toEqual(selector.matchLabels)
    expect(Object.keys(template.metadata.labels)).not.toContain('samsa.io/cluster')
    expect(stage.server.store.get(place('v1/services'))['spec']).toMatchObject({
      selector: selector.matchLabels,
      ports: [{ port: 14_092 }],
    })
    expect(
      stage.server.store.get(place('networking.k8s.io/v1/networkpolicies'))['spec'],
    ).toMatchObject({
      podSelector: selector,
      ingress: [{ ports: [{ port: 14_092 }] }],
    })
  })

  it('listens only on loopback if no listener has authentication', async () => {
    stage.create(specOf({ nodePools, console: {} }))
    await stage.settle()
    expect(argsOf()).toContain('--listen=127.0.0.1:14092')
    expect(argsOf()).not.toContain('--log-in')
    expect(deployment().spec.template.spec.containers[0]?.readinessProbe).toBeUndefined()
    expect(settings()).toEqual({ 'security.protocol': 'PLAINTEXT' })
    expect(stage.cluster.scram.size).toBe(0)
    const policy = stage.server.store.get(place('networking.k8s.io/v1/networkpolicies'))
    expect(policy['spec']).toMatchObject({ ingress: [] })
    expect(stage.condition('ConsoleReady')?.message).toBe(
      'http://127.0.0.1:14092 after kubectl -n ns port-forward service/c-kafka-console 14092',
    )
  })

  it('applies the replicas, URL, listener, readOnly and template of the spec', async () => {
    const url = 'https://console.example.com'
    const template = {
      pod: { spec: { tolerations: [{ key: 'a' }] } },
      service: { spec: { type: 'NodePort' } },
    }
    stage.create(closed({ replicas: 2, readOnly: true, url, template, listener: 'plain' }))
    await stage.settle()
    expect(argsOf()).toContain('--read-only')
    expect(argsOf()).toContain('--listen=127.0.0.1:14092')
    stage.change(closed({ replicas: 2, url, template }))
    await stage.settle()
    expect(argsOf().slice(-2)).toEqual(['--log-in', `--url=${url}`])
    expect(deployment().spec).toMatchObject({
      replicas: 2,
      template: { spec: { tolerations: [{ key: 'a' }] } },
    })
    expect(stage.server.store.get(place('v1/services'))['spec']).toMatchObject({
      type: 'NodePort',
      sessionAffinity: 'ClientIP',
    })
  })

  it('keeps its password, and rolls when its configuration has changed', async () => {
    stage.create(closed())
    await stage.settle()
    const [before, password] = [digest(), settings()['sasl.password']]
    expect(password).toMatch(/^[\w+/]{43}=$/)
    await stage.pass()
    expect(digest()).toBe(before)
    expect(stage.cluster.calls.filter((call) => call.startsWith('scram'))).toHaveLength(1)
    stage.server.store.delete(place('v1/secrets'))
    await stage.settle()
    expect(settings()['sasl.password']).not.toBe(password)
    expect(digest()).not.toBe(before)
  })

  it("waits for the Secret of Kafka Connect's password, and rolls when that changes", async () => {
    const password = { name: 'connect', key: 'password' }
    stage.create(closed({ connect: { url: 'http://connect:8083', username: 'ui', password } }))
    await expect(stage.settle(12)).rejects.toThrow(/not ready/)
    expect(stage.condition('ConsoleReady')).toMatchObject({ reason: 'SecretMissing' })
    const where = { ...place('v1/secrets'), name: 'connect' }
    const digestWith = async (text: string) => {
      const data = { password: Buffer.from(`${text}\n`).toString('base64') }
      stage.server.store.create(where, { apiVersion: 'v1', kind: 'Secret', metadata: {}, data })
      await stage.settle()
      expect(settings()['connect.basic.auth.user.info']).toBe(`ui:${text}`)
      stage.server.store.delete(where)
      return digest()
    }
    expect(await digestWith('first')).not.toBe(await digestWith('second'))
  })

  it('is deleted, with its user and ACLs, when spec.console is removed', async () => {
    stage.create(closed())
    await stage.settle()
    stage.change(specOf(secured))
    await stage.settle()
    for (const collection of [
      'apps/v1/deployments',
      'v1/services',
      'v1/secrets',
      'networking.k8s.io/v1/networkpolicies',
    ]) {
      expect(stage.names(collection)).not.toContain(name)
    }
    expect(stage.cluster.scram.size).toBe(0)
    expect(stage.cluster.acls).toEqual([])
    expect(stage.status().console).toBeUndefined()
    expect(stage.condition('ConsoleReady')).toMatchObject({ reason: 'NotAskedFor' })
  })

  it('that does not start is reported in ConsoleReady, and blocks Ready', async () => {
    stage.kubelet.isBad = ({ kind }) => kind === 'Deployment'
    stage.create(closed())
    await expect(stage.settle(12)).rejects.toThrow(/not ready/)
    expect(stage.condition('ConsoleReady')).toMatchObject({
      status: 'False',
      message: `${name}: 0 of 1 pods are ready`,
    })
    expect(stage.condition('PodsReady')?.status).toBe('True')
  })

  it('does not overwrite a Deployment that the cluster does not own', async () => {
    const theirs = {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: {},
      spec: { replicas: 1 },
    }
    stage.server.store.create(place('apps/v1/deployments'), theirs)
    stage.create(closed())
    await expect(stage.settle(12)).rejects.toThrow(/not ready/)
    expect(stage.condition('ConsoleReady')).toMatchObject({ reason: 'NameTaken' })
    expect(deployment().spec).toEqual({ replicas: 1 })
  })
})
