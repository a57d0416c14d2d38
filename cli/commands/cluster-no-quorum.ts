// `samsa cluster status` when the controllers have no leader. The metadata is then frozen and says
// nothing about failures, so only the nodes' own answers are shown.

import type { Cluster } from '@samsa/kafka-client/cluster'
import { isRetriable } from '@samsa/kafka-client/errors'
import type { ClusterState } from '@samsa/kafka-client/nodes/cluster-state'
import { describeQuorum, type Quorum } from '@samsa/kafka-client/nodes/quorum'
import { addressText } from '@samsa/proto/address'
import { type Io, write } from '../command/io.ts'
import { CommandError } from '../errors.ts'
import { printJson, printTable } from '../format/print.ts'

/** Several times as long as an election takes. */
const electionTimeoutMs = 10_000

/** Null if no leader answers. With nodes down, that is likely, so the wait is shorter. */
export async function quorumIfAny(cluster: Cluster, areAllUp: boolean): Promise<Quorum | null> {
  const { requestTimeoutMs } = cluster
  try {
    const timeoutMs = areAllUp ? requestTimeoutMs : Math.min(requestTimeoutMs, electionTimeoutMs)
    return await describeQuorum(cluster, timeoutMs)
  } catch (error) {
    if (isRetriable(error)) return null
    throw error
  }
}

/** Prints the nodes, and returns the error that ends the command. */
export async function reportNoQuorum(
  { clusterId, brokers, features }: ClusterState,
  answering: ReadonlySet<number>,
  { io, json }: { readonly io: Io; readonly json: boolean },
): Promise<CommandError> {
  const nodes = brokers.map((broker) => ({
    id: broker.id,
    state: answering.has(broker.id) ? 'up' : 'down',
    address: addressText(broker),
  }))
  const idsOf = (state: string) => nodes.filter((one) => one.state === state).map(({ id }) => id)
  const problem =
    'the controller quorum has no majority, or the brokers cannot reach its leader: ' +
    [listed(idsOf('up'), 'answers', 'answer'), listed(idsOf('down'), 'does not', 'do not')]
      .filter((part) => part !== '')
      .join('; ')
  if (json) {
    const controller = { id: -1, epoch: -1 }
    await printJson(io, { clusterId, controller, features, nodes, problems: [problem] })
  } else {
    await write(io.stdout, `cluster ${clusterId}, controller none\n\n`)
    await printTable(
      io,
      [
        { title: 'NODE', value: ({ id }) => id },
        {
          title: 'STATE',
          value: ({ state }) => state,
          tone: ({ state }) => (state === 'up' ? 'good' : 'bad'),
        },
        { title: 'ADDRESS', value: ({ address }) => address },
      ],
      nodes,
    )
  }
  const fix = "start the missing controllers, or see 'samsa quorum recover --help' if they are lost"
  return new CommandError(`${problem}. No partition can get a new leader; ${fix}`)
}

function listed(ids: readonly number[], singular: string, plural: string): string {
  if (ids.length === 0) return ''
  return ids.length === 1 ? `node ${ids[0]} ${singular}` : `nodes ${ids.join(', ')} ${plural}`
}
