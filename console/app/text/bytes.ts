// Bytes of records: from base64, as text, and as the lines of a hexadecimal dump. Pure.

export function fromBase64(text: string): Uint8Array {
  const binary = atob(text)
  return Uint8Array.from(binary, (one) => one.charCodeAt(0))
}

/** Undefined for invalid UTF-8. Unless `isWhole`, an incomplete last character is dropped. */
export function textOf(bytes: Uint8Array, isWhole = false): string | undefined {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes, {
      stream: !isWhole,
    })
  } catch {
    return undefined
  }
}

export const hexLineBytes = 16

/** Formats bytes like `hexdump -C`: offset, hex digits, characters. */
export function hexLines(bytes: Uint8Array, linesMax: number): string {
  const lines: string[] = []
  for (let at = 0; at < bytes.length && lines.length < linesMax; at += hexLineBytes) {
    const line = [...bytes.subarray(at, at + hexLineBytes)]
    const digits = line.map((one) => one.toString(16).padStart(2, '0'))
    const left = digits.slice(0, 8).join(' ').padEnd(23)
    const right = digits.slice(8).join(' ').padEnd(23)
    const shown = line.map((one) => (one >= 0x20 && one < 0x7f ? String.fromCharCode(one) : '.'))
    lines.push(`${at.toString(16).padStart(8, '0')}  ${left}  ${right}  ${shown.join('')}`)
  }
  return lines.join('\n')
}
