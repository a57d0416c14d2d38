// Whether the cluster's update policy allows pods to be replaced now: always, after an approval, or
// in a maintenance window.

import { annotationKeys } from '../desired/names.ts'
import { isOpen, nextStartMs, type Window, WindowError } from '../desired/windows.ts'
import type { Pass } from './step.ts'

export interface HeldBack {
  readonly why: string
  /**
   * Time until a window opens; null if none opens within a day, or if the resource has to change
   * first, which is watched.
   */
  readonly forMs: number | null
}

/** Windows further away are found by later passes. */
const lookAheadMs = 24 * 3_600_000

/** Why planned replacements have to wait; null if they need not. */
export function heldBack({ cluster, nowMs }: Pass): HeldBack | null {
  const { updatePolicy } = cluster.spec
  const { generation, annotations } = cluster.metadata
  switch (updatePolicy?.type ?? 'Automatic') {
    case 'Automatic':
      return null
    case 'OnApproval': {
      const approved = Number(annotations?.[annotationKeys.approved] ?? -1)
      if (approved >= generation) return null
      const why =
        `waiting for approval of generation ${generation}: ` +
        `kubectl annotate kafkacluster ${cluster.metadata.name} --overwrite ` +
        `${annotationKeys.approved}=${generation}`
      return { why, forMs: null }
    }
    case 'Window':
      return outsideOf(updatePolicy?.windows ?? [], nowMs)
    default:
      throw new Error('no such update policy')
  }
}

function outsideOf(windows: readonly Window[], nowMs: number): HeldBack | null {
  try {
    if (windows.some((window) => isOpen(window, nowMs))) return null
    return { why: 'waiting for a window', forMs: untilOpen(windows, nowMs) }
  } catch (error) {
    // An invalid window must not stop the creation of missing pods.
    if (error instanceof WindowError) return { why: error.message, forMs: null }
    throw error
  }
}

function untilOpen(windows: readonly Window[], nowMs: number): number | null {
  const starts = windows.flatMap((window) => nextStartMs(window, nowMs) ?? [])
  const untilMs = Math.min(...starts) - nowMs
  return untilMs <= lookAheadMs ? untilMs : null
}
