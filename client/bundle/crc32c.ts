// CRC-32C in plain JavaScript, sixteen bytes at a step. In the built client it stands in for
// proto/record/crc32c.ts, whose native modules no bundler can take along.

const polynomial = 0x82f6_3b78

/** Sixteen tables: the checksum of each byte, followed by zero to fifteen zero bytes. */
const tables = new Int32Array(16 * 256)
const at = (index: number) => tables[index] as number
for (let index = 0; index < tables.length; index++) {
  let crc = index < 256 ? index : at(index - 256)
  for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? polynomial : 0)
  tables[index] = crc
}

export function crc32c(buffer: Buffer, start = 0, end = buffer.length, before = 0): number {
  const words = new DataView(buffer.buffer, buffer.byteOffset, buffer.length)
  let crc = ~before
  let position = start
  for (; position + 16 <= end; position += 16) {
    // The word that depends on the step before comes last, so that the others need not wait.
    crc =
      ofWord(words.getInt32(position + 12, true), 0) ^
      ofWord(words.getInt32(position + 8, true), 4 * 256) ^
      ofWord(words.getInt32(position + 4, true), 8 * 256) ^
      ofWord(words.getInt32(position, true) ^ crc, 12 * 256)
  }
  for (; position < end; position++) crc = at((crc ^ words.getUint8(position)) & 255) ^ (crc >>> 8)
  return ~crc >>> 0
}

function ofWord(word: number, table: number): number {
  return (
    at(table + 768 + (word & 255)) ^
    at(table + 512 + ((word >>> 8) & 255)) ^
    at(table + 256 + ((word >>> 16) & 255)) ^
    at(table + (word >>> 24))
  )
}
