// The operator runs what was converted from Strimzi, with the credentials that clients have.

import { readFileSync } from 'node:fs'
import { EventRecorder } from '@samsa/operator/kube/event-recorder'
import { decoded, encoded, type SecretData } from '@samsa/operator/pki/authority'
import { makeAuthority, makeLeaf } from '@samsa/operator/pki/issue'
import { isSignedBy, readCertificate } from '@samsa/operator/pki/read'
import { Patience } from '@samsa/operator/reconcile/patience'
import { reconcileTopic } from '@samsa/operator/reconcile/topic-reconciler'
import { reconcileUser } from '@samsa/operator/reconcile/user-reconciler'
import { kafkaTopic } from '@samsa/operator/resources/kafka-topic'
import { kafkaUser } from '@samsa/operator/resources/kafka-user'
import type { Resource } from '@samsa/operator/resources/resource'
import { convertStrimzi } from '@samsa/operator/strimzi/convert'
import type { Plain } from '@samsa/operator/strimzi/fields'
import { load } from 'js-yaml'
import { expect, it, onTestFinished } from 'vitest'
import { withDefaults } from '../../../support/operator/defaults.ts'
import { clusterPlace, Stage } from '../../../support/operator/stage.ts'

const path = new URL('../../../support/operator/strimzi.yaml', import.meta.url)
const exported = readFileSync(path, 'utf8').replace(/\d{19}/, '"$&"')
const validity = { fromMs: Date.now(), untilMs: Date.now() + 300 * 86_400_000 }

function secret(name: string, data: SecretData): Plain {
  const metadata = { name, namespace: 'ns', ownerReferences: [{ uid: 'of-strimzi' }] }
  return { apiVersion: 'v1', kind: 'Secret', metadata, data: encoded(data) }
}

/** Applies the objects in order, and reconciles each until it is ready. */
async function apply(stage: Stage, objects: readonly Plain[]): Promise<void> {
  const { client, server } = stage
  const wallMs = () => stage.nowMs
  const onTrouble = (error: unknown) => stage.failures.push(error)
  const options = {
    client,
    wallMs,
    adminOf: () => stage.cluster,
    events: new EventRecorder({ client, instance: 'test', wallMs, onTrouble }),
    clusterOf: () => server.store.get(clusterPlace) as never,
    usersNamed: () => [],
    topicsNamed: () => [],
    patience: new Patience(),
  }
  for (const object of objects) {
    const { apiVersion, kind, metadata, spec } = object as unknown as Resource<object, never>
    const { name } = metadata
    const place = { collection: `${apiVersion}/${kind}s`.toLowerCase(), namespace: 'ns', name }
    if (kind === 'Secret') server.store.create(place, object as never)
    else if (kind === 'KafkaCluster') {
      stage.create(spec)
      await stage.settle()
    } else {
      const isUser = kind === 'KafkaUser'
      const filled = withDefaults((isUser ? kafkaUser : kafkaTopic).spec, spec)
      server.store.create(place, { ...object, spec: filled } as never)
      const reconcile = isUser ? reconcileUser : reconcileTopic
      await reconcile(options, server.store.get(place) as never, new AbortController().signal)
      const ready = expect.objectContaining({ type: 'Ready', status: 'True' })
      expect(server.store.get(place)['status']).toMatchObject({
        conditions: expect.arrayContaining([ready]),
      })
    }
  }
}

it.each([true, false])('keeps all credentials; generated authority: %s', async (isGenerated) => {
  const [cluster, clients] = [
    await makeAuthority('a', validity),
    await makeAuthority('b', validity),
  ]
  const request = { commonName: 'bob', hosts: [], ...validity }
  const { certificate, key } = await makeLeaf({ ...clients, ...validity }, request)
  const bob = { 'user.crt': certificate, 'user.key': key, 'user.password': 'of-bob' }
  const trusted = { 'ca.crt': cluster.certificate, 'ca.password': 'of-the-store' }
  const authority = `clientsCa: { generateCertificateAuthority: ${isGenerated} }\n      $&`
  const { items } = load(exported.replace('entityOperator', authority)) as { items: Plain[] }
  const { resources, secrets, findings } = convertStrimzi(
    [
      ...items,
      secret('bob', bob),
      secret('c-cluster-ca', { 'ca.key': cluster.key }),
      secret('c-cluster-ca-cert', trusted),
      secret('c-clients-ca', { 'ca.key': clients.key }),
      secret('c-clients-ca-cert', { 'ca.crt': clients.certificate }),
    ],
    { suffix: '', zones: [], keepsSecrets: true },
  )
  expect(findings.filter(({ level }) => level === 'error' || level === 'less safe')).toEqual([])
  const stage = await Stage.open()
  onTestFinished(() => stage.close())
  await apply(stage, [...secrets, ...resources])
  const stored = stage.list('v1/secrets')
  const dataOf = (name: string) =>
    decoded(stored.find(({ metadata }) => metadata.name === name)?.['data'] as SecretData)
  expect(dataOf('alice')).toMatchObject({ username: 'alice', password: 'canary' })
  expect(dataOf('bob')).toMatchObject(bob)
  expect(dataOf('c-cluster-ca-cert')).toMatchObject(trusted)
  expect(dataOf('c-clients-ca-cert')['ca.crt']).toBe(clients.certificate)
  const [leaf, root] = [dataOf('c-nodes-0-tls')['tls.crt'], cluster.certificate].map(
    readCertificate,
  )
  expect(leaf && root && isSignedBy(leaf, root)).toBe(true)
  expect(JSON.stringify(stored)).not.toContain('strimzi')
  expect(stage.failures).toEqual([])
})
