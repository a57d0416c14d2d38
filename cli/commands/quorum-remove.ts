// `samsa quorum remove`: removes a voter from the controller quorum, whether it is running or not.

import { describeQuorum, removeVoter } from '@samsa/kafka-client/nodes/quorum'
import { parseNodeId } from '../command/arguments.ts'
import { defineClientCommand } from '../command/client-command.ts'
import { write } from '../command/io.ts'
import { text } from '../command/options.ts'
import { CommandError, UsageError } from '../errors.ts'
import { printJson } from '../format/print.ts'

export const quorumRemove = defineClientCommand({
  positionals: '<node>',
  positionalsMin: 1,
  positionalsMax: 1,
  options: {
    directoryId: text(
      'ID',
      'The voter to remove if the node has two, one of them on a replaced disk.',
    ),
  },
  notes: `Remove a controller before you wipe its disk or shut down its machine: a quorum of three
tolerates one missing voter, but not another failure as well.
With controller.quorum.auto.join.enable=true a running controller adds itself again: stop it first.

Example:
  samsa quorum remove 4`,
  async run({ options, positionals, cluster, io, json }) {
    const id = parseNodeId(positionals[0])
    const quorum = await describeQuorum(cluster)
    const voters = quorum.members.filter((member) => member.isVoter && member.id === id)
    const [only, other] = voters
    if (options.directoryId === undefined && other !== undefined) {
      const directories = voters.map((voter) => voter.directoryId).join(', ')
      throw new UsageError(
        `node ${id} has several voters: give the --directory-id (${directories})`,
      )
    }
    const directoryId = options.directoryId ?? only?.directoryId
    if (directoryId === undefined) throw new CommandError(`node ${id} is not a voter of the quorum`)
    await removeVoter(cluster, { id, directoryId })
    if (json) return await printJson(io, { id, directoryId, removed: true })
    await write(io.stdout, `node ${id} is no longer a voter\n`)
  },
})
