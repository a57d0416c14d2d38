// `samsa user remove`: deletes SCRAM credentials of users, for all mechanisms or one. Their
// settings limit what their ACLs allow, so they stay like those, unless they are asked for.

import { listAccessKeys } from '@samsa/kafka-client/access/access-keys'
import { removeUserSettings } from '@samsa/kafka-client/access/user-settings'
import { alterScram, describeScram } from '@samsa/kafka-client/access/users'
import { defineClientCommand } from '../command/client-command.ts'
import { confirm, named, yesOption } from '../command/confirm.ts'
import { warningPrinter, write } from '../command/io.ts'
import { choice, flag } from '../command/options.ts'
import { hasKnownSettings } from '../command/user-settings.ts'
import { CommandError } from '../errors.ts'
import { printJson } from '../format/print.ts'

export const userRemove = defineClientCommand({
  positionals: '<user>...',
  positionalsMin: 1,
  options: {
    mechanism: choice(['SCRAM-SHA-256', 'SCRAM-SHA-512'], 'Only that of this mechanism.'),
    settings: flag('Also their topic permissions, limits and tags.'),
    yes: yesOption,
  },
  notes: `Connections that logged in with these passwords are closed. ACLs and quotas of the users
stay: remove them with 'samsa acl remove' and 'samsa quota remove'.`,
  async run(invocation) {
    const { options, positionals, cluster, io, json } = invocation
    const what = options.settings ? 'passwords and settings' : 'passwords'
    await confirm(invocation, () => [`This deletes ${what} of ${named(positionals, 'user')}.`])
    const removed: unknown[] = []
    for (const user of positionals) {
      const present = await describeScram(cluster, user)
      const mechanisms = present.filter((one) => one === (options.mechanism ?? one))
      if (mechanisms.length < present.length && (await listAccessKeys(cluster)).has(user)) {
        throw new CommandError(
          `user ${user} has an access key, which serves both mechanisms: leave out --mechanism`,
        )
      }
      const hasSettings = await hasKnownSettings(cluster, user, io)
      const takesSettings = hasSettings && options.settings
      if (mechanisms.length === 0 && !takesSettings) {
        throw new CommandError(
          `user ${user} has no SCRAM password${options.mechanism ? ` of ${options.mechanism}` : ''}` +
            "; 'samsa user list' shows the users that have one",
        )
      }
      if (mechanisms.length > 0) await alterScram(cluster, user, { set: [], remove: mechanisms })
      if (options.settings) await removeUserSettings(cluster, user)
      removed.push({ user, mechanisms })
      const gone = [...mechanisms, ...(takesSettings ? ['settings'] : [])].join(', ')
      if (!json) await write(io.stdout, `user ${user}: ${gone} removed\n`)
      if (hasSettings && !takesSettings && mechanisms.length === present.length) {
        warningPrinter(io)(
          `the settings of ${user} stay for a later user of that name: 'samsa user describe' ` +
            "shows them, and 'samsa user remove --settings' removes them",
        )
      }
    }
    if (json) await printJson(io, removed)
  },
})
