// `samsa mqtt publish`: publishes one MQTT message, over the Kafka port.

import type { Readable } from 'node:stream'
import { printable } from '@samsa/base/text'
import { publishedBytesMax, publishMessage } from '@samsa/kafka-client/mqtt'
import { isValidName } from '@samsa/proto/mqtt/names'
import { defineClientCommand } from '../command/client-command.ts'
import { write } from '../command/io.ts'
import { choice, flag, withDefault, withShortName } from '../command/options.ts'
import { UsageError } from '../errors.ts'
import { printJson } from '../format/print.ts'

export const mqttPublish = defineClientCommand({
  positionals: '<mqtt-topic> [payload]',
  positionalsMin: 1,
  positionalsMax: 2,
  options: {
    qos: withDefault(choice(['0', '1', '2'], 'The highest QoS at which subscribers get it.'), '1'),
    retain: withShortName('r', flag('Keep it for later subscribers.')),
  },
  notes: `Without a payload, standard input is sent as it is, up to
${publishedBytesMax / 1024} KiB. The command ends when the message is stored; it does not retry.
It needs the same permission as an MQTT client: Write on the MQTT topic.

Example:
  samsa mqtt publish lamps/7/set on --retain`,
  async run({ options, positionals: [name = '', text], cluster, io, json }) {
    if (!isValidName(name)) {
      throw new UsageError(
        `'${printable(name)}' is not an MQTT topic to publish to, such as lamps/7/set`,
      )
    }
    const payload = text === undefined ? await readPayload(io.stdin) : Buffer.from(text)
    if (payload.length > publishedBytesMax) {
      throw new UsageError(`the payload has over ${publishedBytesMax} bytes: use an MQTT client`)
    }
    const qos = ({ 0: 0, 1: 1, 2: 2 } as const)[options.qos]
    const { retain } = options
    const topic = await publishMessage(cluster, { name, payload, qos, retain })
    if (json) await printJson(io, { name, topic, qos, retain, sizeBytes: payload.length })
    else await write(io.stdout, `published to ${name}, and stored in topic ${topic}\n`)
  },
})

/** Stops reading beyond the limit. */
async function readPayload(input: Readable): Promise<Buffer> {
  let payload = Buffer.alloc(0)
  for await (const chunk of input) {
    payload = Buffer.concat([payload, chunk])
    if (payload.length > publishedBytesMax) break
  }
  return payload
}
