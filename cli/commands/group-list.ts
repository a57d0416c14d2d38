// `samsa group list`: lists the groups of all brokers with their states. Fails after printing if
// some have no coordinator, and so are missing.

import { type ListedGroup, listGroups, whyGroupsMayLack } from '@samsa/kafka-client/groups'
import { preferWhole } from '@samsa/kafka-client/unread'
import { defineClientCommand } from '../command/client-command.ts'
import { CommandError } from '../errors.ts'
import type { Tone } from '../format/colour.ts'
import { printJson, printTable } from '../format/print.ts'

export const groupList = defineClientCommand({
  positionals: '',
  options: {},
  async run({ cluster, io, json }) {
    const ask = () => cluster.retrying(() => whyGroupsMayLack(cluster))
    const lack = await preferWhole(cluster, ask, (reason) => reason === null)
    const groups = await listGroups(cluster)
    if (json) await printJson(io, groups)
    else
      await printTable<ListedGroup>(
        io,
        [
          { title: 'GROUP', value: ({ groupId }) => groupId },
          { title: 'STATE', value: ({ state }) => state, tone: toneOf },
          { title: 'TYPE', value: ({ type }) => type },
          { title: 'PROTOCOL', value: ({ protocolType }) => protocolType },
          { title: 'COORDINATOR', value: ({ coordinator }) => coordinator },
        ],
        groups,
      )
    if (lack !== null) throw new CommandError(`${lack}; 'samsa cluster status' shows what is down`)
  },
})

function toneOf({ state }: ListedGroup): Tone | null {
  if (state === 'Stable') return 'good'
  return state === 'Empty' || state === 'Dead' ? 'quiet' : 'warn'
}
