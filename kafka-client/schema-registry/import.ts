// Reads all of a registry, and writes an import's plan to another. Each step can be repeated.

import { forEachLimited } from '@samsa/base/limited-tasks'
import { prefixOf } from '@samsa/proto/schema/subjects'
import { ClientError } from '../client-error.ts'
import type { Contents, ImportPlan, Stored } from './import-plan.ts'
import { concurrentRequestsMax } from './limits.ts'
import {
  type Config,
  ifAbsent,
  path,
  RegistryError,
  type SchemaRegistry,
  scoped,
} from './registry.ts'
import { nameOf, scopeName } from './version.ts'

/** May throw to stop the work. */
type OnProgress = (done: number, total: number) => void

export async function readContents(
  registry: SchemaRegistry,
  subjects: readonly string[],
  onProgress: OnProgress,
): Promise<Contents> {
  const versions = new Map<string, Stored>()
  const configs = new Map<string, Config>()
  for (const context of new Set(['', ...subjects.map(prefixOf)])) {
    configs.set(context, await registry.config(context, { inherited: true }))
  }
  let done = 0
  await forEachLimited(subjects, concurrentRequestsMax, async (subject) => {
    // In this order, or a version that is registered in between would seem deleted.
    const all = await registry.versions(subject, { deleted: true })
    const live = new Set(await registry.versions(subject).catch(ifAbsent([])))
    for (const version of all) {
      onProgress(done, subjects.length)
      const found = await registry.version(subject, version, { deleted: true })
      versions.set(nameOf(found), { ...found, deleted: !live.has(version) })
    }
    configs.set(subject, await registry.config(subject, { inherited: false }))
    done++
  })
  return { versions, configs }
}

/**
 * Returns why deletions or configs were left out. After a failure the contexts stay in mode IMPORT,
 * so that no client takes an id that is still to come.
 */
export async function writePlan(
  registry: SchemaRegistry,
  { contexts, added, deleted, configs }: ImportPlan,
  onProgress: OnProgress,
): Promise<string[]> {
  const setMode = (context: string, mode: string) =>
    registry.call('PUT', `${scoped('mode', context)}?force=true`, `mode ${mode}`, { mode })
  const modes = new Map<string, string>()
  const leftOut: string[] = []
  const leaveOut = (error: unknown) => {
    if (!(error instanceof RegistryError && [400, 422].includes(error.status))) throw error
    leftOut.push(error.message)
  }
  try {
    for (const context of contexts) {
      const url = `${scoped('mode', context)}?defaultToGlobal=true`
      const { mode } = await registry.call<{ mode: string }>('GET', url, 'mode')
      await setMode(context, 'IMPORT')
      modes.set(context, mode === 'IMPORT' ? 'READWRITE' : mode)
    }
    for (const [done, one] of added.entries()) {
      onProgress(done, added.length)
      await registry.call('POST', path`/subjects/${one.subject}/versions`, nameOf(one), one)
    }
    for (const one of deleted) {
      const url = path`/subjects/${one.subject}/versions/${one.version}`
      await registry.call('DELETE', url, `to delete ${nameOf(one)}`).catch(leaveOut)
    }
    for (const { scope, name, value } of configs) {
      const config = { [name === 'compatibilityLevel' ? 'compatibility' : name]: value }
      const what = `${name} of ${scopeName(scope)}`
      await registry.call('PUT', scoped('config', scope), what, config).catch(leaveOut)
    }
    for (const [context, mode] of modes) await setMode(context, mode)
    return leftOut
  } catch (cause) {
    if (!(cause instanceof ClientError) || modes.size === 0) throw cause
    const next = 'clients cannot register new schemas until you have repeated the import'
    throw new ClientError(`${cause.message}; ${next}`, { cause })
  }
}
