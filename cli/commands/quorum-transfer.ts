// `samsa quorum transfer`: makes another controller the leader, for example before maintenance.
// Kafka's protocol has no such request, so this works with Samsa only.

import { readFileSync } from 'node:fs'
import { pemText } from '@samsa/base/text'
import { ConnectionError } from '@samsa/kafka-client/errors'
import { callController, certificateCredentials } from '@samsa/kafka-client/nodes/call-controller'
import { describeQuorum } from '@samsa/kafka-client/nodes/quorum'
import { parseNodeId } from '../command/arguments.ts'
import { defineClientCommand } from '../command/client-command.ts'
import { type Io, write } from '../command/io.ts'
import { text } from '../command/options.ts'
import { CommandError, UsageError } from '../errors.ts'
import { printJson } from '../format/print.ts'

export const quorumTransfer = defineClientCommand({
  positionals: '[node]',
  positionalsMax: 1,
  options: {
    nodeConfig: text('FILE', "A node's server.properties, for its secret or its certificates."),
    nodeKey: text('FILE', 'Key and certificate of a node in PEM format, if nodes use TLS.'),
    nodeCa: text('FILE', 'The certificates that nodes trust.'),
  },
  notes: `Without a node id, any voter that has caught up is chosen. The request goes to the
controllers' listener, so run it where that can be reached. If nodes prove themselves to each other,
it needs a node's secret or certificate, besides the --command-config for the brokers:
  samsa quorum transfer 2 --node-config server.properties
  samsa quorum transfer 2 --node-key node-1.pem --node-ca nodes-ca.pem`,
  async run({ positionals, options, cluster, io, json }) {
    const credentials = await credentialsOf(options, io)
    const requested = positionals.length === 0 ? null : parseNodeId(positionals[0])
    const before = await describeQuorum(cluster)
    const isVoter = before.members.some((member) => member.isVoter && member.id === requested)
    if (requested !== null && !isVoter) throw new CommandError(`node ${requested} is not a voter`)
    if (requested !== before.leaderId) {
      await callController(before, 'transferLeadership', [requested], {
        timeoutMs: cluster.requestTimeoutMs,
        signal: cluster.signal,
        credentials,
      }).catch((error: unknown) => {
        const isUnproven = options.nodeConfig === undefined && options.nodeKey === undefined
        if (!(isUnproven && error instanceof ConnectionError)) throw error
        const fix = 'if nodes have a secret or certificates, add --node-config server.properties'
        throw new CommandError(`${error.message}; ${fix}`, 1, { cause: error })
      })
    }
    const { leaderId, epoch } = await describeQuorum(cluster)
    if (json) return await printJson(io, { from: before.leaderId, to: leaderId, epoch })
    await write(io.stdout, `controller ${leaderId} leads, in epoch ${epoch}\n`)
  },
})

async function credentialsOf({ nodeConfig, nodeKey, nodeCa }: KeyFiles, io: Io) {
  if (nodeKey === undefined && nodeCa === undefined) {
    const { nodeCredentials } = await import('../serve/node-config.ts')
    return await nodeCredentials(nodeConfig, io.env)
  }
  if (nodeKey === undefined || nodeCa === undefined || nodeConfig !== undefined) {
    throw new UsageError('--node-key and --node-ca go together, and without --node-config')
  }
  const keys = { shown: readFile(nodeKey), trusted: readFile(nodeCa) }
  return (nodeId: number | null) => certificateCredentials(keys, nodeId)
}

interface KeyFiles {
  readonly nodeConfig: string | undefined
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
