// `samsa quorum transfer`: makes another controller the leader, for example before maintenance.
// Kafka's protocol has no such request, so this works with Samsa only.

import { readFileSync } from 'node:fs'
import { callController, type NodeKeyTexts } from '@samsa/kafka-client/call-controller'
import { describeQuorum } from '@samsa/kafka-client/quorum'
import { pemText } from '@samsa/proto/text'
import { parseNodeId } from '../command/arguments.ts'
import { defineClientCommand } from '../command/client-command.ts'
import { write } from '../command/io.ts'
import { text } from '../command/options.ts'
import { CommandError, UsageError } from '../errors.ts'
import { printJson } from '../format/print.ts'

export const quorumTransfer = defineClientCommand({
  positionals: '[node]',
  positionalsMax: 1,
  options: {
    nodeKey: text('FILE', 'Key and certificate of a node in PEM format, if nodes use TLS.'),
    nodeCa: text('FILE', 'The certificates that nodes trust.'),
  },
  notes: `Without a node id, any voter that has caught up is chosen. The request goes to the
controllers' listener, so run it where that can be reached. If nodes use TLS it needs a node's
certificate, besides the --command-config for the brokers:
  samsa quorum transfer 2 --node-key node-1.pem --node-ca nodes-ca.pem`,
  async run({ positionals, options, cluster, io, json }) {
    const keys = readKeys(options)
    const requested = positionals.length === 0 ? null : parseNodeId(positionals[0])
    const before = await describeQuorum(cluster)
    const isVoter = before.members.some((member) => member.isVoter && member.id === requested)
    if (requested !== null && !isVoter) throw new CommandError(`node ${requested} is not a voter`)
    if (requested !== before.leaderId) {
      await callController(before, 'transferLeadership', [requested], {
        timeoutMs: cluster.requestTimeoutMs,
        signal: cluster.signal,
        keys,
      })
    }
    const { leaderId, epoch } = await describeQuorum(cluster)
    if (json) return await printJson(io, { from: before.leaderId, to: leaderId, epoch })
    await write(io.stdout, `controller ${leaderId} leads, in epoch ${epoch}\n`)
  },
})

function readKeys({ nodeKey, nodeCa }: KeyFiles): NodeKeyTexts | null {
  if (nodeKey === undefined && nodeCa === undefined) return null
  if (nodeKey === undefined || nodeCa === undefined) {
    throw new UsageError('--node-key and --node-ca go together')
  }
  return { shown: readFile(nodeKey), trusted: readFile(nodeCa) }
}

interface KeyFiles {
  readonly nodeKey: string | undefined
  readonly nodeCa: string | undefined
}

function readFile(path: string): Buffer {
  try {
    return Buffer.from(pemText(readFileSync(path)))
  } catch (error) {
    throw new CommandError(`cannot read ${path}: ${(error as Error).message}`, 1)
  }
}
