// `samsa partition reassign`: moves partitions to given brokers, changes their replication factor,
// carries out a plan from a file, and shows or cancels reassignments in progress.

import { readFileSync } from 'node:fs'
import { fileText } from '@samsa/base/text'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { counted } from '@samsa/kafka-client/counted'
import { removeThrottles } from '@samsa/kafka-client/nodes/throttles'
import type { Plan } from '@samsa/kafka-client/plan/model'
import { makePlan, providedPlan } from '@samsa/kafka-client/plan/plan'
import { defaultReplication } from '@samsa/kafka-client/topics/default-replication'
import {
  alterReassignments,
  describePartitions,
  listReassignments,
  type PartitionName,
  type Reassignment,
} from '@samsa/kafka-client/topics/partitions'
import { nodeCount } from '@samsa/proto/node-brokers'
import { isChosen, type PartitionChoice, parsePartitions } from '../command/arguments.ts'
import { type ClientInvocation, defineClientCommand } from '../command/client-command.ts'
import { type Io, write } from '../command/io.ts'
import { flag, integer, integers, type OptionTable, text } from '../command/options.ts'
import { CommandError, UsageError } from '../errors.ts'
import { planJson, printPlan } from '../format/plan.ts'
import { parsePlanFile } from '../format/plan-file.ts'
import { note, printJson, printTable } from '../format/print.ts'
import {
  executeMoves,
  noteTieredMoves,
  removeThrottlesOf,
  throwRefused,
  waitForMoves,
} from './partition-moves.ts'
import { executeHint, moveOptions } from './partition-options.ts'
import { checkChoices, type Survey, survey, targetsOf } from './partition-survey.ts'

const options = {
  brokers: integers('LIST', 'Brokers for the replicas, as 1,2,5-7; all by default.'),
  replicationFactor: integer('COUNT', 'Replicas of each partition; unchanged by default.', {
    min: 1,
    max: 32_767,
  }),
  missingReplicas: flag(
    'Add replicas up to default.replication.factor, to the topics named or all.',
  ),
  plan: text('FILE', "Use the plan in this file, in Kafka's JSON format."),
  status: flag('Show reassignments in progress; when there are none, remove leftover rate limits.'),
  cancel: flag('Cancel reassignments in progress, of the topics named, of --plan, or all.'),
  ...moveOptions,
} satisfies OptionTable

export const partitionReassign = defineClientCommand({
  positionals: '[topic[:partitions]]...',
  options,
  notes: `Shows the plan; with --execute also carries it out. Balances the replicas of the named
topics over the brokers with as little copying as possible. --json prints a plan for --plan and for
Kafka's tools.

Examples:
  samsa partition reassign orders --brokers 2,3,4
  samsa partition reassign orders:0-5 --replication-factor 3 --execute
  samsa partition reassign --missing-replicas --execute      (after nodes were added)
  samsa partition reassign --plan plan.json --throttle 50MB --execute
  samsa partition reassign --status
  samsa partition reassign orders --cancel`,
  async run(invocation) {
    const { options: values, positionals, cluster, io, json } = invocation
    const choices = positionals.map(parsePartitions)
    if (values.status && values.cancel) throw new UsageError('give one of --status and --cancel')
    if (values.status) return await showStatus(cluster, io, { json, choices })
    if (values.cancel) return await cancel(cluster, io, { choices, plan: values.plan })
    const plan = await planFor(invocation, choices)
    if (json) await printJson(io, planJson(plan))
    else await printPlan(io, plan)
    await noteTieredMoves(cluster, io, plan)
    if (plan.moves.length === 0) return
    if (!values.execute && !values.yes) return json ? undefined : await note(io, executeHint)
    await executeMoves(cluster, io, plan, { ...values, json })
  },
})

