// The commands under "Schemas" in the help.

import type { CommandGroup } from '../command.ts'

export const schemas: CommandGroup = {
  title: 'Schemas',
  commands: [
    {
      name: 'schema list',
      summary: 'List the subjects of the schema registry, or the versions of one.',
      load: async () => (await import('../../commands/schema-list.ts')).schemaList,
    },
    {
      name: 'schema get',
      summary: 'Print a schema.',
      load: async () => (await import('../../commands/schema-list.ts')).schemaGet,
    },
    {
      name: 'schema check',
      summary: 'Fail if a schema is invalid, or not compatible with its subject.',
      ignoresClosedStdout: true,
      load: async () => (await import('../../commands/schema-change.ts')).schemaCheck,
    },
    {
      name: 'schema register',
      summary: 'Add a schema to a subject.',
      load: async () => (await import('../../commands/schema-change.ts')).schemaRegister,
    },
    {
      name: 'schema config',
      summary: 'Show or set the compatibility and mode of the registry or of subjects.',
      load: async () => (await import('../../commands/schema-config.ts')).schemaConfig,
    },
    {
      name: 'schema delete',
      summary: 'Delete a subject, or one of its versions.',
      ignoresClosedStdout: true,
      load: async () => (await import('../../commands/schema-change.ts')).schemaDelete,
    },
  ],
}
