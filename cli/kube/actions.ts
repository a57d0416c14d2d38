// Commands that request an action from the operator by a field or annotation of a resource:
// restart, pause, hibernate, approve, reassign, recover. The operator carries it out by its own
// rules, and continues when the terminal is closed.

import { annotationKeys, labelKeys } from '@samsa/operator/desired/names'
import type { KubeClient } from '@samsa/operator/kube/client'
import { kinds } from '@samsa/operator/kube/objects'
import type { KafkaCluster } from '@samsa/operator/resources/kafka-cluster'
import { flag, integer } from '../command/options.ts'
import { CommandError } from '../errors.ts'
import { note } from '../format/print.ts'
import { defineKubeCommand } from './kube-command.ts'

export const kubeRestart = defineKubeCommand({
  options: { node: integer('ID', 'Only the pod of this node.') },
  notes: `Restarts one pod after another, and only while every partition keeps min.insync.replicas
and the controllers a majority; 'kubectl samsa status' shows what a pod is waiting for.

Examples:
  kubectl samsa restart orders
  kubectl samsa restart orders --node 2`,
  async run({ options, client, cluster, io }) {
    const annotations = { [annotationKeys.restartAt]: new Date().toISOString() }
    const { name } = cluster.metadata
    if (options.node === undefined) {
      await change(client, cluster, { metadata: { annotations } }, io.signal)
      return await note(io, `the pods of ${name} are restarted one after the other`)
    }
    const pod = await podOf(client, cluster, options.node, io.signal)
    await client.merge(kinds.pod, pod, { metadata: { annotations } }, io.signal)
    // The operator reacts to a pod's annotation directly, not through the cluster's spec.
    await note(io, `pod ${pod.metadata.name} is restarted as soon as it may be`)
  },
})

export const kubePause = defineKubeCommand({
  options: {},
  notes: "The operator changes, repairs and restarts nothing until 'kubectl samsa resume'.",
  async run({ client, cluster, io }) {
    await change(client, cluster, { spec: { paused: true } }, io.signal)
    await note(io, `${cluster.metadata.name} is paused: the operator changes nothing`)
  },
})

export const kubeResume = defineKubeCommand({
  options: {},
  async run({ client, cluster, io }) {
    await change(client, cluster, { spec: { paused: false } }, io.signal)
    await note(io, `${cluster.metadata.name} is managed by the operator again`)
  },
})

export const kubeHibernate = defineKubeCommand({
  options: {},
  notes: "Clients get no service until 'kubectl samsa wake'. Volumes, Secrets and Services stay.",
  async run({ client, cluster, io }) {
    const { name } = cluster.metadata
    if (cluster.spec.paused) throw new CommandError(`${name} is paused: resume it first`)
    await change(client, cluster, { spec: { hibernated: true } }, io.signal)
    await note(io, `the pods of ${name} are stopped; its volumes stay`)
  },
})

export const kubeWake = defineKubeCommand({
  options: {},
  async run({ client, cluster, io }) {
    // Removed, so that an earlier operator finds no field that it does not know.
    await change(client, cluster, { spec: { hibernated: null } }, io.signal)
    await note(io, `the pods of ${cluster.metadata.name} are started`)
  },
})

export const kubeApprove = defineKubeCommand({
  options: {},
  notes: `For clusters with updatePolicy.type OnApproval: approves replacing pods for the current
spec. Later changes need another approval.`,
  async run({ client, cluster, io }) {
    const { generation, name } = cluster.metadata
    if (cluster.spec.updatePolicy?.type !== 'OnApproval') {
      throw new CommandError(`${name} waits for no approval: its updatePolicy is another`)
    }
    const annotations = { [annotationKeys.approved]: String(generation) }
    await change(client, cluster, { metadata: { annotations } }, io.signal)
    await note(io, `generation ${generation} of ${name} is approved`)
  },
})

export const kubeReassign = defineKubeCommand({
  options: {},
  notes: `Balances replicas and leaders over all brokers and zones with as few moves as possible,
at most at rebalance.throttleBytesPerSecond. 'kubectl samsa status' shows the progress. For a plan
of your own use samsa partition reassign.`,
  async run({ client, cluster, io }) {
    const annotations = { [annotationKeys.rebalance]: new Date().toISOString() }
    await change(client, cluster, { metadata: { annotations } }, io.signal)
    await note(io, `the replicas of ${cluster.metadata.name} are spread evenly`)
  },
})

export const kubeRecover = defineKubeCommand({
  options: {
    force: flag('Go on without the nodes that do not answer.'),
    ignoreBucket: flag('As --force, even if the bucket knows another recovery, or is silent.'),
  },
  notes: `For when half or more of the controllers have lost their volumes for good. The first
controller restarts, and founds a new quorum from the newest metadata that any node has. If a
majority still has its volumes, nothing is changed. 'kubectl samsa status' shows the outcome.`,
  async run({ options, client, cluster, io }) {
    const heeding = options.force ? 'force' : 'true'
    const request = options.ignoreBucket ? 'ignore-bucket' : heeding
    const annotations = { [annotationKeys.recover]: request }
    await change(client, cluster, { metadata: { annotations } }, io.signal)
    await note(io, `the quorum of ${cluster.metadata.name} is founded again, if it has no majority`)
  },
})

async function change(
  client: KubeClient,
  cluster: KafkaCluster,
  patch: object,
  signal: AbortSignal,
): Promise<void> {
  await client.merge(kinds.kafkaCluster, cluster, patch, signal)
}

async function podOf(
  client: KubeClient,
  { metadata: { name, namespace } }: KafkaCluster,
  node: number,
  signal: AbortSignal,
) {
  const labelSelector = `${labelKeys.cluster}=${name},${labelKeys.nodeId}=${node}`
  const { items } = await client.list(kinds.pod, { namespace, labelSelector }, signal)
  const [pod] = items
  if (pod === undefined) throw new CommandError(`node ${node} of ${name} has no pod`)
  return pod
}
