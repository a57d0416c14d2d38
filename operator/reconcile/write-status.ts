// Writes a resource's status only if it has changed, so that checking thousands of topics does not
// cause thousands of writes.

import type { KubeClient } from '../kube/client.ts'
import type { Kind } from '../kube/objects.ts'
import type { Resource } from '../resources/resource.ts'
import { type Condition, conditionsOf, type Finding } from '../status/conditions.ts'

interface StatusBase {
  readonly observedGeneration?: number
  readonly conditions?: readonly Condition[]
}

export interface StatusReport<S> {
  readonly findings: ReadonlyMap<string, Finding>
  /** The other fields; undefined: unchanged. */
  readonly fields: Partial<S> | undefined
}

export async function writeStatus<Spec, S extends StatusBase>(
  { client, wallMs }: { readonly client: KubeClient; readonly wallMs: () => number },
  where: Kind,
  { apiVersion, kind, metadata, status: before }: Resource<Spec, S>,
  { findings, fields }: StatusReport<S>,
  signal: AbortSignal,
): Promise<void> {
  const { name, namespace, generation } = metadata
  const status = {
    ...(fields ?? before),
    observedGeneration: generation,
    conditions: conditionsOf(findings, before?.conditions ?? [], generation, wallMs()),
  }
  if (isSame(status, before)) return
  const object = { apiVersion, kind, metadata: { name, namespace }, status }
  await client.applyStatus(where, object, signal)
}

/** Ignores the order of fields, which the API server changes. */
export function isSame(one: unknown, other: unknown): boolean {
  return canonical(one) === canonical(other)
}

export function canonical(value: unknown): string {
  return JSON.stringify(sorted(value))
}

function sorted(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sorted)
  if (typeof value !== 'object' || value === null) return value
  const entries = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1))
  return Object.fromEntries(entries.map(([key, one]) => [key, sorted(one)]))
}
