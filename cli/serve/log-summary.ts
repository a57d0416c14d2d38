// Chooses and formats the lines of the nodes' logs that a terminal should show: warnings,
// errors and crashes, with repetitions counted instead of printed. Pure; the time is passed in.

import { printable } from '@samsa/base/text'

export interface ShownLine {
  readonly level: 'warning' | 'error' | 'other'
  readonly text: string
}

/** A dead node makes the others log the same warning for each partition and each retry. */
const repeatAfterMs = 30_000
const messagesMax = 200
const detailsLengthMax = 240
const levels = new Map<unknown, ShownLine['level']>([
  ['warn', 'warning'],
  ['error', 'error'],
  ['fatal', 'error'],
])

export class LogSummary {
  /** By message: when it was last shown, and how often it was left out since. */
  readonly #recent = new Map<string, { shownMs: number; skipped: number }>()

  /** Null for a line that belongs in the file only. */
  shown(line: string, nowMs: number): ShownLine | null {
    const [, nodeId, rest = line] = /^node-(\d+) \| (.*)$/s.exec(line) ?? []
    if (rest.startsWith('samsa ready')) return null
    const entry = entryOf(rest)
    if (entry === null) return { level: 'other', text: printable(line) }
    const { level: levelName, msg, time: _, node: __, ...fields } = entry
    const level = levels.get(levelName)
    if (level === undefined) return null
    const message = String(msg)
    const skipped = this.#skippedBefore(`${message} ${textOf(fields.warning ?? '')}`, nowMs)
    if (skipped === null) return null
    const parts = [
      nodeId === undefined ? message : `node ${nodeId}: ${message}`,
      detailsOf(fields),
      skipped === 0 ? '' : `[${skipped} more like this in the log]`,
    ]
    return { level, text: printable(parts.filter((part) => part !== '').join(' ')) }
  }

  /** Null if the message was shown a short time ago. */
  #skippedBefore(key: string, nowMs: number): number | null {
    const recent = this.#recent.get(key)
    if (recent !== undefined && nowMs - recent.shownMs < repeatAfterMs) {
      recent.skipped++
      return null
    }
    if (this.#recent.size >= messagesMax) this.#recent.clear()
    this.#recent.set(key, { shownMs: nowMs, skipped: 0 })
    return recent?.skipped ?? 0
  }
}

function entryOf(line: string): Record<string, unknown> | null {
  if (!line.startsWith('{')) return null
  try {
    return JSON.parse(line)
  } catch {
    // Not a line of the log, so it is shown as it is.
    return null
  }
}

function detailsOf(fields: Record<string, unknown>): string {
  const text = Object.entries(fields)
    .map(([name, value]) => `${name}: ${textOf(value)}`)
    .join(', ')
  if (text === '') return ''
  return `(${text.length > detailsLengthMax ? `${text.slice(0, detailsLengthMax)}...` : text})`
}

/** Of an error, only the message: the file has its stack. */
function textOf(value: unknown): string {
  const shown = (value as { readonly message?: unknown } | null)?.message ?? value
  return typeof shown === 'string' ? shown : JSON.stringify(shown)
}
