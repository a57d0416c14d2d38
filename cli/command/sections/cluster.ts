// The commands under "Running a cluster" in the help.

import type { CommandGroup } from '../command.ts'

export const cluster: CommandGroup = {
  title: 'Running a cluster',
  commands: [
    {
      name: 'node',
      summary: 'Run one node with its server.properties, or from the environment.',
      isService: true,
      load: async () => (await import('../../commands/node.ts')).node,
    },
    {
      name: 'console',
      summary: 'Serve a console for browsers, for any Kafka cluster.',
      isService: true,
      load: async () => (await import('../../commands/console.ts')).serveConsole,
    },
    {
      name: 'doctor',
      summary: "Name a cluster's risks with their fixes, or write a bundle for a bug report.",
      ignoresClosedStdout: true,
      load: async () => (await import('../../commands/doctor.ts')).doctor,
    },
    {
      name: 'bench',
      summary: 'Produce and consume at a fixed rate or flat out, and show rates and latencies.',
      ignoresClosedStdout: true,
      load: async () => (await import('../../commands/bench.ts')).bench,
    },
    {
      name: 'cluster load',
      summary: 'Show how busy the brokers are, and the busiest partitions.',
      load: async () => (await import('../../commands/cluster-load.ts')).clusterLoad,
    },
    {
      name: 'cluster finalize',
      summary: 'End an upgrade: turn on what the previous release lacks.',
      load: async () => (await import('../../commands/cluster-finalize.ts')).clusterFinalize,
    },
    {
      name: 'cluster features',
      summary: 'Show or change the feature levels.',
      load: async () => (await import('../../commands/cluster-features.ts')).clusterFeatures,
    },
    {
      name: 'cluster unregister',
      summary: 'Remove a broker that will not come back.',
      load: async () => (await import('../../commands/cluster-unregister.ts')).clusterUnregister,
    },
    {
      name: 'partition reassign',
      summary: 'Move partitions to other brokers, or change their number of replicas.',
      ignoresClosedStdout: true,
      load: async () => (await import('../../commands/partition-reassign.ts')).partitionReassign,
    },
    {
      name: 'partition rebalance',
      summary: 'Spread replicas and leaders evenly over the brokers.',
      ignoresClosedStdout: true,
      load: async () => (await import('../../commands/partition-rebalance.ts')).partitionRebalance,
    },
    {
      name: 'partition directories',
      summary: 'Show the log directory of each replica, or move replicas between them.',
      ignoresClosedStdout: true,
      load: async () =>
        (await import('../../commands/partition-directories.ts')).partitionDirectories,
    },
    {
      name: 'partition elect',
      summary: 'Elect preferred leaders, or any live replica where none is in sync.',
      ignoresClosedStdout: true,
      load: async () => (await import('../../commands/partition-elect.ts')).partitionElect,
    },
    {
      name: 'quorum status',
      summary: 'Show the leader, voters and observers of the controllers.',
      load: async () => (await import('../../commands/quorum-status.ts')).quorumStatus,
    },
    {
      name: 'quorum add',
      summary: 'Make a controller a voter.',
      load: async () => (await import('../../commands/quorum-add.ts')).quorumAdd,
    },
    {
      name: 'quorum remove',
      summary: 'Remove a controller from the voters.',
      load: async () => (await import('../../commands/quorum-remove.ts')).quorumRemove,
    },
    {
      name: 'quorum transfer',
      summary: 'Transfer leadership to another controller.',
      load: async () => (await import('../../commands/quorum-transfer.ts')).quorumTransfer,
    },
    {
      name: 'quorum recover',
      summary: 'Found a new quorum after controllers have lost their disks.',
      ignoresClosedStdout: true,
      load: async () => (await import('../../commands/quorum-recover.ts')).quorumRecover,
    },
    {
      name: 'bucket check',
      summary: 'Try the rights, the reach and the checksums of a bucket.',
      ignoresClosedStdout: true,
      load: async () => (await import('../../commands/bucket-check.ts')).bucketCheck,
    },
    {
      name: 'bucket clusters',
      summary: 'List the clusters of a bucket, or remove one that is gone.',
      ignoresClosedStdout: true,
      load: async () => (await import('../../commands/bucket-clusters.ts')).bucketClusters,
    },
    {
      name: 'backup status',
      summary: 'Show how far the backup is behind, and what it lacks.',
      ignoresClosedStdout: true,
      load: async () => (await import('../../commands/backup-status.ts')).backupStatus,
    },
    {
      name: 'backup now',
      summary: 'Bring the backup up to date, and wait for that.',
      ignoresClosedStdout: true,
      load: async () => (await import('../../commands/backup-now.ts')).backupNow,
    },
    {
      name: 'backup verify',
      summary: 'Read all objects of the backup, and upload again what is unreadable.',
      ignoresClosedStdout: true,
      load: async () => (await import('../../commands/backup-verify.ts')).backupVerify,
    },
    {
      name: 'backup erase',
      summary: 'Give up the removed records that the bucket keeps of a topic.',
      load: async () => (await import('../../commands/backup-erase.ts')).backupErase,
    },
  ],
}
