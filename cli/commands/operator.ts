// `samsa operator`: runs the Kubernetes operator for KafkaClusters, KafkaTopics and KafkaUsers.

import { defineCommand } from '../command/command.ts'
import { choice, flag, integer, repeated, required, text, withDefault } from '../command/options.ts'
import { CommandError } from '../errors.ts'

export const operator = defineCommand({
  positionals: '',
  options: {
    image: required(text('IMAGE', 'The image that nodes run.')),
    imagePullPolicy: withDefault(
      choice(['Always', 'IfNotPresent', 'Never'], 'When nodes pull it.'),
      'IfNotPresent',
    ),
    imagePullSecret: repeated(
      'NAME',
      'A Secret that opens its registry, in the namespace of each cluster.',
    ),
    assignedUserIds: flag('Pods name no user or group id: the platform assigns them (OpenShift).'),
    clusterDomain: withDefault(
      text('NAME', 'DNS domain of Kubernetes, for the names in certificates.'),
      'cluster.local',
    ),
    namespace: repeated('NAME', 'A namespace to manage; all if omitted.'),
    leaseName: withDefault(text('NAME', 'Lease that elects the active replica.'), 'samsa-operator'),
    leaseNamespace: text('NAME', "Where it is; the operator's own namespace when absent."),
    httpHost: withDefault(
      text('HOST', 'Where /healthz, /readyz and /metrics are served.'),
      '0.0.0.0',
    ),
    httpPort: withDefault(integer('PORT', 'Their port; 0: any.', { max: 65_535 }), 8080),
    metricsTokenFile: text(
      'FILE',
      'Tokens, one a line, that open /metrics to other machines; without tokens nothing does.',
    ),
    metricsTokenSecret: text(
      'NAME',
      'Instead of the file: a Secret beside the lease. A token is put into it if it has none.',
    ),
    logLevel: withDefault(text('LEVEL', 'error, warn, info or debug.'), 'info'),
  },
  notes: `Finds the API server by KUBECONFIG, ~/.kube/config, or its pod's service account. With
several replicas one is active and another takes over when it fails. SIGINT and SIGTERM stop it
cleanly; clusters keep running without it.

Example:
  samsa operator --image samsa:dev --namespace streams`,
  async run({ options: { namespace, ...settings }, io }) {
    if (settings.metricsTokenFile !== undefined && settings.metricsTokenSecret !== undefined) {
      throw new CommandError('give --metrics-token-file or --metrics-token-secret, not both', 2)
    }
    if (!/^[a-z0-9-]+(\.[a-z0-9-]+)*$/.test(settings.clusterDomain)) {
      throw new CommandError('--cluster-domain takes a name such as cluster.local', 2)
    }
    const { serveOperator } = await import('../serve/serve-operator.ts')
    await serveOperator({ ...settings, namespaces: namespace }, io)
  },
})
