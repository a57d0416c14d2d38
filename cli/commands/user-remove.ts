// `samsa user remove`: deletes SCRAM credentials of users, for all mechanisms or one.

import { alterScram, describeScram } from '@samsa/kafka-client/users'
import { defineClientCommand } from '../command/client-command.ts'
import { confirm, named, yesOption } from '../command/confirm.ts'
import { write } from '../command/io.ts'
import { choice } from '../command/options.ts'
import { CommandError } from '../errors.ts'
import { printJson } from '../format/print.ts'

export const userRemove = defineClientCommand({
  positionals: '<user>...',
  positionalsMin: 1,
  options: {
    mechanism: choice(['SCRAM-SHA-256', 'SCRAM-SHA-512'], 'Only that of this mechanism.'),
    yes: yesOption,
  },
  notes: `Existing connections stay logged in. ACLs and quotas of the users stay:
remove them with 'samsa acl remove' and 'samsa quota remove'.`,
  async run(invocation) {
    const { options, positionals, cluster, io, json } = invocation
    await confirm(invocation, () => [`This deletes passwords of ${named(positionals, 'user')}.`])
    const removed: unknown[] = []
    for (const user of positionals) {
      const present = await describeScram(cluster, user)
      const mechanisms = present.filter((one) => one === (options.mechanism ?? one))
      if (mechanisms.length === 0) {
        throw new CommandError(
          `user ${user} has no SCRAM password${options.mechanism ? ` of ${options.mechanism}` : ''}` +
            "; 'samsa user list' shows the users that have one",
        )
      }
      await alterScram(cluster, user, { set: [], remove: mechanisms })
      removed.push({ user, mechanisms })
      if (!json) await write(io.stdout, `user ${user}: ${mechanisms.join(', ')} removed\n`)
    }
    if (json) await printJson(io, removed)
  },
})
