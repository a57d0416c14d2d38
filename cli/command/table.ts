// All commands of `samsa`, in the groups and the order of the help. A command's module is loaded
// only when it is run, or its help or completions are requested.

import type { Command } from './command.ts'

export interface CommandEntry {
  readonly name: string
  readonly summary: string
  /** Whether it is a service, which runs until stopped and ignores errors on stdout. */
  readonly isService?: boolean
  /**
   * Whether it continues after the reader has closed stdout. For commands that print before they
   * have made all their changes or reported the failed ones.
   */
  readonly outlivesReader?: boolean
  load(): Promise<Command>
}

export interface CommandGroup {
  readonly title: string
  readonly commands: readonly CommandEntry[]
}

export const commandGroups: readonly CommandGroup[] = [
  {
    title: 'Everyday',
    commands: [
      {
        name: 'dev',
        summary: 'Run a cluster on this machine, for development.',
        isService: true,
        load: async () => (await import('../commands/dev.ts')).dev,
      },
      {
        name: 'produce',
        summary: 'Send records from standard input or files to a topic.',
        load: async () => (await import('../commands/produce.ts')).produce,
      },
      {
        name: 'consume',
        summary: 'Print the records of topics.',
        load: async () => (await import('../commands/consume.ts')).consume,
      },
      {
        name: 'topic create',
        summary: 'Create topics.',
        outlivesReader: true,
        load: async () => (await import('../commands/topic-create.ts')).topicCreate,
      },
      {
        name: 'topic list',
        summary: 'List topics with their partitions and replicas.',
        load: async () => (await import('../commands/topic-list.ts')).topicList,
      },
      {
        name: 'topic describe',
        summary: 'Show partitions, leaders, offsets and changed configs of topics.',
        load: async () => (await import('../commands/topic-describe.ts')).topicDescribe,
      },
      {
        name: 'topic alter',
        summary: 'Add partitions to topics, or change their configs.',
        outlivesReader: true,
        load: async () => (await import('../commands/topic-alter.ts')).topicAlter,
      },
      {
        name: 'topic trim',
        summary: 'Delete the oldest records of a topic.',
        load: async () => (await import('../commands/topic-trim.ts')).topicTrim,
      },
      {
        name: 'topic delete',
        summary: 'Delete topics with all their records.',
        outlivesReader: true,
        load: async () => (await import('../commands/topic-delete.ts')).topicDelete,
      },
      {
        name: 'topic restore',
        summary: 'Bring a deleted topic back from the bucket.',
        outlivesReader: true,
        load: async () => (await import('../commands/topic-restore.ts')).topicRestore,
      },
      {
        name: 'group list',
        summary: 'List consumer groups with their states and lag.',
        load: async () => (await import('../commands/group-list.ts')).groupList,
      },
      {
        name: 'group describe',
        summary: 'Show members, committed offsets and lag of groups.',
        load: async () => (await import('../commands/group-describe.ts')).groupDescribe,
      },
      {
        name: 'group reset',
        summary: 'Move the committed offsets of a group that has no members.',
        load: async () => (await import('../commands/group-reset.ts')).groupReset,
      },
      {
        name: 'group alter',
        summary: 'Change the configs of a group.',
        load: async () => (await import('../commands/group-alter.ts')).groupAlter,
      },
      {
        name: 'group delete',
        summary: 'Delete groups that have no members, or their offsets of a topic.',
        outlivesReader: true,
        load: async () => (await import('../commands/group-delete.ts')).groupDelete,
      },
      {
        name: 'config get',
        summary: 'Show configs of a topic, a broker, a group or a metrics subscription.',
        load: async () => (await import('../commands/config-get.ts')).configGet,
      },
      {
        name: 'config set',
        summary: 'Change configs of a topic, a broker, a group or a metrics subscription.',
        load: async () => (await import('../commands/config-set.ts')).configSet,
      },
      {
        name: 'config check',
        summary: 'Tell what a node would make of each key of a server.properties.',
        outlivesReader: true,
        load: async () => (await import('../commands/config-check.ts')).configCheck,
      },
      {
        name: 'cluster status',
        summary: 'Show the nodes with their load, and problems of the cluster.',
        load: async () => (await import('../commands/cluster-status.ts')).clusterStatus,
      },
    ],
  },
  {
    title: 'Queues and delays',
    commands: [
      {
        name: 'queue list',
        summary: "List the queues of RabbitMQ's clients, with their counts.",
        load: async () => (await import('../commands/queue-list.ts')).queueList,
      },
      {
        name: 'queue describe',
        summary: 'Show settings, bindings and consumers of a queue.',
        load: async () => (await import('../commands/queue-list.ts')).queueDescribe,
      },
      {
        name: 'queue purge',
        summary: 'Delete the ready messages of a queue.',
        load: async () => (await import('../commands/queue-change.ts')).queuePurge,
      },
      {
        name: 'queue delete',
        summary: 'Delete a queue with its messages.',
        load: async () => (await import('../commands/queue-change.ts')).queueDelete,
      },
      {
        name: 'queue redrive',
        summary: 'Send the dead letters in a queue back to their queues.',
        outlivesReader: true,
        load: async () => (await import('../commands/queue-change.ts')).queueRedrive,
      },
      {
        name: 'topic held',
        summary: 'Show or cancel records that wait for their delivery.',
        load: async () => (await import('../commands/topic-held.ts')).topicHeld,
      },
      {
        name: 'message trace',
        summary: 'Tell what became of a record.',
        load: async () => (await import('../commands/message-trace.ts')).messageTrace,
      },
      {
        name: 'group redrive',
        summary: 'Send the dead letters of a share group back to their topics.',
        outlivesReader: true,
        load: async () => (await import('../commands/group-redrive.ts')).groupRedrive,
      },
      {
        name: 'group purge',
        summary: 'Discard the messages that wait for a share group.',
        load: async () => (await import('../commands/group-purge.ts')).groupPurge,
      },
    ],
  },
  {
    title: 'MQTT',
    commands: [
      {
        name: 'mqtt clients',
        summary: 'List connected clients and stored sessions.',
        load: async () => (await import('../commands/mqtt-sessions.ts')).mqttClients,
      },
      {
        name: 'mqtt subscriptions',
        summary: 'List the filters that clients have subscribed to.',
        load: async () => (await import('../commands/mqtt-sessions.ts')).mqttSubscriptions,
      },
      {
        name: 'mqtt end-session',
        summary: 'Disconnect a client and discard its session.',
        load: async () => (await import('../commands/mqtt-sessions.ts')).mqttEndSession,
      },
      {
        name: 'mqtt retained',
        summary: 'List retained messages.',
        load: async () => (await import('../commands/mqtt-retained.ts')).mqttRetained,
      },
      {
        name: 'mqtt delete-retained',
        summary: 'Delete the retained messages under a filter.',
        load: async () => (await import('../commands/mqtt-retained.ts')).mqttDeleteRetained,
      },
      {
        name: 'mqtt rules',
        summary: 'Show which topics store which names.',
        load: async () => (await import('../commands/mqtt-rules.ts')).mqttRules,
      },
      {
        name: 'mqtt add-rule',
        summary: 'Store the names under a filter in a topic.',
        load: async () => (await import('../commands/mqtt-rules.ts')).mqttAddRule,
      },
      {
        name: 'mqtt remove-rule',
        summary: 'Remove the rule for a filter.',
        load: async () => (await import('../commands/mqtt-rules.ts')).mqttRemoveRule,
      },
    ],
  },
  {
    title: 'Running a cluster',
    commands: [
      {
        name: 'node',
        summary: 'Run one node with its server.properties, or from the environment.',
        isService: true,
        load: async () => (await import('../commands/node.ts')).node,
      },
      {
        name: 'console',
        summary: 'Serve a console for browsers, for any Kafka cluster.',
        isService: true,
        load: async () => (await import('../commands/console.ts')).serveConsole,
      },
      {
        name: 'cluster features',
        summary: 'Show the feature levels; raise them after an upgrade.',
        load: async () => (await import('../commands/cluster-features.ts')).clusterFeatures,
      },
      {
        name: 'cluster unregister',
        summary: 'Remove a broker that will not come back.',
        load: async () => (await import('../commands/cluster-unregister.ts')).clusterUnregister,
      },
      {
        name: 'partition reassign',
        summary: 'Move partitions to other brokers, or change their number of replicas.',
        outlivesReader: true,
        load: async () => (await import('../commands/partition-reassign.ts')).partitionReassign,
      },
      {
        name: 'partition rebalance',
        summary: 'Spread replicas and leaders evenly over the brokers.',
        outlivesReader: true,
        load: async () => (await import('../commands/partition-rebalance.ts')).partitionRebalance,
      },
      {
        name: 'partition directories',
        summary: 'Show the log directory of each replica, or move replicas between them.',
        outlivesReader: true,
        load: async () =>
          (await import('../commands/partition-directories.ts')).partitionDirectories,
      },
      {
        name: 'partition elect',
        summary: 'Elect preferred leaders, or any live replica where none is in sync.',
        outlivesReader: true,
        load: async () => (await import('../commands/partition-elect.ts')).partitionElect,
      },
      {
        name: 'quorum status',
        summary: 'Show the leader, voters and observers of the controllers.',
        load: async () => (await import('../commands/quorum-status.ts')).quorumStatus,
      },
      {
        name: 'quorum add',
        summary: 'Make a controller a voter.',
        load: async () => (await import('../commands/quorum-add.ts')).quorumAdd,
      },
      {
        name: 'quorum remove',
        summary: 'Remove a controller from the voters.',
        load: async () => (await import('../commands/quorum-remove.ts')).quorumRemove,
      },
      {
        name: 'quorum transfer',
        summary: 'Transfer leadership to another controller.',
        load: async () => (await import('../commands/quorum-transfer.ts')).quorumTransfer,
      },
      {
        name: 'quorum recover',
        summary: 'Found a new quorum after controllers have lost their disks.',
        outlivesReader: true,
        load: async () => (await import('../commands/quorum-recover.ts')).quorumRecover,
      },
      {
        name: 'bucket check',
        summary: 'Try the rights, the reach and the checksums of a bucket.',
        outlivesReader: true,
        load: async () => (await import('../commands/bucket-check.ts')).bucketCheck,
      },
      {
        name: 'backup status',
        summary: 'Show how far the backup is behind, and what it lacks.',
        outlivesReader: true,
        load: async () => (await import('../commands/backup-status.ts')).backupStatus,
      },
      {
        name: 'backup now',
        summary: 'Bring the backup up to date, and wait for that.',
        outlivesReader: true,
        load: async () => (await import('../commands/backup-now.ts')).backupNow,
      },
    ],
  },
  {
    title: 'Moving in',
    commands: [
      {
        name: 'import',
        summary: "Take over the data of a stopped Kafka, or RabbitMQ's definitions.",
        outlivesReader: true,
        load: async () => (await import('../commands/import.ts')).importCommand,
      },
      {
        name: 'mirror create',
        summary: 'Follow the topics of a running cluster, at the same offsets.',
        load: async () => (await import('../commands/mirror-create.ts')).mirrorCreate,
      },
      {
        name: 'mirror status',
        summary: 'Show how far mirrors are behind, and their problems.',
        load: async () => (await import('../commands/mirror-status.ts')).mirrorStatus,
      },
      {
        name: 'mirror promote',
        summary: "Make a mirror's topics writable, once nothing is behind.",
        outlivesReader: true,
        load: async () => (await import('../commands/mirror-promote.ts')).mirrorPromote,
      },
      {
        name: 'mirror delete',
        summary: 'Stop a mirror; its topics stay.',
        load: async () => (await import('../commands/mirror-create.ts')).mirrorDelete,
      },
    ],
  },
  {
    title: 'Access and limits',
    commands: [
      {
        name: 'user list',
        summary: 'List the users that log in by SCRAM.',
        load: async () => (await import('../commands/user-list.ts')).userList,
      },
      {
        name: 'user add',
        summary: "Set a user's SCRAM password.",
        load: async () => (await import('../commands/user-add.ts')).userAdd,
      },
      {
        name: 'user remove',
        summary: 'Remove SCRAM passwords of users.',
        outlivesReader: true,
        load: async () => (await import('../commands/user-remove.ts')).userRemove,
      },
      {
        name: 'acl list',
        summary: 'List access control entries.',
        load: async () => (await import('../commands/acl-list.ts')).aclList,
      },
      {
        name: 'acl add',
        summary: 'Allow or deny operations on a resource.',
        load: async () => (await import('../commands/acl-add.ts')).aclAdd,
      },
      {
        name: 'acl remove',
        summary: 'Remove access control entries.',
        load: async () => (await import('../commands/acl-remove.ts')).aclRemove,
      },
      {
        name: 'quota list',
        summary: 'List client quotas.',
        load: async () => (await import('../commands/quota-list.ts')).quotaList,
      },
      {
        name: 'quota set',
        summary: 'Set quotas for users, client ids or addresses.',
        load: async () => (await import('../commands/quota-set.ts')).quotaSet,
      },
      {
        name: 'quota remove',
        summary: 'Remove quotas of users, client ids or addresses.',
        load: async () => (await import('../commands/quota-remove.ts')).quotaRemove,
      },
      {
        name: 'certs ca',
        summary: 'Create a certificate authority for nodes or clients.',
        load: async () => (await import('../commands/certs-ca.ts')).certsCa,
      },
      {
        name: 'certs node',
        summary: 'Make the key and certificate of a node.',
        load: async () => (await import('../commands/certs-node.ts')).certsNode,
      },
      {
        name: 'certs client',
        summary: 'Make the key and certificate of a user.',
        load: async () => (await import('../commands/certs-client.ts')).certsClient,
      },
      {
        name: 'certs server',
        summary: 'Make the key and certificate of a listener.',
        load: async () => (await import('../commands/certs-client.ts')).certsServer,
      },
      {
        name: 'certs show',
        summary: 'Show subject and expiry of certificates.',
        load: async () => (await import('../commands/certs-show.ts')).certsShow,
      },
    ],
  },
  {
    title: 'Transactions and logs',
    commands: [
      {
        name: 'txn list',
        summary: 'List transactional ids and the states of their transactions.',
        load: async () => (await import('../commands/txn-list.ts')).txnList,
      },
      {
        name: 'txn describe',
        summary: 'Show the producer, the age and the partitions of transactions.',
        load: async () => (await import('../commands/txn-describe.ts')).txnDescribe,
      },
      {
        name: 'txn abort',
        summary: 'Abort a hanging transaction in a partition.',
        load: async () => (await import('../commands/txn-abort.ts')).txnAbort,
      },
      {
        name: 'log strays',
        summary: 'List the logs that brokers keep but do not serve.',
        load: async () => (await import('../commands/log-strays.ts')).logStrays,
      },
      {
        name: 'log adopt',
        summary: 'Serve the records of stray logs again, as a topic.',
        outlivesReader: true,
        load: async () => (await import('../commands/log-adopt.ts')).logAdopt,
      },
      {
        name: 'log remove',
        summary: 'Delete stray logs with their records.',
        outlivesReader: true,
        load: async () => (await import('../commands/log-strays.ts')).logRemove,
      },
      {
        name: 'log keys',
        summary: 'Show which keys encrypted segments need.',
        load: async () => (await import('../commands/log-keys.ts')).logKeys,
      },
      {
        name: 'log decrypt',
        summary: 'Write the plain form of an encrypted segment, for other tools.',
        load: async () => (await import('../commands/log-decrypt.ts')).logDecrypt,
      },
    ],
  },
  {
    title: 'Kubernetes',
    commands: [
      {
        name: 'operator',
        summary: 'Run the Kubernetes operator for clusters, topics and users.',
        isService: true,
        load: async () => (await import('../commands/operator.ts')).operator,
      },
      {
        name: 'kube status',
        summary: 'Show the status of a KafkaCluster in Kubernetes.',
        load: async () => (await import('../kube/status.ts')).kubeStatus,
      },
      {
        name: 'kube topics',
        summary: 'Show the KafkaTopics of a cluster.',
        load: async () => (await import('../kube/topics.ts')).kubeTopics,
      },
      {
        name: 'kube restart',
        summary: 'Restart the pods of a cluster, one after another.',
        load: async () => (await import('../kube/actions.ts')).kubeRestart,
      },
      {
        name: 'kube pause',
        summary: 'Pause the operator for a cluster.',
        load: async () => (await import('../kube/actions.ts')).kubePause,
      },
      {
        name: 'kube resume',
        summary: 'Resume the operator for a cluster.',
        load: async () => (await import('../kube/actions.ts')).kubeResume,
      },
      {
        name: 'kube approve',
        summary: 'Approve a rolling restart that waits for approval.',
        load: async () => (await import('../kube/actions.ts')).kubeApprove,
      },
      {
        name: 'kube reassign',
        summary: 'Balance replicas and leaders over the brokers.',
        load: async () => (await import('../kube/actions.ts')).kubeReassign,
      },
      {
        name: 'kube recover',
        summary: 'Found a new quorum after controllers have lost their volumes.',
        load: async () => (await import('../kube/actions.ts')).kubeRecover,
      },
      {
        name: 'kube report',
        summary: 'Collect information for remote support, without secrets.',
        load: async () => (await import('../kube/report.ts')).kubeReport,
      },
      {
        name: 'kube convert',
        summary: "Turn Strimzi's resources into Samsa's.",
        load: async () => (await import('../kube/convert.ts')).kubeConvert,
      },
    ],
  },
  {
    title: 'Your shell',
    commands: [
      {
        name: 'context add',
        summary: 'Save how to reach a cluster under a name.',
        load: async () => (await import('../commands/contexts.ts')).contextAdd,
      },
      {
        name: 'context list',
        summary: 'List the saved clusters.',
        load: async () => (await import('../commands/contexts.ts')).contextList,
      },
      {
        name: 'context use',
        summary: 'Choose the cluster that commands talk to.',
        load: async () => (await import('../commands/contexts.ts')).contextUse,
      },
      {
        name: 'context remove',
        summary: 'Forget a saved cluster.',
        load: async () => (await import('../commands/contexts.ts')).contextRemove,
      },
      {
        name: 'completion',
        summary: 'Print the script that completes command lines in bash, zsh or fish.',
        load: async () => (await import('../commands/completion.ts')).completion,
      },
    ],
  },
]

export const commands: readonly CommandEntry[] = commandGroups.flatMap((group) => group.commands)
