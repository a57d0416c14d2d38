// The commands under "Kubernetes" in the help.

import type { CommandGroup } from '../command.ts'

export const kubernetes: CommandGroup = {
  title: 'Kubernetes',
  commands: [
    {
      name: 'operator',
      summary: 'Run the Kubernetes operator for clusters, topics and users.',
      isService: true,
      load: async () => (await import('../../commands/operator.ts')).operator,
    },
    {
      name: 'kube status',
      summary: 'Show the status of a KafkaCluster in Kubernetes.',
      load: async () => (await import('../../kube/status.ts')).kubeStatus,
    },
    {
      name: 'kube topics',
      summary: 'Show the KafkaTopics of a cluster.',
      load: async () => (await import('../../kube/topics.ts')).kubeTopics,
    },
    {
      name: 'kube restart',
      summary: 'Restart the pods of a cluster, one after another.',
      load: async () => (await import('../../kube/actions.ts')).kubeRestart,
    },
    {
      name: 'kube pause',
      summary: 'Pause the operator for a cluster.',
      load: async () => (await import('../../kube/actions.ts')).kubePause,
    },
    {
      name: 'kube resume',
      summary: 'Resume the operator for a cluster.',
      load: async () => (await import('../../kube/actions.ts')).kubeResume,
    },
    {
      name: 'kube hibernate',
      summary: 'Stop all pods of a cluster, and keep its volumes.',
      load: async () => (await import('../../kube/actions.ts')).kubeHibernate,
    },
    {
      name: 'kube wake',
      summary: 'Start the pods of a hibernated cluster.',
      load: async () => (await import('../../kube/actions.ts')).kubeWake,
    },
    {
      name: 'kube approve',
      summary: 'Approve a rolling restart that waits for approval.',
      load: async () => (await import('../../kube/actions.ts')).kubeApprove,
    },
    {
      name: 'kube reassign',
      summary: 'Balance replicas and leaders over the brokers.',
      load: async () => (await import('../../kube/actions.ts')).kubeReassign,
    },
    {
      name: 'kube recover',
      summary: 'Found a new quorum after controllers have lost their volumes.',
      load: async () => (await import('../../kube/actions.ts')).kubeRecover,
    },
    {
      name: 'kube report',
      summary: 'Collect information for remote support, without secrets.',
      load: async () => (await import('../../kube/report.ts')).kubeReport,
    },
    {
      name: 'kube convert',
      summary: "Turn Strimzi's and RabbitMQ's resources into Samsa's.",
      load: async () => (await import('../../kube/convert.ts')).kubeConvert,
    },
    {
      name: 'kube export',
      summary: 'Write resources for what a running cluster has.',
      load: async () => (await import('../../kube/export/export.ts')).kubeExport,
    },
  ],
}
