// Compares a pod with the one that it replaces, as a ResourceQuota counts them. Pure.

import type { Pod } from '../kube/objects.ts'
import { quantityMillis } from './volumes.ts'

/** In thousandths, for a quota's name of a resource: pods, cpu, limits.memory… */
function usageOf({ spec }: Pod, resource: string): number {
  if (resource === 'pods' || resource === 'count/pods') return 1_000
  const side = resource.startsWith('limits.') ? 'limits' : 'requests'
  const name = resource.replace(/^(limits|requests)\./, '')
  const sidecars = (spec?.initContainers ?? []).filter((one) => one.restartPolicy === 'Always')
  return [...(spec?.containers ?? []), ...sidecars]
    .map(({ resources }) => quantityMillis(String(resources?.[side]?.[name] ?? 0)))
    .reduce((sum, one) => sum + one, 0)
}

export function needsMore(next: Pod, present: Pod): boolean {
  const resources = ['requests.cpu', 'requests.memory', 'limits.cpu', 'limits.memory']
  return resources.some((resource) => usageOf(next, resource) > usageOf(present, resource))
}

/**
 * Whether a dry run was refused only because the quota counts `present` as well. The API server
 * has the figures in its message alone.
 */
export function fitsInPlaceOf(present: Pod, refusal: string): boolean {
  const found = /exceeded quota: .*, requested: (\S+), used: (\S+), limited: (\S+)/.exec(refusal)
  if (found === null) return false
  const [requested = [], used = [], limited = []] = found
    .slice(1)
    .map((list) => list.split(',').map((pair) => pair.split('=')))
  const amountOf = (list: readonly string[][], resource: string) =>
    quantityMillis(list.find(([name]) => name === resource)?.[1] ?? '')
  return requested.every(
    ([resource = '', amount = '']) =>
      amountOf(used, resource) - usageOf(present, resource) + quantityMillis(amount) <=
      amountOf(limited, resource),
  )
}
