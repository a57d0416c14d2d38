// What the user should know before configs are changed: records that the change deletes, and a
// mistyped name, which brokers accept when it is to be reset.

import type { Cluster } from '@samsa/kafka-client/cluster'
import type { ConfigChange, ConfigResource } from '@samsa/kafka-client/topics/configs'
import { retentionWarnings } from '@samsa/kafka-client/topics/retention-warnings'
import { confirmSideEffects, type Prompt } from './confirm.ts'
import { type Io, warningPrinter } from './io.ts'
import { nearestConfig } from './suggestions.ts'

/** `resources` are of one type. Scripts get the warnings, too. */
export async function confirmConfigs(
  prompt: Prompt & { readonly cluster: Cluster },
  resources: readonly ConfigResource[],
  changes: readonly ConfigChange[],
): Promise<void> {
  const { cluster, io } = prompt
  if (resources[0] !== undefined) await warnOfUnknownResets(io, resources[0].type, changes)
  const warnings = new Set<string>()
  for (const resource of resources) {
    for (const one of await retentionWarnings(cluster, resource, changes, Date.now()))
      warnings.add(one)
  }
  await confirmSideEffects(prompt, [...warnings])
}

export async function warnOfUnknownResets(
  io: Io,
  type: ConfigResource['type'],
  changes: readonly ConfigChange[],
): Promise<void> {
  for (const { name } of changes.filter(({ value }) => value === null)) {
    const near = await nearestConfig(type, name)
    if (near !== undefined)
      warningPrinter(io)(`there is no config ${name}; did you mean '${near}'?`)
  }
}
