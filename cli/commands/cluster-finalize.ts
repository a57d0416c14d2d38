// `samsa cluster finalize`: raises Samsa's feature level to that of the nodes' release.

import { KafkaError } from '@samsa/kafka-client/errors'
import { finalizeUpgrade, upgradeLevels } from '@samsa/kafka-client/nodes/cluster-state'
import { defineClientCommand } from '../command/client-command.ts'
import { confirm, yesOption } from '../command/confirm.ts'
import { write } from '../command/io.ts'
import { CommandError } from '../errors.ts'
import { printJson } from '../format/print.ts'

export const clusterFinalize = defineClientCommand({
  positionals: '',
  options: { yes: yesOption },
  notes: `Run it once all nodes are upgraded, and you will not go back to the previous release.
It turns on the features which that release lacks. A new cluster and a single node need no step.`,
  async run(invocation) {
    const { cluster, io, json } = invocation
    const levels = await upgradeLevels(cluster)
    if (levels === null) {
      throw new CommandError('this cluster is not Samsa: samsa cluster features changes its levels')
    }
    const { level, highest } = levels
    const changed = level < highest
    if (changed) {
      await confirm(invocation, () => ['After this, no node can go back to the previous release.'])
      await finalizeUpgrade(cluster, highest).catch(explain)
    }
    if (json) return await printJson(io, { level: highest, changed })
    await write(io.stdout, `the upgrade ${changed ? 'is' : 'was already'} finalized\n`)
  },
})

/** A controller of the previous release knows of no finalizing, and speaks only of levels. */
function explain(error: unknown): never {
  if (!(error instanceof KafkaError) || !error.message.includes('only supports')) throw error
  throw new CommandError('Upgrade all nodes first: the active controller runs an earlier release.')
}
