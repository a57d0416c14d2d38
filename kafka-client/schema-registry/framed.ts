// Confluent's wire format for records with a schema: a zero byte, the schema id as an int32, then
// the payload. Pure.

const idBytes = 4
const headBytes = 1 + idBytes

/** Undefined for bytes that are not in this format. */
export function schemaIdOf(bytes: Buffer | null): number | undefined {
  if (bytes === null || bytes.length < headBytes || bytes[0] !== 0) return undefined
  const id = bytes.readInt32BE(1)
  return id > 0 ? id : undefined
}

export function withoutFrame(bytes: Buffer): Buffer {
  return bytes.subarray(headBytes)
}

export function framed(id: number, bytes: Buffer): Buffer {
  const whole = Buffer.allocUnsafe(headBytes + bytes.length)
  whole[0] = 0
  whole.writeInt32BE(id, 1)
  bytes.copy(whole, headBytes)
  return whole
}
