// A cluster is not Ready while a broker serves a certificate that lacks a name of its Secret's.

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { makeAuthority, makeLeaf } from '@samsa/proto/key-stores/issue'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { servedCertificates } from '../../../../operator/cluster/node-report.ts'
import { decoded, encoded } from '../../../../operator/pki/authority.ts'
import { readCertificate } from '../../../../operator/pki/read.ts'
import { giveOutNodePorts } from '../../../support/kube-api/node-ports.ts'
import { startListenerNode } from '../../../support/operator/listener-node.ts'
import { poolOf, Stage, specOf } from '../../../support/operator/stage.ts'

const podIP = '10.1.0.1'
const pod = { collection: 'v1/pods', namespace: 'ns', name: 'c-nodes-0' }
const secret = (name: string) => ({ collection: 'v1/secrets', namespace: 'ns', name })
const outside = { name: 'outside', port: 9094, type: 'nodeport', tls: true }
const specWith = (listener: object, more: object = {}) =>
  specOf({ nodePools: [poolOf(1)], listeners: [listener], ...more })
let stage: Stage

beforeEach(async () => {
  stage = await Stage.open()
  giveOutNodePorts(stage.server.store)
})

afterEach(async () => {
  expect(stage.failures).toEqual([])
  await stage.close()
})

const pemOf = (file = 'node.pem') =>
  decoded(stage.server.store.get(secret('c-nodes-0-tls'))['data'] as never)[file] ?? ''
const reportOf = (pem: string) =>
  new Map([['OUTSIDE', readCertificate(pem)?.certificate.fingerprint256 ?? '']])
/** The kubelet brings the Secret, and the broker reads it. */
const serve = (file?: string) => stage.cluster.served.set(podIP, reportOf(pemOf(file)))
const annotations = () => stage.server.store.get(pod).metadata.annotations
const moveTo = (hostIP: string) =>
  stage.server.store.mergePatch(pod, { status: { hostIP, podIP } }, 'status')

async function start(spec: object, file?: string): Promise<void> {
  stage.create(spec)
  await stage.settle()
  moveTo('10.0.0.1')
  serve(file)
  await stage.settle(1)
}

async function expectWaiting(text: string): Promise<void> {
  expect(await stage.pass()).toBeLessThanOrEqual(2_000)
  expect(stage.condition('Ready')).toMatchObject({
    status: 'False',
    reason: 'CertificateNotServed',
    message: expect.stringContaining(text),
  })
}

it("waits for a machine's address, and changes the pod until the kubelet brings it", async () => {
  await start(specWith(outside))
  const [uids, settled] = [stage.podUids(), annotations()]
  moveTo('10.0.0.2')
  await expectWaiting('c-nodes-0 does not serve the new certificate of listener outside')
  const first = annotations()
  expect(first).not.toEqual(settled)
  await expectWaiting('outside')
  expect(annotations()).toEqual(first)
  stage.nowMs += 600_000
  await expectWaiting('outside')
  expect(annotations()).not.toEqual(first)
  serve()
  await stage.settle(1)
  expect(stage.podUids()).toEqual(uids)
})

it('stays Ready through a renewal for the same names, also if the broker is silent', async () => {
  await start(specWith(outside))
  const before = pemOf()
  stage.server.store.delete(secret('c-nodes-0-tls'))
  stage.cluster.served.set(podIP, null)
  await stage.settle(1)
  expect(pemOf()).not.toBe(before)
})

it('waits five minutes for a silent broker, and not for one that names no listener', async () => {
  await start(specWith(outside))
  stage.cluster.served.set(podIP, null)
  moveTo('10.0.0.2')
  await expectWaiting('does not tell its certificates on port 8080')
  stage.nowMs += 300_000
  await stage.settle(1)
  const before = annotations()
  stage.cluster.served.set(podIP, new Map())
  moveTo('10.0.0.3')
  await stage.settle(1)
  expect(annotations()).not.toEqual(before)
})

it("waits for the names of a user's certificate, whatever they are, in current pods", async () => {
  const validity = { fromMs: stage.nowMs, untilMs: stage.nowMs + 86_400_000 }
  const root = { ...(await makeAuthority('root', validity)), ...validity }
  const dataFor = async (host: string) => {
    const made = await makeLeaf(root, { commonName: 'web', hosts: [host], ...validity })
    return encoded({ 'tls.crt': made.certificate, 'tls.key': made.key })
  }
  const { store } = stage.server
  const data = await dataFor('a.example.org')
  store.create(secret('web'), { apiVersion: 'v1', kind: 'Secret', metadata: {}, data })
  await start(specWith({ ...outside, certificate: { secretName: 'web' } }), 'listener-outside.pem')
  store.mergePatch(secret('web'), { data: await dataFor('b.example.org') })
  await expectWaiting('outside')
  serve('listener-outside.pem')
  await stage.settle(1)
  stage.change(specWith(outside, { updatePolicy: { type: 'OnApproval' } }))
  await stage.pass()
  expect(stage.condition('Ready')?.reason).toBe('Rolling')
})

it('a real broker tells the certificate that it serves', async () => {
  await start(specWith(outside))
  const { dir, httpPort } = await startListenerNode(stage, 'outside')
  const call = () =>
    servedCertificates({ host: '127.0.0.1', port: httpPort }, AbortSignal.timeout(30_000))
  expect(await call()).toEqual(reportOf(pemOf()))
  moveTo('10.0.0.2')
  await stage.pass()
  expect(await call()).not.toEqual(reportOf(pemOf()))
  writeFileSync(join(dir, 'node.pem'), pemOf())
  await expect.poll(call, { timeout: 60_000 }).toEqual(reportOf(pemOf()))
}, 120_000)
