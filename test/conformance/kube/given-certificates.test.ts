// A listener with an external certificate, in a Secret as cert-manager writes it: the same pods
// present it, and later its replacement, to clients.

import { connect } from 'node:tls'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { kinds } from '../../../operator/kube/objects.ts'
import { run } from '../../support/conformance/processes.ts'
import { waitFor } from '../../support/conformance/wait.ts'
import { kubeClient } from '../../support/kube/kube.ts'
import { helmInstall } from '../../support/kube/release.ts'
import { TestCluster } from '../../support/kube/test-cluster.ts'

const namespace = 'given'
let cluster: TestCluster

/** Uses an RSA key in PKCS #1 format, cert-manager's default. */
async function certificate(commonName: string): Promise<Record<string, string>> {
  const request = ['req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-days', '90']
  const where = ['-subj', `/CN=${commonName}`, '-keyout', '-', '-out', '-']
  const text = (await run('openssl', [...request, ...where])).stdout.toString()
  const [, chain = ''] = /(-----BEGIN CERTIFICATE-----[^]*)/.exec(text) ?? []
  const pkcs8 = text.slice(0, text.indexOf('-----BEGIN CERTIFICATE-----'))
  const key = await run('openssl', ['rsa', '-traditional'], { input: pkcs8 })
  return { 'tls.crt': chain, 'tls.key': key.stdout.toString(), 'ca.crt': chain }
}

/** Common name of the certificate that a broker presents on the listener. */
function shown(): Promise<string> {
  const [address] = cluster.addresses
  if (address === undefined) throw new Error('no broker has an address')
  return new Promise((resolve, reject) => {
    const { host, port } = address
    const socket = connect({ host, port, rejectUnauthorized: false }, () => {
      resolve(String(socket.getPeerCertificate().subject.CN))
      socket.destroy()
    })
    socket.once('error', reject)
  })
}

beforeAll(async () => {
  await helmInstall()
  const web = { name: 'web-tls', stringData: await certificate('first.example.org') }
  const listener = {
    name: 'outside',
    port: 9094,
    type: 'nodeport',
    tls: true,
    authentication: { type: 'none' },
  }
  const listeners = [{ ...listener, certificate: { secretName: 'web-tls' } }]
  cluster = await TestCluster.start(namespace, { listeners }, [web])
})
afterAll(() => cluster.close())

it('a listener presents the given certificate, and its replacement without a restart', async () => {
  expect(await shown()).toBe('first.example.org')
  const before = await cluster.incarnations()
  const startMs = performance.now()
  const metadata = { name: 'web-tls', namespace }
  const stringData = await certificate('second.example.org')
  await kubeClient().merge(kinds.secret, { metadata }, { stringData })
  await waitFor(async () => (await shown()) === 'second.example.org', {
    what: 'the next certificate to be shown',
    timeoutMs: 300_000,
    everyMs: 1_000,
  })
  console.log(`shown after ${((performance.now() - startMs) / 1000).toFixed(0)} s`)
  expect(await cluster.incarnations()).toEqual(before)
  await cluster.ready()
})
