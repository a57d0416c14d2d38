// The commands under "Transactions and logs" in the help.

import type { CommandGroup } from '../command.ts'

export const repairs: CommandGroup = {
  title: 'Transactions and logs',
  commands: [
    {
      name: 'txn list',
      summary: 'List transactional ids and the states of their transactions.',
      load: async () => (await import('../../commands/txn-list.ts')).txnList,
    },
    {
      name: 'txn describe',
      summary: 'Show the producer, the age and the partitions of transactions.',
      load: async () => (await import('../../commands/txn-describe.ts')).txnDescribe,
    },
    {
      name: 'txn abort',
      summary: 'Abort a hanging transaction in a partition.',
      load: async () => (await import('../../commands/txn-abort.ts')).txnAbort,
    },
    {
      name: 'log strays',
      summary: 'List the logs that brokers keep but do not serve.',
      load: async () => (await import('../../commands/log-strays.ts')).logStrays,
    },
    {
      name: 'log adopt',
      summary: 'Serve the records of stray logs again, as a topic.',
      ignoresClosedStdout: true,
      load: async () => (await import('../../commands/log-adopt.ts')).logAdopt,
    },
    {
      name: 'log remove',
      summary: 'Delete stray logs with their records.',
      ignoresClosedStdout: true,
      load: async () => (await import('../../commands/log-strays.ts')).logRemove,
    },
    {
      name: 'log keys',
      summary: 'Show which keys encrypted segments need.',
      load: async () => (await import('../../commands/log-keys.ts')).logKeys,
    },
    {
      name: 'log decrypt',
      summary: 'Write the plain form of an encrypted segment, for other tools.',
      load: async () => (await import('../../commands/log-decrypt.ts')).logDecrypt,
    },
  ],
}
