// `samsa certs node`: creates the key and certificate that identify a node to other nodes.

import { brokerIdsOf, brokersPerNodeMax } from '@samsa/proto/node-brokers'
import { checkedName, sign } from '../certs/authority-files.ts'
import { daysOption, dirOption, hostOption } from '../certs/options.ts'
import { parseNodeId } from '../command/arguments.ts'
import { defineCommand } from '../command/command.ts'
import { write } from '../command/io.ts'
import { integer, text, withDefault } from '../command/options.ts'

export const certsNode = defineCommand({
  positionals: '<node>',
  positionalsMin: 1,
  positionalsMax: 1,
  options: {
    dir: dirOption,
    ca: withDefault(text('NAME', 'The authority that signs it.'), 'nodes'),
    host: hostOption,
    days: daysOption(365),
    brokers: withDefault(
      integer('COUNT', 'The most brokers that the node runs (samsa.brokers).', {
        min: 1,
        max: brokersPerNodeMax,
      }),
      1,
    ),
  },
  notes: `Writes node-N.pem with the name samsa-node-N, for
listener.name.controller.ssl.keystore.location of node N. --host adds names that clients of the
storage API use for the node.`,
  async run({ positionals, options, io }) {
    const { dir, ca, host, days, brokers } = options
    const nodeId = parseNodeId(positionals[0])
    const commonName = `samsa-node-${nodeId}`
    const hosts = [...brokerIdsOf(nodeId, brokers).map((id) => `samsa-node-${id}`), ...host]
    const file = `node-${nodeId}`
    const path = await sign(dir, { authority: checkedName(ca), commonName, hosts, days, file })
    await write(io.stdout, `${path}\n`)
  },
})
