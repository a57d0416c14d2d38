// Shows the plan of a quorum's recovery, and carries it out.

import { writeFile } from 'node:fs/promises'
import { type Founding, type RecoveryPlan, withRecoveryPlan } from '@samsa/broker/recovery/recover'
import type { ClaimResult } from '@samsa/broker/recovery/referee'
import type { SurveyResult } from '@samsa/broker/recovery/survey'
import type { Verdict } from '@samsa/broker/recovery/verdict'
import { parseAddresses } from '@samsa/kafka-client/addresses'
import { counted } from '@samsa/kafka-client/counted'
import type { Io } from '../command/io.ts'
import { CommandError, UsageError } from '../errors.ts'
import { note, printTable } from '../format/print.ts'
import type { Column } from '../format/table.ts'
import { type NodeArguments, onStoppedNode, someOf } from './stopped-node.ts'

export interface RecoverArguments extends NodeArguments {
  readonly from: readonly string[]
  readonly use: string | undefined
  readonly force: boolean
  readonly ignoreBucket: boolean
  readonly members: string | undefined
  readonly execute: boolean
  readonly report: string | undefined
}

const isAddress = (source: string) => /^[^/]+:\d+$/.test(source)

export function recoverQuorum(options: RecoverArguments, io: Io): Promise<void> {
  if (options.members !== undefined && !/^\d+(,\d+)*$/.test(options.members)) {
    throw new UsageError('--members takes node ids with commas between them, as 3,4,5')
  }
  return onStoppedNode(options, io, (config, logger) => {
    if (!config.isController) throw new UsageError('this node is no controller: run it on one')
    const sources = options.from.flatMap((list) => list.split(','))
    const addresses = sources.filter(isAddress).flatMap(parseAddresses)
    const paths = sources.filter((source) => !isAddress(source))
    const survey = { config, logger, addresses, paths, chosen: options.use }
    return withRecoveryPlan(survey, (plan) => execute(plan, options, io))
  })
}

const columns: readonly Column<SurveyResult>[] = [
  { title: 'NODE', value: ({ nodeId }) => nodeId },
  { title: 'SOURCE', value: ({ source }) => source },
  { title: 'OFFSET', value: ({ header }) => (header && header.offset >= 0 ? header.offset : null) },
  { title: 'TOPICS', value: ({ header }) => header?.topicCount ?? null },
  { title: 'HAS', value: contentOf },
]

function contentOf({ header, problem }: SurveyResult): string {
  if (header === null) return `not known: ${problem}`
  if (header.offset < 0) return 'nothing'
  if (header.voters.length > 0) return "a controller's log"
  if (header.savedAtMs === 0) return "a running broker's metadata"
  return `a copy of ${new Date(header.savedAtMs).toISOString()}`
}

async function execute(plan: RecoveryPlan, options: RecoverArguments, io: Io): Promise<void> {
  const { founding } = plan
  const rows = plan.results.toSorted((a, b) => (a.nodeId ?? -1) - (b.nodeId ?? -1))
  await printTable(io, columns, rows)
  const outcome = founding === null ? [whyNot(plan.verdict)] : consequencesOf(founding)
  for (const line of outcome) await note(io, line)
  if (founding !== null) {
    const obstacle = obstacleOf(plan, options) ?? claimProblemOf(founding.claimResult, options)
    if (!options.execute) return note(io, obstacle ?? '--execute founds the quorum')
    const refusal = obstacle ?? claimProblemOf(await founding.claim(options.ignoreBucket), options)
    if (refusal !== null) throw new CommandError(`nothing was changed: ${refusal}`)
    await founding.execute()
    await note(io, 'done: start this node, and then make the others voters by samsa quorum add')
  }
  if (options.report !== undefined) await writeFile(options.report, `${outcome.join('\n')}\n`)
}

/** Throws unless the cluster needs no recovery. */
function whyNot(verdict: Verdict): string {
  if (verdict.kind === 'led') return `nothing to recover: ${verdict.source} knows a leader`
  if (verdict.kind === 'whole') {
    const nodes = verdict.nodeIds.join(', ')
    return `nothing to recover: a majority has its logs (node ${nodes}), and only has to run`
  }
  if (verdict.kind === 'mixed') {
    const clusters = [...verdict.clusters].map(([id, sources]) => `${id} at ${someOf(sources)}`)
    throw new CommandError(
      `the copies are of several clusters: ${clusters.join('; ')}. If controllers have founded a ` +
        'new one on their empty disks, stop them all and move their directories away',
    )
  }
  throw new CommandError('no copy of the metadata was found: name a broker by --from')
}

function consequencesOf({ source, header, risks }: Founding): string[] {
  const { clusterId, offset, topicCount, savedAtMs } = header
  const since = savedAtMs === 0 ? 'that offset' : new Date(savedAtMs).toISOString()
  const about = (partitions: readonly string[], what: string) =>
    partitions.length === 0
      ? []
      : [`${counted(partitions.length, 'partition')} ${what}: ${someOf(partitions)}`]
  const atRisk = [
    ...about(risks.lost, 'with NO replica left, until samsa partition elect --unclean'),
    ...about(risks.behind, 'with only replicas that may LACK acknowledged records'),
    ...about(risks.waiting, 'waiting for a broker that did not answer'),
  ]
  return [
    `cluster ${clusterId} goes on from ${source}: offset ${offset}, ${counted(topicCount, 'topic')}`,
    `any change of topics, configs, users, ACLs or in-sync replicas after ${since} is lost`,
    ...(atRisk.length > 0 ? atRisk : ['by that copy, every partition has an in-sync replica left']),
  ]
}

function claimProblemOf(claimResult: ClaimResult, { force, ignoreBucket }: RecoverArguments) {
  if (ignoreBucket || claimResult.kind === 'free') return null
  // A recovery that has heard every node does not wait for the store.
  if (claimResult.kind === 'unknown' && !force) return null
  const risk = 'if you are sure that no other quorum runs or will start, go on by --ignore-bucket'
  if (claimResult.kind === 'unknown') {
    return `the bucket cannot be asked about other recoveries (${claimResult.reason}): ${risk}`
  }
  const at = new Date(claimResult.atMs).toISOString()
  return `the bucket knows another recovery, of ${at}: join its controller, or ${risk}`
}

function obstacleOf(plan: RecoveryPlan, { force, members }: RecoverArguments) {
  if (!plan.isStopped) return 'this node is running: stop it before --execute'
  // The metadata still names controllers that were removed.
  const ids = members?.split(',').map(Number)
  const unanswered = plan.unanswered.filter(
    ({ nodeId }) => nodeId === null || (ids?.includes(nodeId) ?? true),
  )
  if (unanswered.length === 0 || force) return null
  return (
    'a node that does not answer may have newer metadata: start it, name its log directory by ' +
    `--from, or go on without it by --force (${someOf(unanswered.map(({ source }) => source))})`
  )
}
