// `samsa partition rebalance`: balances replicas and leaders over brokers, machines and racks.

import { makePlan } from '@samsa/kafka-client/plan/plan'
import { pinnedTopics } from '@samsa/kafka-client/topics/configs'
import { isChosen, parsePartitions } from '../command/arguments.ts'
import { defineClientCommand } from '../command/client-command.ts'
import { flag, integers } from '../command/options.ts'
import { planJson, printPlan } from '../format/plan.ts'
import { note, printJson } from '../format/print.ts'
import { executeMoves, noteTieredMoves } from './partition-moves.ts'
import { executeHint, moveOptions } from './partition-options.ts'
import { checkChoices, survey, targetsOf } from './partition-survey.ts'

export const partitionRebalance = defineClientCommand({
  positionals: '[topic[:partitions]]...',
  options: {
    brokers: integers('LIST', 'Brokers that partitions may be on, as 1,2,5-7; all by default.'),
    leadersOnly: flag('Change only leaders; nothing is copied.'),
    ...moveOptions,
  },
  notes: `Shows the plan; with --execute also carries it out. Partitions are spread over racks
and machines (samsa.machine) first, then evenly by the number of replicas, then by the last minute's
traffic, then by bytes; leaders by number, then by their traffic, or by their bytes if there is next
to none. Makes as few moves as possible. If topics are named only those move, but all count towards
the load. Two replicas of a partition are never on brokers of one node (samsa.brokers). A topic with
samsa.balance.enable=false moves only if it is named, or its broker is emptied.

Examples:
  samsa partition rebalance
  samsa partition rebalance --throttle 50MB --execute
  samsa partition rebalance --brokers 1-4 --execute      (empties all others)`,
  async run({ options, positionals, cluster, io, json }) {
    const choices = positionals.map(parsePartitions)
    const found = await survey(cluster)
    checkChoices(found.partitions, choices)
    // Naming a topic is its owner's decision, too.
    const unnamed = choices.length === 0 ? found.partitions.map(({ topic }) => topic) : []
    const plan = makePlan({
      ...found,
      targets: targetsOf(found, options.brokers),
      isMovable: (partition) => isChosen(choices, partition),
      pinned: await pinnedTopics(cluster, unnamed),
      leadersOnly: options.leadersOnly,
    })
    if (json) await printJson(io, planJson(plan))
    else await printPlan(io, plan)
    await noteTieredMoves(cluster, io, plan)
    if (plan.moves.length === 0) return
    if (!options.execute && !options.yes) return json ? undefined : await note(io, executeHint)
    await executeMoves(cluster, io, plan, { ...options, json })
  },
})
