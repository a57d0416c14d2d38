// The commands under "Moving in" in the help.

import type { CommandGroup } from '../command.ts'

export const migration: CommandGroup = {
  title: 'Moving in',
  commands: [
    {
      name: 'import',
      summary: "Take over a stopped Kafka's data, another broker's definitions, or schemas.",
      ignoresClosedStdout: true,
      load: async () => (await import('../../commands/import.ts')).importCommand,
    },
    {
      name: 'mirror create',
      summary: 'Follow the topics of a running cluster, at the same offsets.',
      load: async () => (await import('../../commands/mirror-create.ts')).mirrorCreate,
    },
    {
      name: 'mirror status',
      summary: 'Show how far mirrors are behind, and their problems.',
      load: async () => (await import('../../commands/mirror-status.ts')).mirrorStatus,
    },
    {
      name: 'mirror promote',
      summary: "Make a mirror's topics writable, once nothing is behind.",
      ignoresClosedStdout: true,
      load: async () => (await import('../../commands/mirror-promote.ts')).mirrorPromote,
    },
    {
      name: 'mirror delete',
      summary: 'Stop a mirror; its topics stay.',
      load: async () => (await import('../../commands/mirror-create.ts')).mirrorDelete,
    },
  ],
}
