// Whether the cluster's update policy allows pods to be replaced now: always, after an approval, or
// in a maintenance window.

import { annotationKeys } from '../desired/names.ts'
import { isOpen, parseSchedule, type Window, WindowError } from '../desired/windows.ts'
import type { Pass } from './step.ts'

export interface HeldBack {
  readonly why: string
  /**
   * Time until a window opens; null if none opens within a day, or if the resource has to change
   * first, which is watched.
   */
  readonly forMs: number | null
}

const minuteMs = 60_000
/** Windows further away are found by later passes. */
const lookAheadMinutes = 24 * 60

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
  const starts = windows.map(({ schedule }) => parseSchedule(schedule))
  const thisMinute = Math.floor(nowMs / minuteMs)
  for (let minute = thisMinute + 1; minute <= thisMinute + lookAheadMinutes; minute++) {
    const time = new Date(minute * minuteMs)
    if (starts.some((isStart) => isStart(time))) return minute * minuteMs - nowMs
  }
  return null
}
