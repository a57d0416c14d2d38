// `samsa cluster features`: shows the cluster's feature levels (KIP-584), or changes them.

import { type Feature, listFeatures, updateFeatures } from '@samsa/kafka-client/nodes/cluster-state'
import { parsePair } from '../command/arguments.ts'
import { defineClientCommand } from '../command/client-command.ts'
import { confirm, yesOption } from '../command/confirm.ts'
import { write } from '../command/io.ts'
import { flag } from '../command/options.ts'
import { UsageError } from '../errors.ts'
import { printJson, printTable } from '../format/print.ts'

export const clusterFeatures = defineClientCommand({
  positionals: '[name=level]...',
  options: {
    downgrade: flag('Lower the levels, as before going back to an earlier release.'),
    unsafe: flag('With --downgrade: also if that release may lose records.'),
    yes: yesOption,
  },
  notes: `SUPPORTED is the highest level that all running brokers support. After an upgrade,
samsa cluster finalize raises Samsa's own level. Kafka's levels change one by one:
  samsa cluster features share.version=1`,
  async run(invocation) {
    const { positionals, cluster, io, json } = invocation
    const { downgrade, unsafe } = invocation.options
    if (unsafe && !downgrade) throw new UsageError('--unsafe goes with --downgrade')
    if (downgrade && positionals.length === 0) throw new UsageError('name a feature and its level')
    const features = await listFeatures(cluster)
    if (positionals.length === 0) {
      if (json) return await printJson(io, features)
      return await printTable<Feature>(
        io,
        [
          { title: 'FEATURE', value: ({ name }) => name },
          { title: 'LEVEL', value: ({ level }) => level },
          { title: 'SUPPORTED', value: ({ supported }) => supported },
        ],
        features,
      )
    }
    const levels = positionals.map((text) => requestedLevel(text, features, downgrade))
    if (unsafe)
      await confirm(invocation, () => ['After this, an earlier release may lose records.'])
    const lowering = unsafe ? 'unsafeDowngrade' : 'safeDowngrade'
    await updateFeatures(cluster, levels, downgrade ? lowering : 'upgrade')
    if (json) return await printJson(io, levels)
    await write(io.stdout, levels.map(({ name, level }) => `${name} is ${level}\n`).join(''))
  },
})

function requestedLevel(input: string, features: readonly Feature[], mayLower: boolean) {
  const [name, text] = parsePair('the feature', input)
  const feature = features.find((one) => one.name === name)
  if (feature === undefined) {
    const known = features.map((one) => one.name).join(', ')
    throw new UsageError(`no broker has the feature '${name}'; they have ${known}`)
  }
  if (!/^\d{1,4}$/.test(text)) throw new UsageError(`'${text}' is not a level: write ${name}=1`)
  const level = Number(text)
  if (level < feature.level && !mayLower) {
    throw new UsageError(`${name} is ${feature.level}: give --downgrade to lower it`)
  }
  return { name, level }
}
