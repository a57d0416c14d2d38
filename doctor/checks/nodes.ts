// Checks that the brokers are up, and that the controllers' quorum can lose a voter.

import { counted } from '@samsa/kafka-client/counted'
import type { Quorum } from '@samsa/kafka-client/nodes/quorum'
import { nodeCount } from '@samsa/proto/node-brokers'
import { voterSilenceMs } from '../limits.ts'
import { type Snapshot, valueOr } from '../snapshot.ts'
import { type Check, countedAs, notChecked, type Outcome, type Risk, subject } from './check.ts'

export const checkNodes: Check = ({ state, brokers, partitions, listsFenced }) => {
  const down = state.brokers.flatMap(({ id, host, port, fenced }) => {
    if (fenced) return [subject('node', id, `${host}:${port} has no session with the controller`)]
    const isUp = brokers.find((one) => one.id === id)?.features.kind === 'known'
    return isUp ? [] : [subject('node', id, `${host}:${port} does not answer`)]
  })
  const assigned = new Set(valueOr(partitions, []).flatMap(({ replicas }) => replicas))
  for (const { id } of state.brokers) assigned.delete(id)
  for (const id of assigned) {
    down.push(subject('node', id, 'has replicas, but is not in the cluster'))
  }
  const risk: Risk = {
    id: 'broker-down',
    severity: 'critical',
    summary: `${countedAs(down.length, 'broker', 'is', 'are')} down, or cannot be reached from here.`,
    subjects: down,
    fix:
      'Start the broker, or read its log if it runs. If it will not come back, move its replicas ' +
      'with samsa partition rebalance --brokers, and remove it with samsa cluster unregister.',
  }
  const gap = 'this version of Kafka does not list brokers that are down and have no replicas'
  return { risks: [risk], gaps: [listsFenced ? null : gap] }
}

export const checkQuorum: Check = (snapshot) => {
  const { quorum, state } = snapshot
  if (quorum.kind === 'unknown') {
    if (quorum.cause !== 'no-answer') return notChecked(quorum)
    return withoutLeader(snapshot, quorum.reason)
  }
  const voters = quorum.value.members.filter(({ isVoter }) => isVoter).map(({ id }) => id)
  const down = votersDown(quorum.value)
  const upCount = voters.length - down.length
  const spareCount = upCount - (Math.floor(voters.length / 2) + 1)
  if (quorum.value.leaderId < 0) return withoutLeader(snapshot, 'the quorum has no leader')
  if (spareCount < 0) return withoutLeader(snapshot, `${upCount} of ${voters.length} voters are up`)
  const all = voters.map((id) => subject('node', id))
  const stops = 'the cluster cannot elect partition leaders or change its metadata'
  const risks: Risk[] = [
    {
      id: 'voter-down',
      severity: spareCount === 0 ? 'critical' : 'warning',
      summary:
        `${countedAs(down.length, 'voter', 'is', 'are')} down, of ${voters.length}. ` +
        (spareCount === 0
          ? `If another one fails, ${stops}.`
          : `The quorum can lose ${counted(spareCount, 'more voter')}.`),
      subjects: down.map((id) => subject('node', id)),
      fix: 'Start the controller, or read its log if it runs. Do not restart another one until then.',
      command: 'samsa quorum status',
    },
    {
      id: 'no-spare-voter',
      // A single node has nothing to fail over to in any case.
      severity: nodeCount(state.brokers) === 1 && voters.length === 1 ? 'info' : 'warning',
      summary: `The quorum has ${counted(voters.length, 'voter')}. If one fails, ${stops}.`,
      subjects: voters.length < 3 ? all : [],
      fix: 'Run three or five controllers, and make each new one a voter.',
      command: 'samsa quorum add NODE',
    },
    {
      id: 'even-voters',
      severity: 'info',
      summary: `${voters.length} voters survive no more failures than ${voters.length - 1} do.`,
      subjects: voters.length > 3 && voters.length % 2 === 0 ? all : [],
      fix: 'Add or remove a voter.',
      command: 'samsa quorum remove NODE',
    },
  ]
  return { risks, gaps: [] }
}

function withoutLeader({ isSamsa, state }: Snapshot, reason: string): Outcome {
  const recover =
    ' If most of them have lost their disks, samsa quorum recover founds a new quorum.'
  const risk: Risk = {
    id: 'no-quorum',
    severity: 'critical',
    summary:
      'No active controller answers, so the quorum has probably lost its majority. Without one, ' +
      'the cluster cannot elect partition leaders, and what it reports of partitions may be stale.',
    subjects: [subject('cluster', state.clusterId, reason)],
    fix: `Start the controllers that are down: more than half of them must run.${isSamsa ? recover : ''}`,
  }
  return { risks: [risk], gaps: [] }
}

/** By the clock of the quorum's leader, which reports the time of its response as its own fetch. */
function votersDown({ members, leaderId }: Quorum): number[] {
  const voters = members.filter(({ isVoter }) => isVoter)
  const nowMs = Math.max(...voters.map(({ lastFetchMs }) => lastFetchMs))
  return voters
    .filter(({ id, lastFetchMs }) => id !== leaderId && nowMs - lastFetchMs > voterSilenceMs)
    .map(({ id }) => id)
}
