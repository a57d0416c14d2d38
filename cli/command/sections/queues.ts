// The commands under "Queues and delays" in the help.

import type { CommandGroup } from '../command.ts'

export const queues: CommandGroup = {
  title: 'Queues and delays',
  commands: [
    {
      name: 'queue create',
      summary: "Create queues for RabbitMQ's clients, and bind them.",
      ignoresClosedStdout: true,
      load: async () => (await import('../../commands/queue-create.ts')).queueCreate,
    },
    {
      name: 'queue list',
      summary: "List the queues of RabbitMQ's clients, with their counts.",
      load: async () => (await import('../../commands/queue-list.ts')).queueList,
    },
    {
      name: 'queue describe',
      summary: 'Show settings, bindings and consumers of a queue.',
      load: async () => (await import('../../commands/queue-list.ts')).queueDescribe,
    },
    {
      name: 'queue purge',
      summary: 'Delete the ready messages of a queue.',
      ignoresClosedStdout: true,
      load: async () => (await import('../../commands/queue-change.ts')).queuePurge,
    },
    {
      name: 'queue delete',
      summary: 'Delete a queue with its messages.',
      ignoresClosedStdout: true,
      load: async () => (await import('../../commands/queue-change.ts')).queueDelete,
    },
    {
      name: 'queue redrive',
      summary: 'Send the dead letters in a queue back to their queues.',
      ignoresClosedStdout: true,
      load: async () => (await import('../../commands/queue-change.ts')).queueRedrive,
    },
    {
      name: 'job list',
      summary: 'List the jobs of a job queue by state.',
      load: async () => (await import('../../commands/job.ts')).jobList,
    },
    {
      name: 'job describe',
      summary: 'Show the state, data, progress and result of a job.',
      load: async () => (await import('../../commands/job.ts')).jobDescribe,
    },
    {
      name: 'job retry',
      summary: 'Add failed jobs again.',
      ignoresClosedStdout: true,
      load: async () => (await import('../../commands/job.ts')).jobRetry,
    },
    {
      name: 'job promote',
      summary: 'Have delayed jobs run now.',
      ignoresClosedStdout: true,
      load: async () => (await import('../../commands/job.ts')).jobPromote,
    },
    {
      name: 'job remove',
      summary: 'Remove jobs that are not running.',
      ignoresClosedStdout: true,
      load: async () => (await import('../../commands/job.ts')).jobRemove,
    },
    {
      name: 'topic held',
      summary: 'Show or cancel records that wait for their delivery.',
      load: async () => (await import('../../commands/topic-held.ts')).topicHeld,
    },
    {
      name: 'message trace',
      summary: 'Tell what became of a record.',
      load: async () => (await import('../../commands/message-trace.ts')).messageTrace,
    },
    {
      name: 'group redrive',
      summary: 'Send the dead letters of a share group back to their topics.',
      ignoresClosedStdout: true,
      load: async () => (await import('../../commands/group-redrive.ts')).groupRedrive,
    },
    {
      name: 'group pause',
      summary: 'Stop the deliveries to a share group or a queue.',
      ignoresClosedStdout: true,
      load: async () => (await import('../../commands/group-pause.ts')).groupPause,
    },
    {
      name: 'group resume',
      summary: 'Let the deliveries to a paused group go on.',
      ignoresClosedStdout: true,
      load: async () => (await import('../../commands/group-pause.ts')).groupResume,
    },
    {
      name: 'group purge',
      summary: 'Discard the messages that wait for a share group.',
      load: async () => (await import('../../commands/group-purge.ts')).groupPurge,
    },
  ],
}
