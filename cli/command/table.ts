// All commands of `samsa`, in the groups and the order of the help. A command's module is loaded
// only when it is run, or its help or completions are requested.

import type { CommandEntry, CommandGroup } from './command.ts'
import { access } from './sections/access.ts'
import { cluster } from './sections/cluster.ts'
import { everyday } from './sections/everyday.ts'
import { kubernetes } from './sections/kubernetes.ts'
import { migration } from './sections/migration.ts'
import { mqtt } from './sections/mqtt.ts'
import { queues } from './sections/queues.ts'
import { repairs } from './sections/repairs.ts'
import { schemas } from './sections/schemas.ts'
import { shell } from './sections/shell.ts'
import { tables } from './sections/tables.ts'

export const commandGroups: readonly CommandGroup[] = [
  everyday,
  schemas,
  tables,
  queues,
  mqtt,
  cluster,
  migration,
  access,
  repairs,
  kubernetes,
  shell,
]

export const commands: readonly CommandEntry[] = commandGroups.flatMap((group) => group.commands)
