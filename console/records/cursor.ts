// The cursor for the next page of records: offsets by partition, as text that the browser sends
// back, such as '0:120,1:95'. Pure.

import { HttpError } from '../http/errors.ts'

export function cursorOf(places: ReadonlyMap<number, number>): string {
  return [...places].map(([partition, offset]) => `${partition}:${offset}`).join(',')
}

export function parseCursor(text: string): Map<number, number> {
  const places = text.split(',').map((part): [number, number] => {
    const match = /^(\d{1,9}):(\d{1,16})$/.exec(part)
    if (match === null) throw new HttpError(400, 'the cursor is of another page')
    return [Number(match[1]), Number(match[2])]
  })
  return new Map(places)
}
