// Reads the HTTP status of an answer, to say why a proxy between two nodes refuses a call. Of
// HTTP/2's header compression (RFC 7541) it knows only what a first `:status` needs. Pure.

/** Entries 8 to 14 of the static table. */
const indexed = [200, 204, 206, 304, 400, 404, 500]
const firstIndex = 8

export function refusedWith(status: number): string {
  return `the peer answers with HTTP status ${status}: is a proxy between the nodes?`
}

/** Null unless the bytes begin an answer of HTTP/1. */
export function statusOfHttp1(bytes: Buffer): number | null {
  const status = /^HTTP\/1\.[01] (\d{3})/.exec(bytes.toString('latin1', 0, 12))?.[1]
  return status === undefined ? null : Number(status)
}

/** Of the first header block of a connection; null if it has another form. */
export function statusOfHeaders(block: Buffer): number | null {
  let at = 0
  // Updates of the table's size come first.
  while (((block[at] ?? 0) & 0xe0) === 0x20) {
    if (block[at++] === 0x3f) while ((block[at++] ?? 0) >= 0x80);
  }
  const [first = 0, size = 0] = block.subarray(at, at + 2)
  if (first >= 0x80) return indexed[first - 0x80 - firstIndex] ?? null
  const name = first & (first >= 0x40 ? 0x3f : 0x0f)
  if (indexed[name - firstIndex] === undefined) return null
  const value = block.subarray(at + 2, at + 2 + (size & 0x7f))
  const digits = size >= 0x80 ? huffmanDigits(value) : value.toString('latin1')
  return /^\d{3}$/.test(digits) ? Number(digits) : null
}

/** The codes of 0 to 2 are 00000 to 00010; those of 3 to 9 are 011001 to 011111. */
function huffmanDigits(bytes: Buffer): string {
  const bits = Array.from(bytes, (byte) => byte.toString(2).padStart(8, '0')).join('')
  const codes = bits.match(/000[01]{2}|011[01]{3}/gy) ?? []
  return codes.map((code) => Number.parseInt(code, 2) - (code.length === 6 ? 22 : 0)).join('')
}
