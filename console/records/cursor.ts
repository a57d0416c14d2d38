// The cursor for the next page of records: offsets by partition, as text that the browser sends
// back, such as '0:120,1:95,2:-'. Pure.

import { HttpError } from '../http/errors.ts'

/**
 * Null: the partition could not be read when the list began, and stays out of it, as its records
 * would come in the wrong place. A partition that is missing was added since.
 */
export type CursorOffsets = ReadonlyMap<number, number | null>

export function cursorOf(positions: CursorOffsets): string {
  return [...positions].map(([partition, offset]) => `${partition}:${offset ?? '-'}`).join(',')
}

export function parseCursor(text: string): CursorOffsets {
  const positions = text.split(',').map((part): [number, number | null] => {
    const match = /^(\d{1,9}):(\d{1,16}|-)$/.exec(part)
    if (match === null) throw new HttpError(400, 'the cursor is not valid: reload the list')
    return [Number(match[1]), match[2] === '-' ? null : Number(match[2])]
  })
  return new Map(positions)
}
