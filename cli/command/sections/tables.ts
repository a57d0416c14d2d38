// The commands under "Iceberg tables" in the help.

import type { CommandGroup } from '../command.ts'

export const tables: CommandGroup = {
  title: 'Iceberg tables',
  commands: [
    {
      name: 'table list',
      summary: 'List the tables of topics, with their state and lag.',
      load: async () => (await import('../../commands/table-status.ts')).tableList,
    },
    {
      name: 'table status',
      summary: 'Show where a table is, what it holds, and how far it is behind.',
      ignoresClosedStdout: true,
      load: async () => (await import('../../commands/table-status.ts')).tableStatus,
    },
    {
      name: 'table flush',
      summary: "Add a topic's new records to its table now, and wait for that.",
      ignoresClosedStdout: true,
      load: async () => (await import('../../commands/table-change.ts')).tableFlush,
    },
    {
      name: 'table drop',
      summary: 'Delete a table with its files.',
      ignoresClosedStdout: true,
      load: async () => (await import('../../commands/table-change.ts')).tableDrop,
    },
  ],
}
