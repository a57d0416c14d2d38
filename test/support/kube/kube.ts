// Access to the real Kubernetes cluster that KUBECONFIG names: through the project's own client, or
// through kubectl where its behaviour is under test.

import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { KubeClient } from '../../../operator/kube/client.ts'
import { kubeAccess } from '../../../operator/kube/kube-config.ts'
import { NodeTransport } from '../../../operator/kube/node-transport.ts'
import type { Kind, KubeObject } from '../../../operator/kube/objects.ts'
import { kinds } from '../../../operator/kube/objects.ts'
import { type Finished, run } from '../conformance/processes.ts'
import { keptLogsDir } from '../conformance/target.ts'
import { waitFor } from '../conformance/wait.ts'

export const namespaceKind: Kind = {
  apiVersion: 'v1',
  kind: 'Namespace',
  plural: 'namespaces',
  namespaced: false,
}

let shared: KubeClient | undefined

export function kubeClient(): KubeClient {
  if (process.env['KUBECONFIG'] === undefined) {
    throw new Error('KUBECONFIG is not set: run these tests by `npm run suite -- kube`')
  }
  shared ??= new KubeClient({
    transport: new NodeTransport(kubeAccess().endpoint),
    timeoutMs: 30_000,
  })
  return shared
}

export async function kubectl(...args: readonly string[]): Promise<string> {
  const { stdout } = await run('kubectl', args)
  return stdout.toString()
}

/** Applies objects with kubectl, as a user would; the result shows whether they were refused. */
export function kubectlApply(namespace: string, objects: readonly object[]): Promise<Finished> {
  const input = objects.map((one) => JSON.stringify(one)).join('\n')
  return run('kubectl', ['-n', namespace, 'apply', '-f', '-'], { input, allowFailure: true })
}

/** Reads an object; `T` declares the fields that the caller expects. */
export async function read<T extends object>(
  kind: Kind,
  namespace: string | undefined,
  name: string,
): Promise<(T & KubeObject) | null> {
  return kubeClient().get<T & KubeObject>(kind, namespace, name)
}

/** Creates a namespace that enforces the restricted Pod Security Standard. */
export async function makeNamespace(name: string): Promise<void> {
  await kubeClient().apply(namespaceKind, {
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { name, labels: { 'pod-security.kubernetes.io/enforce': 'restricted' } },
  })
}

/** The end of the logs of a namespace's nodes, as far as their machines answer. */
async function keepLogs(namespace: string): Promise<void> {
  const kept = keptLogsDir()
  if (kept === undefined) return
  const pods = ['-n', namespace, '-l', 'samsa.io/cluster']
  const args = [
    'logs',
    ...pods,
    '--prefix',
    '--tail=5000',
    '--ignore-errors',
    '--request-timeout=5s',
  ]
  const { stdout } = await run('kubectl', args, { allowFailure: true })
  mkdirSync(kept, { recursive: true })
  writeFileSync(join(kept, `${namespace}.log`), stdout, { flag: 'a' })
}

export async function dropNamespace(name: string, timeoutMs = 90_000): Promise<void> {
  await keepLogs(name)
  await kubeClient().delete(namespaceKind, { metadata: { name } })
  const isGone = async () => (await read(namespaceKind, undefined, name)) === null
  await waitFor(isGone, { what: `namespace ${name} to be gone`, timeoutMs })
}

/** The address of any node, for reaching node ports. */
export async function nodeAddress(): Promise<string> {
  interface Node {
    readonly status: { readonly addresses: readonly { type: string; address: string }[] }
  }
  const { items } = await kubeClient().list<Node & KubeObject>(kinds.node, {})
  const addresses = items.flatMap(({ status }) => status.addresses)
  const found = addresses.find(({ type }) => type === 'InternalIP')?.address
  if (found === undefined) throw new Error('no node has an address')
  return found
}

/** Makes a volume local: otherwise all machines of the tests can mount it. */
export async function bindVolume(volume: string, machine: string): Promise<void> {
  const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'In', values: [machine] }]
  const nodeAffinity = { required: { nodeSelectorTerms: [{ matchExpressions }] } }
  await kubectl('patch', 'pv', volume, '-p', JSON.stringify({ spec: { nodeAffinity } }))
}
