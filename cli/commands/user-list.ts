// `samsa user list`: lists users with SCRAM credentials and their mechanisms.

import { listAccessKeys } from '@samsa/kafka-client/access/access-keys'
import { listScram, type ScramUser } from '@samsa/kafka-client/access/users'
import { defineClientCommand } from '../command/client-command.ts'
import { printJson, printTable } from '../format/print.ts'

export const userList = defineClientCommand({
  positionals: '',
  options: {},
  notes: `Does not list users of PLAIN, which are in the brokers' configuration, and of TLS, which
are in certificates. 0 iterations mark an imported password, which Kafka's clients cannot use.
RocketMQ's clients need a user with an access key.`,
  async run({ cluster, io, json }) {
    const users = await listScram(cluster)
    const accessKeys = await listAccessKeys(cluster)
    if (json) {
      const marked = (user: ScramUser) =>
        accessKeys.has(user.name) ? { ...user, hasAccessKey: true } : user
      return await printJson(io, users.map(marked))
    }
    const keyColumn = {
      title: 'ACCESS-KEY',
      value: ({ name }: { name: string }) => (accessKeys.has(name) ? 'yes' : 'no'),
    }
    const rows = users.flatMap(({ name, credentials }) =>
      credentials.map((credential) => ({ name, ...credential })),
    )
    await printTable<{ name: string } & ScramUser['credentials'][number]>(
      io,
      [
        { title: 'USER', value: ({ name }) => name },
        { title: 'MECHANISM', value: ({ mechanism }) => mechanism },
        { title: 'ITERATIONS', value: ({ iterations }) => String(iterations) },
        ...(accessKeys.size > 0 ? [keyColumn] : []),
      ],
      rows,
    )
  },
})
