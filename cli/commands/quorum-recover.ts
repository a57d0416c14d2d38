// `samsa quorum recover`: founds a new quorum from the newest surviving copy of the metadata.

import { defineCommand } from '../command/command.ts'
import { nodeOptions } from '../command/node-options.ts'
import { flag, repeated, text } from '../command/options.ts'

export const quorumRecover = defineCommand({
  positionals: '',
  options: {
    config: text('FILE', "The controller's server.properties; without it, the environment."),
    ...nodeOptions,
    from: repeated('SOURCE', "A broker's port for replication as HOST:PORT, or its log directory."),
    use: text('FILE', 'Take this copy instead of the newest, even if the voters have their logs.'),
    force: flag('Go on without the nodes that do not answer.'),
    ignoreBucket: flag('Go on even if the bucket knows another recovery, or cannot be asked.'),
    members: text('IDS', 'The ids of all nodes that exist: no other is waited for.'),
    execute: flag('Found the quorum, instead of showing the plan.'),
    report: text('FILE', 'Also write the outcome to this file.'),
  },
  notes: `When half or more of the controllers have lost their disks, stop one controller and run
this on its machine; leave all other nodes running. It asks them for their copies of the metadata.
If no controller has one, name a broker with --from. The former voters are shut out for good.
Examples:
  samsa quorum recover --config server.properties
  samsa quorum recover --config controller.properties --from broker-4:10092 --execute`,
  async run({ options, io }) {
    const { recoverQuorum } = await import('../offline/recover-quorum.ts')
    await recoverQuorum(options, io)
  },
})
