// Faults that only the tests' own Kubernetes supports: killing and restarting nodes, stopping the
// API server, and freezing, killing or isolating pods. `npm run suite -- kube` leaves out the tests
// that need them if KUBECONFIG names another cluster.

import { run } from '../conformance/processes.ts'

const path = new URL('../../kube/kube', import.meta.url).pathname

/** A pod and the node that it runs on. */
export interface PlacedPod {
  readonly metadata: { readonly uid?: string }
  readonly spec: { readonly nodeName?: string }
}

/**
 * Kills the kubelet and every container of a node without closing their connections, like a machine
 * crash. Returns the time of the kill, on the scale of Date.now().
 */
export async function killNode(node: string): Promise<number> {
  const { stdout } = await run(path, ['node-kill', node.replace('node-', '')])
  return Number(stdout.toString().trim())
}

export async function startNode(node: string): Promise<void> {
  await run(path, ['node-start', node.replace('node-', '')])
}

/** Freezes all processes of a node, like a hung machine, until thawNode(). */
export async function freezeNode(node: string): Promise<void> {
  await run(path, ['node-freeze', node.replace('node-', '')])
}

export async function thawNode(node: string): Promise<void> {
  await run(path, ['node-thaw', node.replace('node-', '')])
}

/** Gives Samsa's image with one tag a second one. */
export async function tagImage(tag: string, further: string): Promise<void> {
  await run(path, ['tag', ...[tag, further].map((one) => `docker.io/library/samsa:${one}`)])
}

export async function apiServer(what: 'stop' | 'start'): Promise<void> {
  await run(path, [`api-${what}`])
}

/** Freezes the processes of a pod until thaw(). */
export function freeze(pod: PlacedPod): Promise<void> {
  return ofPod('freeze', pod)
}

export function thaw(pod: PlacedPod): Promise<void> {
  return ofPod('thaw', pod)
}

/** Sends SIGKILL to the processes of a pod. */
export function killPrograms(pod: PlacedPod): Promise<void> {
  return ofPod('kill', pod)
}

/** Silently drops all packets to and from the pod, or only those of one TCP port. */
export function cutOff(pod: PlacedPod, port?: number): Promise<void> {
  return ofPod('cut', pod, ...(port === undefined ? [] : [String(port)]))
}

export function heal(pod: PlacedPod): Promise<void> {
  return ofPod('heal', pod)
}

async function ofPod(what: string, { metadata, spec }: PlacedPod, ...more: string[]) {
  const node = spec.nodeName?.replace('node-', '')
  if (node === undefined || metadata.uid === undefined) throw new Error('the pod is nowhere')
  await run(path, [`pod-${what}`, node, metadata.uid, ...more])
}
