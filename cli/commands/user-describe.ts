// `samsa user describe`: a user's passwords, and its settings for RabbitMQ's clients.

import { printable } from '@samsa/base/text'
import { listAccessKeys } from '@samsa/kafka-client/access/access-keys'
import { type UserSetting, userSettings } from '@samsa/kafka-client/access/user-settings'
import { listScram } from '@samsa/kafka-client/access/users'
import { assertNever } from '@samsa/kafka-client/assert-never'
import { defineClientCommand } from '../command/client-command.ts'
import { CommandError } from '../errors.ts'
import { printJson, printTable } from '../format/print.ts'

type Row = readonly [setting: string, value: string]

export const userDescribe = defineClientCommand({
  positionals: '<user>',
  positionalsMin: 1,
  positionalsMax: 1,
  options: {},
  notes: `Topic permissions, limits and tags come from RabbitMQ's management API or an import, and
hold for AMQP, STOMP and that API. 'samsa acl list' and 'samsa quota list' show the rest.`,
  async run({ positionals: [user = ''], cluster, io, json }) {
    const { credentials = [] } = (await listScram(cluster)).find(({ name }) => name === user) ?? {}
    const settings = await userSettings(cluster, user)
    if (credentials.length + settings.length === 0) {
      throw new CommandError(
        `user ${user} has no password and no settings; 'samsa user list' shows the users`,
      )
    }
    const hasAccessKey = (await listAccessKeys(cluster)).has(user)
    if (json) {
      return await printJson(io, {
        user,
        credentials,
        settings,
        ...(hasAccessKey && { hasAccessKey }),
      })
    }
    const passwords: string[] = credentials.map(({ mechanism, iterations }) =>
      iterations === 0 ? "imported hash: not for Kafka's clients" : mechanism,
    )
    if (hasAccessKey) passwords.push('access key')
    const rows = settings.map((one) => ({ row: rowOf(one), vhost: one.vhost }))
    await printTable<{ row: Row; vhost: string | null }>(
      io,
      [
        { title: 'SETTING', value: ({ row }) => printable(row[0]) },
        { title: 'VHOST', value: ({ vhost }) => printable(vhost ?? '-') },
        { title: 'VALUE', value: ({ row }) => printable(row[1]) },
      ],
      [{ row: ['password', passwords.join(', ') || 'none'], vhost: null }, ...rows],
    )
  },
})

function rowOf(setting: UserSetting): Row {
  switch (setting.kind) {
    case 'tags':
      return ['tags', setting.tags.join(', ') || 'none']
    case 'limit':
      return [setting.key, String(setting.value)]
    case 'ban':
      return ['permission', 'deleted: the user cannot connect']
    case 'topicPermission':
      return ['topic permission', `${setting.key}: write ${setting.write}, read ${setting.read}`]
    default:
      return assertNever(setting)
  }
}
