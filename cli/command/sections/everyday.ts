// The commands under "Everyday" in the help.

import type { CommandGroup } from '../command.ts'

export const everyday: CommandGroup = {
  title: 'Everyday',
  commands: [
    {
      name: 'dev',
      summary: 'Run a cluster on this machine, for development.',
      isService: true,
      load: async () => (await import('../../commands/dev.ts')).dev,
    },
    {
      name: 'produce',
      summary: 'Send records from standard input or files to a topic.',
      load: async () => (await import('../../commands/produce.ts')).produce,
    },
    {
      name: 'consume',
      summary: 'Print the records of topics.',
      load: async () => (await import('../../commands/consume.ts')).consume,
    },
    {
      name: 'topic create',
      summary: 'Create topics.',
      ignoresClosedStdout: true,
      load: async () => (await import('../../commands/topic-create.ts')).topicCreate,
    },
    {
      name: 'topic list',
      summary: 'List topics with their partitions and replicas.',
      load: async () => (await import('../../commands/topic-list.ts')).topicList,
    },
    {
      name: 'topic describe',
      summary: 'Show partitions, leaders, offsets and changed configs of topics.',
      load: async () => (await import('../../commands/topic-describe.ts')).topicDescribe,
    },
    {
      name: 'topic alter',
      summary: 'Add partitions to topics, or change their configs.',
      ignoresClosedStdout: true,
      load: async () => (await import('../../commands/topic-alter.ts')).topicAlter,
    },
    {
      name: 'topic trim',
      summary: 'Delete the oldest records of a topic.',
      load: async () => (await import('../../commands/topic-trim.ts')).topicTrim,
    },
    {
      name: 'topic delete',
      summary: 'Delete topics with all their records.',
      ignoresClosedStdout: true,
      load: async () => (await import('../../commands/topic-delete.ts')).topicDelete,
    },
    {
      name: 'topic restore',
      summary: 'Bring a deleted topic back from the bucket.',
      ignoresClosedStdout: true,
      load: async () => (await import('../../commands/topic-restore.ts')).topicRestore,
    },
    {
      name: 'group list',
      summary: 'List consumer groups with their states and lag.',
      load: async () => (await import('../../commands/group-list.ts')).groupList,
    },
    {
      name: 'group describe',
      summary: 'Show members, committed offsets and lag of groups.',
      load: async () => (await import('../../commands/group-describe.ts')).groupDescribe,
    },
    {
      name: 'group reset',
      summary: 'Move the committed offsets of a group that has no members.',
      load: async () => (await import('../../commands/group-reset.ts')).groupReset,
    },
    {
      name: 'group alter',
      summary: 'Change the configs of a group.',
      load: async () => (await import('../../commands/group-alter.ts')).groupAlter,
    },
    {
      name: 'group delete',
      summary: 'Delete groups that have no members, or their offsets of a topic.',
      ignoresClosedStdout: true,
      load: async () => (await import('../../commands/group-delete.ts')).groupDelete,
    },
    {
      name: 'config get',
      summary: 'Show configs of a topic, a broker, a group or a metrics subscription.',
      load: async () => (await import('../../commands/config-get.ts')).configGet,
    },
    {
      name: 'config set',
      summary: 'Change configs of a topic, a broker, a group or a metrics subscription.',
      load: async () => (await import('../../commands/config-set.ts')).configSet,
    },
    {
      name: 'config check',
      summary: 'Tell what a node would make of each key of a server.properties.',
      ignoresClosedStdout: true,
      load: async () => (await import('../../commands/config-check.ts')).configCheck,
    },
    {
      name: 'cluster status',
      summary: 'Show the nodes with their load, and problems of the cluster.',
      load: async () => (await import('../../commands/cluster-status.ts')).clusterStatus,
    },
  ],
}
