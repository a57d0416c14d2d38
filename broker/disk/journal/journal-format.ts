// The name and content of a journal. Pure. A journal is a row of groups, each written by one write
// and padded to whole pages: tag (4 bytes), CRC-32C of the rest (4), the group's size (4), entries.
// An entry: position (6), size of the name (2), size of the bytes (4), name, bytes. The tag follows
// from the journal's unique name, so neither records nor blocks of an earlier one pass for a group.

import { crc32c } from '@samsa/proto/record/crc32c'

export interface Entry {
  /** The file's path within the log directory. */
  readonly name: string
  readonly position: number
  readonly bytes: Buffer
}

/** No write touches a page of an earlier group, and groups behind a damaged one can be found. */
const pageBytes = 4096
const groupHeadBytes = 12
const entryHeadBytes = 12

export const journalPrefix = '.samsa-journal-'
/** With the version of the format. */
export const readablePrefix = `${journalPrefix}1.`

/**
 * Ends like the name of a deleted log, so a release without journals removes it before it opens a
 * log. Otherwise a later replay would overwrite what that release has written.
 */
export function journalName(uniqueHex: string): string {
  return `${readablePrefix}${uniqueHex}-delete`
}

export function encodeGroup(journal: string, entries: readonly Entry[]): Buffer {
  let size = groupHeadBytes
  for (const { name, bytes } of entries) {
    size += entryHeadBytes + Buffer.byteLength(name) + bytes.length
  }
  const group = Buffer.allocUnsafe(padded(size)).fill(0, size)
  let at = groupHeadBytes
  for (const { name, position, bytes } of entries) {
    const nameBytes = group.write(name, at + entryHeadBytes)
    group.writeUIntBE(position, at, 6)
    group.writeUInt16BE(nameBytes, at + 6)
    group.writeUInt32BE(bytes.length, at + 8)
    at += entryHeadBytes + nameBytes
    at += bytes.copy(group, at)
  }
  group.writeUInt32BE(tagOf(journal), 0)
  group.writeUInt32BE(size, 8)
  group.writeUInt32BE(crc32c(group, 8, size), 4)
  return group
}

/**
 * The entries of all valid groups. A group is written once the one before is on the device, so a
 * crash can tear only the last: a valid group behind an invalid one means damage.
 */
export function decodeJournal(
  journal: string,
  content: Buffer,
): { entries: Entry[]; isDamaged: boolean } {
  const tag = tagOf(journal)
  const entries: Entry[] = []
  let hasGap = false
  let isDamaged = false
  for (let at = 0; at + groupHeadBytes <= content.length;) {
    const size = content.readUInt32BE(at + 8)
    const isValid =
      content.readUInt32BE(at) === tag &&
      size >= groupHeadBytes &&
      at + size <= content.length &&
      content.readUInt32BE(at + 4) === crc32c(content, at + 8, at + size)
    if (isValid) entries.push(...entriesOf(content.subarray(at, at + size)))
    isDamaged ||= isValid && hasGap
    hasGap ||= !isValid
    at += isValid ? padded(size) : pageBytes
  }
  return { entries, isDamaged }
}

function* entriesOf(group: Buffer): Generator<Entry> {
  for (let at = groupHeadBytes; at + entryHeadBytes <= group.length;) {
    const start = at + entryHeadBytes + group.readUInt16BE(at + 6)
    const end = start + group.readUInt32BE(at + 8)
    const name = group.toString('utf8', at + entryHeadBytes, start)
    yield { name, position: group.readUIntBE(at, 6), bytes: group.subarray(start, end) }
    at = end
  }
}

function tagOf(journal: string): number {
  return crc32c(Buffer.from(journal))
}

function padded(size: number): number {
  return Math.ceil(size / pageBytes) * pageBytes
}
