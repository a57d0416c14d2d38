// `samsa mqtt retained` and `delete-retained`: the retained messages under a filter.

import { printable } from '@samsa/base/text'
import { counted } from '@samsa/kafka-client/counted'
import { mqttItems, type RetainedInfo } from '@samsa/kafka-client/mqtt'
import { defineClientCommand } from '../command/client-command.ts'
import { confirm, yesOption } from '../command/confirm.ts'
import { write } from '../command/io.ts'
import { printJson, printTable } from '../format/print.ts'
import type { Column } from '../format/table.ts'

function payloadOf({ preview, sizeBytes }: RetainedInfo): string {
  if (preview === null) return '(binary)'
  return printable(preview) + (Buffer.byteLength(preview) < sizeBytes ? '...' : '')
}

const columns: readonly Column<RetainedInfo>[] = [
  { title: 'NAME', value: ({ name }) => printable(name) },
  { title: 'TOPIC', value: ({ topic }) => topic },
  { title: 'QOS', value: ({ qos }) => qos },
  { title: 'BYTES', value: ({ sizeBytes }) => sizeBytes },
  { title: 'PAYLOAD', value: payloadOf },
]

export const mqttRetained = defineClientCommand({
  positionals: '[filter]',
  positionalsMax: 1,
  options: {},
  notes: `Lists the messages that you may read, with the beginning of each payload. NAME is the MQTT
topic, and TOPIC is the Kafka topic that stores the message.

Example:
  samsa mqtt retained 'sensors/+/state'`,
  async run({ positionals: [filter = '#'], cluster, io, json }) {
    const messages = await mqttItems(cluster, 'retained', filter)
    await (json ? printJson(io, messages) : printTable(io, columns, messages))
  },
})

export const mqttDeleteRetained = defineClientCommand({
  positionals: '<filter>',
  positionalsMin: 1,
  positionalsMax: 1,
  options: { yes: yesOption },
  notes: `Publishes an empty retained message to each MQTT topic that 'samsa mqtt retained' lists
for the filter. Subscribers get these messages, too. Needs Read and Write on the MQTT topics. After
an error, some retained messages may have been deleted.`,
  async run(invocation) {
    const { positionals, cluster, io, json } = invocation
    const [filter = ''] = positionals
    await confirm(invocation, async () => {
      const { length } = await mqttItems(cluster, 'retained', filter)
      return [`This deletes ${counted(length, 'retained message')} under ${filter}.`]
    })
    const deleted = await mqttItems(cluster, 'delete-retained', filter)
    if (json) await printJson(io, { deleted })
    else await write(io.stdout, `${counted(deleted.length, 'retained message')} deleted\n`)
  },
})