async function planFor(
  { options: values, cluster }: ClientInvocation<typeof options>,
  choices: readonly PartitionChoice[],
): Promise<Plan> {
  if (values.plan !== undefined) {
    if (values.missingReplicas) throw new UsageError('give one of --plan and --missing-replicas')
    if (choices.length > 0) throw new UsageError('--plan says which partitions: name no topics')
    const requested = parsePlanFile(readPlan(values.plan))
    return providedPlan(await survey(cluster), requested)
  }
  if (choices.length === 0 && !values.missingReplicas) {
    throw new UsageError('name topics, or give --plan or --missing-replicas')
  }
  const found = await survey(cluster)
  checkChoices(found.partitions, choices)
  if (values.missingReplicas) return await missingReplicas(cluster, found, { ...values, choices })
  return makePlan({
    brokers: found.brokers,
    // Only the selected topics are balanced, whatever else the brokers store.
    partitions: found.partitions.filter((partition) => isChosen(choices, partition)),
    targets: targetsOf(found, values.brokers),
    ...(values.replicationFactor === undefined
      ? {}
      : { replicationFactor: values.replicationFactor }),
  })
}

/** Changes only partitions with too few replicas that are not being reassigned. */
async function missingReplicas(
  cluster: Cluster,
  found: Survey,
  requested: {
    readonly choices: readonly PartitionChoice[]
    readonly brokers: readonly number[] | undefined
    readonly replicationFactor: number | undefined
  },
): Promise<Plan> {
  const targets = targetsOf(found, requested.brokers)
  const copies = requested.replicationFactor ?? (await defaultReplication(cluster, targets))
  if (copies === null) {
    throw new CommandError('default.replication.factor cannot be read: give --replication-factor')
  }
  const nodes = nodeCount(found.brokers.filter(({ id }) => targets.includes(id)))
  const replicationFactor = Math.min(copies, nodes)
  const moving = new Set((await listReassignments(cluster)).map(nameOf))
  return makePlan({
    ...found,
    targets,
    isMovable: (partition) =>
      partition.replicas.length < replicationFactor &&
      !moving.has(nameOf(partition)) &&
      isChosen(requested.choices, partition),
    replicationFactor,
  })
}

function nameOf({ topic, index }: PartitionName): string {
  return `${topic}-${index}`
}

function readPlan(file: string): string {
  try {
    return fileText(readFileSync(file === '-' ? 0 : file))
  } catch (error) {
    throw new CommandError(`cannot read the plan: ${(error as Error).message}`, 2)
  }
}

async function showStatus(
  cluster: Cluster,
  io: Io,
  { json, choices }: { json: boolean; choices: readonly PartitionChoice[] },
): Promise<void> {
  const all = await listReassignments(cluster)
  const shown = all.filter((one) => isChosen(choices, one))
  if (json) {
    await printJson(io, shown)
  } else if (shown.length === 0) {
    await write(io.stdout, 'no partition is moving\n')
  } else {
    await printTable<Reassignment>(
      io,
      [
        { title: 'PARTITION', value: ({ topic, index }) => `${topic}-${index}` },
        { title: 'REPLICAS', value: ({ replicas }) => replicas.join(',') },
        { title: 'ADDING', value: ({ adding }) => adding.join(',') },
        { title: 'REMOVING', value: ({ removing }) => removing.join(',') },
      ],
      shown,
    )
  }
  if (all.length > 0) return
  const partitions = await describePartitions(cluster, null)
  await removeThrottles(cluster, [...new Set(partitions.map(({ topic }) => topic))])
}

async function cancel(
  cluster: Cluster,
  io: Io,
  { choices, plan }: { choices: readonly PartitionChoice[]; plan: string | undefined },
): Promise<void> {
  const planned = plan === undefined ? null : new Set(parsePlanFile(readPlan(plan)).map(nameOf))
  const moving = (await listReassignments(cluster)).filter(
    (one) => isChosen(choices, one) && (planned?.has(nameOf(one)) ?? true),
  )
  const refused = await alterReassignments(
    cluster,
    moving.map(({ topic, index }) => ({ topic, index, to: null })),
  )
  // Reassignments that ended meanwhile cannot be cancelled.
  const failed = refused.filter(({ error }) => error.kafkaError !== 'NO_REASSIGNMENT_IN_PROGRESS')
  await waitForMoves(cluster, io, moving)
  await removeThrottlesOf(cluster, moving)
  await write(io.stdout, `${counted(moving.length - refused.length, 'move')} taken back\n`)
  throwRefused(failed)
}
