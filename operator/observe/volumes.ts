// Reads the state of volume claims. Pure.

import { annotationKeys, labelKeys } from '../desired/names.ts'
import type { KubeObject, VolumeClaim } from '../kube/objects.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'

export function nodeIdOf({ metadata }: Pick<KubeObject, 'metadata'>): number | null {
  const id = Number(metadata.labels?.[labelKeys.nodeId] ?? Number.NaN)
  return Number.isInteger(id) ? id : null
}

export function zoneOf({ metadata }: Pick<KubeObject, 'metadata'>): string | null {
  return metadata.labels?.[labelKeys.zone] ?? null
}

export function poolOf({ metadata }: Pick<KubeObject, 'metadata'>): string | null {
  return metadata.labels?.[labelKeys.pool] ?? null
}

/** The ids of the clusters whose data is on the volumes; empty if none is annotated yet. */
export function clusterIdsOf(claims: readonly VolumeClaim[]): string[] {
  const ids = claims.flatMap(
    ({ metadata }) => metadata.annotations?.[annotationKeys.clusterId] ?? [],
  )
  return [...new Set(ids)]
}

/**
 * The id that the status or the volumes record; null for a new cluster. An id can be abandoned only
 * when no volume has its data, so that a forgotten annotation harms no cluster that can return.
 */
export function recordedClusterId(
  { metadata, status }: KafkaCluster,
  claims: readonly VolumeClaim[],
): string | null {
  const onVolumes = clusterIdsOf(claims)
  const id = status?.clusterId
  const isGivenUp = id === metadata.annotations?.[annotationKeys.abandon]
  if (id !== undefined && (!isGivenUp || onVolumes.includes(id))) return id
  return onVolumes[0] ?? null
}

/** Kubernetes keeps such a claim only as long as a pod uses it. */
export function isBeingDeleted({ metadata }: VolumeClaim): boolean {
  return metadata.deletionTimestamp !== undefined
}

/** Whether it has never had a volume, and nobody has pointed it at one with data. */
export function isUnbound(claim: VolumeClaim): boolean {
  const { volumeName, selector, dataSource, dataSourceRef } = claim.spec ?? {}
  const isPointed = [volumeName, selector, dataSource, dataSourceRef].some(Boolean)
  return claim.status?.phase === 'Pending' && !isPointed && clusterIdsOf([claim]).length === 0
}

export interface Growth {
  readonly isFailing: boolean
  /** Kubernetes' message; may be empty. */
  readonly detail: string
}

/** The state of a volume's resize that is not complete. */
export function growthOf({ status }: VolumeClaim): Growth {
  const holding = (status?.conditions ?? []).filter((one) => one.status === 'True')
  const failed = holding.find(({ type }) => /^(Controller|Node)ResizeError$/.test(type))
  const stage = status?.allocatedResourceStatuses?.storage ?? ''
  if (failed !== undefined || /(Failed|Infeasible)$/.test(stage)) {
    return { isFailing: true, detail: failed?.message ?? stage }
  }
  const moving = holding.findLast(({ type }) => /^(Resizing|FileSystemResizePending)$/.test(type))
  return { isFailing: false, detail: moving?.message ?? moving?.type ?? stage }
}

/** The units as powers of ten or two. */
const units: Readonly<Record<string, readonly [base: bigint, exponent: number]>> = {
  n: [10n, -9],
  u: [10n, -6],
  m: [10n, -3],
  '': [10n, 0],
  k: [10n, 3],
  K: [10n, 3],
  M: [10n, 6],
  G: [10n, 9],
  T: [10n, 12],
  P: [10n, 15],
  E: [10n, 18],
  Ki: [2n, 10],
  Mi: [2n, 20],
  Gi: [2n, 30],
  Ti: [2n, 40],
  Pi: [2n, 50],
  Ei: [2n, 60],
}

const quantity =
  /^\+?([0-9]{1,40})?(?:\.([0-9]{0,40}))?(?:([numkKMGTPE]|[KMGTPE]i)|[eE]([+-]?[0-9]{1,2}))?$/

/**
 * The bytes of a quantity, rounded up as in Kubernetes; NaN if it is invalid. Kubernetes returns
 * fractions of a byte in milli-bytes: 1.2Ti is stored as 1319413953331200m.
 */
export function quantityBytes(text: string): number {
  return scaled(text, 1n)
}

/** A quantity in thousandths, as processor time needs it. */
export function quantityMillis(text: string): number {
  return scaled(text, 1_000n)
}

function scaled(text: string, factor: bigint): number {
  const [isMatch, whole = '', fraction = '', suffix = '', exponent] = quantity.exec(text) ?? []
  if (isMatch === undefined || whole + fraction === '') return Number.NaN
  const [base, power] =
    exponent === undefined ? (units[suffix] ?? [10n, 0]) : [10n, Number(exponent)]
  const up = factor * base ** BigInt(Math.max(power, 0))
  const down = base ** BigInt(Math.max(-power, 0)) * 10n ** BigInt(fraction.length)
  return Number((BigInt(whole + fraction) * up + down - 1n) / down)
}
