// Exports the latest version of each subject of a cluster's schema registry, with its config.

import type { Cluster } from '@samsa/kafka-client/cluster'
import { IncompatibleError } from '@samsa/kafka-client/errors'
import { SchemaRegistry } from '@samsa/kafka-client/schema-registry/registry'
import {
  linesOf,
  referencesOf,
  typeOf,
  type Version,
} from '@samsa/kafka-client/schema-registry/version'
import { kafkaSchema } from '@samsa/operator/resources/kafka-schema'
import type { Exported } from './exported.ts'

export async function exportSchemas(cluster: Cluster, exported: Exported): Promise<void> {
  const registry = new SchemaRegistry(cluster)
  const subjects = await registry.subjects().catch((error: unknown) => {
    if (!(error instanceof IncompatibleError)) throw error
    exported.leave('schemas', error.message)
    return []
  })
  const latest = new Map<string, Version>()
  for (const name of subjects) latest.set(name, await registry.version(name, 'latest'))
  for (const [name, found] of latest) {
    const subject = { kind: kafkaSchema.kind, name }
    if (exported.specOf(subject) !== undefined) continue
    const config = await registry.config(name, { inherited: false })
    const { compatibilityLevel, compatibilityPolicy, ...others } = config
    if (Object.keys(others).length > 0) {
      exported.leave(`subject ${name}`, `its ${Object.keys(others).join(', ')} stay in the cluster`)
    }
    const type = typeOf(found).toLowerCase()
    const qualified = referencesOf(found)
    exported.add(kafkaSchema.spec, subject, {
      type,
      compatibility: compatibilityLevel,
      compatibilityPolicy,
      // Without a number it follows the latest, and so also fits a cluster that counts from 1.
      references: found.references?.map(({ version, ...reference }, index) =>
        latest.get(qualified[index]?.subject ?? '')?.version === version
          ? reference
          : { ...reference, version },
      ),
      metadata: found.metadata ?? undefined,
      ruleSet: found.ruleSet ?? undefined,
      schema: type === 'protobuf' ? found.schema : `${linesOf(found).join('\n')}\n`,
    })
  }
  if (subjects.length === 0) return
  const { compatibilityLevel: level = 'BACKWARD' } = await registry.config('', { inherited: false })
  if (level !== 'BACKWARD') {
    exported.leave('the registry', `its compatibility ${String(level)} stays in the cluster`)
  }
}
