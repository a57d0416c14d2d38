// A format for printed records, in the letters of kcat: '%t[%p]@%o: %k = %s\n'.

import type { ReadRecord } from '@samsa/kafka-client/records/records'
import { UsageError } from '../errors.ts'

type Part = (record: ReadRecord, nullText: Buffer) => Buffer

const sizeOf = (bytes: Buffer | null) => text(bytes === null ? -1 : bytes.length)
const text = (value: unknown) => Buffer.from(String(value))

const letters: Readonly<Record<string, Part>> = {
  s: ({ value }, nullText) => value ?? nullText,
  // The letter of rpk.
  v: ({ value }, nullText) => value ?? nullText,
  S: ({ value }) => sizeOf(value),
  k: ({ key }, nullText) => key ?? nullText,
  K: ({ key }) => sizeOf(key),
  h: headersText,
  t: ({ topic }) => text(topic),
  p: ({ partition }) => text(partition),
  o: ({ offset }) => text(offset),
  T: ({ timestampMs }) => text(timestampMs),
  '%': () => text('%'),
}

export const templateNotes = `Letters of --template: %t topic, %p partition, %o offset, %T time,
%k key, %s or %v value, %h headers, %K and %S sizes (-1 is null), %% percent. Escapes of
--delimiter are understood.`

/** Parses a template whose escapes have been replaced. */
export function parseTemplate(template: Buffer): (record: ReadRecord, nullText: Buffer) => Buffer {
  const parts: Part[] = []
  // Latin-1 keeps every byte as it is.
  for (const [whole, letter] of template.toString('latin1').matchAll(/%(.?)|[^%]+/gs)) {
    if (letter === undefined) {
      const plain = Buffer.from(whole, 'latin1')
      parts.push(() => plain)
      continue
    }
    const part = letters[letter]
    if (part === undefined) {
      throw new UsageError(
        `--template: '%${letter}' is none of ${Object.keys(letters)
          .map((one) => `%${one}`)
          .join(' ')}`,
      )
    }
    parts.push(part)
  }
  return (record, nullText) => Buffer.concat(parts.map((part) => part(record, nullText)))
}

/** As name:value, separated by commas. */
export function headersText({ headers }: ReadRecord, nullText: Buffer): Buffer {
  return Buffer.concat(
    headers.flatMap(({ key, value }, index) => [
      Buffer.from(`${index > 0 ? ',' : ''}${key}:`),
      value ?? nullText,
    ]),
  )
}
