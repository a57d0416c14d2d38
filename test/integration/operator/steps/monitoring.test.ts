// Access to the nodes' metrics: a token in a Secret, known to the nodes and to Prometheus.

import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { Stage, specOf } from '../../../support/operator/stage.ts'

let stage: Stage

beforeEach(async () => {
  stage = await Stage.open()
})

afterEach(async () => {
  expect(stage.failures).toEqual([])
  await stage.close()
})

const place = (collection: string, name: string) => ({ collection, namespace: 'ns', name })
const tokenPlace = place('v1/secrets', 'c-metrics')

function dataOf(name: string, key: string): string {
  const { data } = stage.server.store.get(place('v1/secrets', name)) as unknown as {
    readonly data: Readonly<Record<string, string>>
  }
  return Buffer.from(data[key] ?? '', 'base64').toString()
}

describe('the metrics of nodes', () => {
  it('require a token that is generated once and named in the PodMonitor', async () => {
    stage.create(specOf({ metrics: { podMonitor: true } }))
    await stage.settle()
    const token = dataOf('c-metrics', 'token')
    expect(token).toMatch(/^[\w+/]{43}=$/)
    const file = '/etc/samsa-certificates/metrics-token'
    expect(dataOf('c-nodes-0', 'server.properties')).toContain(
      `samsa.http.bearer.token.file=${file}`,
    )
    const pod = JSON.stringify(stage.server.store.get(place('v1/pods', 'c-nodes-0')))
    expect(pod).toContain('{"key":"token","path":"metrics-token"}')
    const [monitor] = stage.list('monitoring.coreos.com/v1/podmonitors')
    expect(JSON.stringify(monitor)).toContain(
      '"authorization":{"credentials":{"name":"c-metrics","key":"token"}}',
    )
    await stage.pass()
    expect(dataOf('c-metrics', 'token')).toBe(token)
  })

  it('have a PodMonitor with the labels of its template, until they are taken out', async () => {
    const labelsOf = () => stage.list('monitoring.coreos.com/v1/podmonitors')[0]?.metadata.labels
    const template = { podMonitor: { metadata: { labels: { release: 'prometheus' } } } }
    stage.create(specOf({ metrics: { podMonitor: true }, template }))
    await stage.pass()
    expect(labelsOf()).toMatchObject({ release: 'prometheus', 'samsa.io/cluster': 'c' })
    stage.change(specOf({ metrics: { podMonitor: true } }))
    await stage.pass()
    expect(labelsOf()).not.toHaveProperty('release')
  })

  it('need no token if authentication is None', async () => {
    stage.create(specOf({ metrics: { authentication: 'None' } }))
    await stage.settle()
    expect(stage.server.store.find(tokenPlace)).toBeUndefined()
    const properties = dataOf('c-nodes-0', 'server.properties')
    expect(properties).toContain('samsa.http.without.authentication.enable=true')
    expect(properties).not.toContain('bearer')
  })

  it('use a token restored from a backup, and the cluster adopts its Secret', async () => {
    const labels = {
      'app.kubernetes.io/name': 'samsa',
      'app.kubernetes.io/instance': 'c',
      'app.kubernetes.io/managed-by': 'samsa-operator',
      'samsa.io/cluster': 'c',
    }
    const metadata = { labels }
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata, data: { token: 'bWluZQ==' } }
    stage.server.store.create(tokenPlace, secret)
    stage.create()
    await stage.settle()
    expect(dataOf('c-metrics', 'token')).toBe('mine')
    expect(stage.server.store.get(tokenPlace).metadata.ownerReferences).toHaveLength(1)
  })

  it('do not take over a Secret that the cluster does not own', async () => {
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata: {}, data: { token: 'bWluZQ==' } }
    stage.server.store.create(tokenPlace, secret)
    stage.create()
    await stage.pass()
    expect(stage.condition('MonitoringReady')).toMatchObject({ reason: 'SecretTaken' })
    expect(dataOf('c-metrics', 'token')).toBe('mine')
  })
})
