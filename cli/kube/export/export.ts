// `samsa kube export`: prints resources for what a running cluster has and no resource declares
// yet. It only reads, and calls no API server, so it also runs in a broker's pod.

import { describeCluster } from '@samsa/kafka-client/nodes/cluster-state'
import { defineClientCommand } from '../../command/client-command.ts'
import { isTerminal, write } from '../../command/io.ts'
import { text } from '../../command/options.ts'
import { CommandError, UsageError } from '../../errors.ts'
import { manifestText, readManifests, reportOf } from '../manifests.ts'
import { clusterRefOf } from '../resource-parts.ts'
import { Exported } from './exported.ts'
import { exportSchemas } from './schemas.ts'
import { exportTopics, readTopics, reportOtherGroups } from './topics.ts'
import { exportTopology, readTopology } from './topology.ts'
import { exportUsers } from './users.ts'

export const kubeExport = defineClientCommand({
  positionals: '[file...]',
  positionalsMax: Number.POSITIVE_INFINITY,
  options: { cluster: text('[NAMESPACE/]NAME', 'The KafkaCluster, if the input has several.') },
  notes: `Reads the KafkaCluster and the resources that it has already from files or standard input.
Prints resources for its other topics, users, schemas, queues, exchanges and policies. Applying
them changes nothing in the cluster. What no resource can say is listed on standard error. Log in
as a super user: others do not see everything.

Example:
  kubectl get samsa -A -o yaml | samsa kube export -b shop.example.org:9094 > shop.yaml`,
  async run({ options, positionals, cluster, io, json }) {
    if (positionals.length === 0 && isTerminal(io.stdin)) {
      throw new UsageError("pipe in the cluster's resources: kubectl get samsa -A -o yaml")
    }
    const chosen = clusterRefOf(options.cluster)
    const objects = await readManifests(positionals.length === 0 ? ['-'] : positionals, io)
    const exported = new Exported(objects, chosen)
    const { clusterId } = await describeCluster(cluster)
    if (exported.clusterId !== undefined && exported.clusterId !== clusterId) {
      throw new CommandError(
        `these brokers are of the cluster ${clusterId}, and the KafkaCluster is ` +
          `${exported.clusterId}: name its brokers by --bootstrap-server`,
      )
    }
    // Topics first: that of a queue which is declared in between is then not taken for Kafka's.
    const topics = await readTopics(cluster)
    const topology = await readTopology(cluster)
    exportTopics(topics, topology.queues, exported)
    await exportUsers(cluster, exported)
    await exportSchemas(cluster, exported)
    exportTopology(topology, topics, exported)
    reportOtherGroups(topics, exported)
    await write(io.stderr, reportOf(exported.findings))
    await write(io.stdout, manifestText(exported.resources, { json }))
  },
})
