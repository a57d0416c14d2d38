// `samsa quorum add`: makes a running controller a voter. Its directory id and listeners come from
// the quorum, where it is an observer, from its own configuration, or from the options.

import {
  addVoter,
  describeQuorum,
  type Listener,
  type Quorum,
  removeVoter,
} from '@samsa/kafka-client/nodes/quorum'
import { parseNodeId } from '../command/arguments.ts'
import { type ClientInvocation, defineClientCommand } from '../command/client-command.ts'
import { type Io, write } from '../command/io.ts'
import { flag, type OptionTable, repeated, text } from '../command/options.ts'
import { CommandError, UsageError } from '../errors.ts'
import { printJson } from '../format/print.ts'
import type { ControllerIdentity } from '../serve/controller-identity.ts'

const options = {
  config: text('FILE', "The new controller's server.properties, when run on its machine."),
  directoryId: text('ID', 'The directory.id in its meta.properties.'),
  listener: repeated('NAME://HOST:PORT', 'Its endpoint for the other controllers.'),
  replace: flag('First remove the voter that the node had on its old disk.'),
} satisfies OptionTable

export const quorumAdd = defineClientCommand({
  positionals: '[node]',
  positionalsMax: 1,
  options,
  notes: `Start the new controller first, with existing ones in
controller.quorum.bootstrap.servers. It joins as an observer, which samsa quorum status shows; then
its node id is enough here. Kafka versions that do not report the listeners of observers need
--config, or --directory-id and --listener.
A controller whose disk was replaced counts as a new voter: --replace removes the old one.
With controller.quorum.auto.join.enable=true it adds itself.

Examples:
  samsa quorum add 4
  samsa quorum add 4 --replace
  samsa quorum add --config /etc/samsa/server.properties
  samsa quorum add 4 --directory-id w73gwo_jCCgjdRpPTnnYPQ --listener CONTROLLER://node-4:9093`,
  async run(invocation) {
    const { cluster, io, json, options } = invocation
    const quorum = await describeQuorum(cluster)
    const voter = await voterOf(invocation, quorum)
    const former = formerVoter(quorum, voter, options.replace)
    if (former !== undefined) await removeVoter(cluster, former)
    await addVoter(cluster, voter)
    if (json) {
      return await printJson(io, { ...voter, added: true, replaced: former?.directoryId ?? null })
    }
    await write(io.stdout, `node ${voter.id} is a voter, with directory ${voter.directoryId}\n`)
  },
})

/** The voter that the same node had on another disk; removed only with --replace. */
function formerVoter({ members }: Quorum, voter: ControllerIdentity, mayReplace: boolean) {
  const former = members.find(
    ({ id, isVoter, directoryId }) =>
      isVoter && id === voter.id && directoryId !== voter.directoryId,
  )
  if (former === undefined || mayReplace) return former
  throw new CommandError(
    `node ${voter.id} is a voter with directory ${former.directoryId}: if that disk is gone, ` +
      '--replace removes it first',
  )
}

async function voterOf(
  { options: input, positionals, io }: ClientInvocation<typeof options>,
  quorum: Quorum,
): Promise<ControllerIdentity> {
  const own = await identityIn(input.config, io.env)
  const [node] = positionals
  if (node === undefined && own === undefined) throw new UsageError('give its number or --config')
  const id = node === undefined && own !== undefined ? own.id : parseNodeId(node)
  if (own !== undefined && own.id !== id) {
    throw new UsageError(`${input.config} is of node ${own.id}, and not of ${id}`)
  }
  const known = own ?? quorum.members.find((member) => member.id === id && !member.isVoter)
  const directoryId = input.directoryId ?? known?.directoryId
  const listeners =
    input.listener.length > 0 ? input.listener.map(parseListener) : (known?.listeners ?? [])
  if (directoryId === undefined) {
    const isVoter = quorum.members.some((member) => member.isVoter && member.id === id)
    throw new CommandError(
      isVoter
        ? `node ${id} is a voter already`
        : `node ${id} does not follow the quorum: start it, or give --config or --directory-id`,
    )
  }
  if (listeners.length === 0) {
    throw new UsageError(`it is not known where node ${id} listens: give --config or --listener`)
  }
  return { id, directoryId, listeners }
}

async function identityIn(
  file: string | undefined,
  env: Io['env'],
): Promise<ControllerIdentity | undefined> {
  if (file === undefined) return undefined
  // Loaded on demand, as it imports the node's whole configuration.
  const { controllerIdentity } = await import('../serve/controller-identity.ts')
  return controllerIdentity(file, env)
}

export function parseListener(input: string): Listener {
  const match = /^([A-Za-z0-9_]+):\/\/\[?([^\]]+?)\]?:(\d+)$/.exec(input)
  const [, name = '', host = '', port = ''] = match ?? []
  if (match === null || Number(port) > 65_535) {
    throw new UsageError(`--listener '${input}' is not of the form NAME://HOST:PORT`)
  }
  return { name, host, port: Number(port) }
}
