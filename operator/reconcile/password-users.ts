// The condition PodsRestarted of a KafkaUser whose password has changed. Brokers know one password
// for each user and leave open connections alone, so an application with the former one fails only
// when it connects again, which may be weeks later.

import { kinds, type Pod, type Secret } from '../kube/objects.ts'
import type { KafkaUser } from '../resources/kafka-user.ts'
import { bad, type Finding, good } from '../status/conditions.ts'
import type { UserReconcilerOptions } from './user-access.ts'

export const podsRestarted = 'PodsRestarted'
/** Annotation of a user's Secret: when its password last changed. */
export const passwordChangedAt = 'samsa.io/password-changed-at'

const namesMax = 20

/** Null if the password has never changed. Pods are listed only until all have restarted. */
export async function restartFinding(
  { client, events }: UserReconcilerOptions,
  user: KafkaUser,
  secret: Secret,
  signal: AbortSignal,
): Promise<Finding | null> {
  const changedAt = secret.metadata.annotations?.[passwordChangedAt]
  if (changedAt === undefined) return null
  const changed = `the password changed at ${changedAt}`
  const before = user.status?.conditions?.find(({ type }) => type === podsRestarted)
  const isReported = before?.message.startsWith(changed) === true
  if (isReported && before.status === 'True') return before
  const { namespace } = user.metadata
  const secrets = [secret.metadata.name, user.spec.authentication?.password?.valueFrom.name]
  const { items } = await client.list<Pod>(kinds.pod, { namespace }, signal)
  const stale = items
    .filter((pod) => secretsIn(pod.spec).some((name) => secrets.includes(name)))
    .filter((pod) => runsSince(pod) < Date.parse(changedAt))
    .map(({ metadata }) => metadata.name)
    .sort()
  const elsewhere = 'applications that have a copy of it need the new one, too'
  const names = stale.slice(0, namesMax).join(', ') + (stale.length > namesMax ? ' and more' : '')
  const finding =
    stale.length === 0
      ? good(
          'NoOlderPods',
          `${changed}, and no older pod in ${namespace} has its Secret; ${elsewhere}`,
        )
      : bad(
          'RestartNeeded',
          `${changed}: restart ${names}, whose next log-in may fail; ${elsewhere}`,
        )
  if (!isReported) {
    const event = { type: 'Warning', reason: 'PasswordChanged', action: 'Rotate' } as const
    await events.record(user, { ...event, note: finding.message })
  }
  return finding
}

/** The start of its oldest running container; Infinity if none runs. */
function runsSince({ status }: Pod): number {
  const starts = status?.containerStatuses?.flatMap(({ state }) => state?.running?.startedAt ?? [])
  return Math.min(...(starts ?? []).map(Date.parse))
}

/** The Secrets in the volumes and variables of a pod's spec. */
function secretsIn(part: unknown): string[] {
  if (typeof part !== 'object' || part === null) return []
  return Object.entries(part).flatMap(([key, value]) =>
    ['secret', 'secretRef', 'secretKeyRef'].includes(key)
      ? [String(value.secretName ?? value.name)]
      : secretsIn(value),
  )
}
