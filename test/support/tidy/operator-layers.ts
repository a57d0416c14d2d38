// Import rules for the parts of the operator: rows of the table in import-rules.ts.

import type { Layer } from './layer.ts'

/** For the configs and internal topics of a release. */
const featureTable = 'broker/features/table.ts'

export const operator: readonly Layer[] = [
  { path: 'operator' },
  {
    path: 'operator/config-texts.ts',
    values: ['kafka-client/client-error.ts', 'kafka-client/topics/config-units.ts'],
  },
  { path: 'operator/system-timers.ts', values: ['base/timers.ts'], types: ['operator/timers.ts'] },
  // The single source of the resources' types, definitions and docs.
  { path: 'operator/resources', values: ['proto/mqtt'] },
  // The only layer that talks to the Kubernetes API server.
  {
    path: 'operator/kube',
    values: ['base/http-client.ts', 'base/timers.ts'],
    types: ['operator/timers.ts'],
    packages: ['node:crypto', 'node:https', 'node:readline'],
  },
  {
    path: 'operator/kube/kube-config.ts',
    types: ['operator/kube'],
    packages: ['@kubernetes/client-node'],
  },
  {
    path: 'operator/kube/in-cluster.ts',
    types: ['operator/kube'],
    packages: ['node:fs', 'node:fs/promises', 'node:path'],
  },
  { path: 'operator/watch', types: ['operator/timers.ts'] },
  // Pure: desired state, observed state, rollout decisions and status.
  {
    path: 'operator/desired',
    values: ['operator/config-texts.ts'],
    types: ['operator/kube/objects.ts', 'operator/resources'],
    packages: ['node:crypto'],
  },
  {
    path: 'operator/desired/image.ts',
    values: ['controller/features.ts'],
    types: ['operator/resources'],
  },
  { path: 'operator/desired/windows.ts', packages: ['croner'] },
  // The broker's code defines the names that a node's certificate must contain.
  {
    path: 'operator/desired/inner-security.ts',
    values: ['operator/desired', 'broker/access/security/tls/node-names.ts'],
    types: ['operator/resources'],
  },
  {
    path: 'operator/observe',
    values: ['operator/desired/names.ts'],
    types: ['operator/kube/objects.ts', 'operator/resources', 'operator/rollout'],
  },
  // The planning code that it shares with the client is pure too.
  {
    path: 'operator/rollout',
    values: [featureTable, 'kafka-client/plan'],
    types: ['operator/cluster/admin.ts'],
  },
  { path: 'operator/status', types: ['operator/resources'] },
  // Certificates and passwords: parsing and decisions use no clock.
  {
    path: 'operator/pki',
    values: ['proto/key-stores/read.ts'],
    packages: ['node:crypto', 'node:util'],
  },
  {
    path: 'operator/pki/pkcs12.ts',
    values: ['operator/pki'],
    types: ['proto/key-stores/issue.ts'],
    packages: ['node:crypto', '@peculiar/asn1-cms', '@peculiar/asn1-pfx', '@peculiar/asn1-schema'],
  },
  // The same Kafka client as the `samsa` command uses.
  {
    path: 'operator/cluster',
    values: [
      featureTable,
      'broker/config/queues.ts',
      'operator/config-texts.ts',
      'kafka-client',
      'proto/kafka',
      'base/timers.ts',
      'controller/schemas-topic.ts',
      'controller/topic-names.ts',
    ],
    types: ['operator/rollout'],
  },
  { path: 'operator/cluster/node-report.ts', values: ['base/http-client.ts'] },
  {
    path: 'operator/steps',
    values: [
      featureTable,
      'controller/features.ts',
      'proto/mqtt/rules.ts',
      'proto/readiness.ts',
      'base/timers.ts',
      'operator/config-texts.ts',
      'operator/resources/kafka-cluster.ts',
      'operator/cluster',
      'operator/desired',
      'operator/kube',
      'operator/observe',
      'operator/pki',
      'proto/key-stores/issue.ts',
      'operator/rollout',
      'operator/status',
      'broker/config',
      'kafka-client/bucket/status.ts',
      'kafka-client/nodes/log-dirs.ts',
      'kafka-client/plan/shared-machines.ts',
    ],
    types: ['operator/resources'],
  },
  // Pure: converts Strimzi's resources, and checks the result as the operator and nodes will.
  {
    path: 'operator/strimzi',
    values: [
      featureTable,
      'operator/desired',
      'operator/observe/volumes.ts',
      'operator/pki',
      'proto/key-stores/issue.ts',
      'operator/resources',
      'operator/steps/memory-limit.ts',
      'broker/config',
      'controller/topic-names.ts',
    ],
  },
  // Wires everything together; the HTTP port and metrics use the same code as a node's.
  {
    path: 'operator/run',
    values: [
      'operator',
      'broker/protocols/metrics-port.ts',
      'broker/runtime/prometheus.ts',
      'proto/key-stores/issue.ts',
    ],
    types: ['kafka-client/security.ts'],
  },
  {
    path: 'operator/reconcile',
    values: [
      'proto/mqtt/acl-filters.ts',
      'proto/schema/subjects.ts',
      'controller/topic-names.ts',
      'operator/config-texts.ts',
      'operator/resources/listeners.ts',
      'kafka-client/access/acl-problems.ts',
      'kafka-client/mirror',
      'kafka-client/schema-registry',
      'broker/features/rabbitmq/topology/names.ts',
      'operator/cluster',
      'operator/desired',
      'operator/kube',
      'operator/observe',
      'operator/pki',
      'proto/key-stores/issue.ts',
      'operator/rollout',
      'operator/status',
      'operator/resources',
      'operator/steps',
    ],
    types: ['kafka-client/access/acls.ts', 'proto/kafka/management.ts'],
    packages: ['node:crypto'],
  },
]
