// The subject of a certificate as Kafka writes it: RFC 2253, most specific part first, like Java's
// X500Principal.getName(). Parsed from the DER encoding, because node:crypto does not report the
// types of values, and a library for it takes 23 MB of memory. Pure.

/** The attributes with short names in RFC 2253; Java writes others by number. */
const keywords: ReadonlyMap<string, string> = new Map([
  ['2.5.4.3', 'CN'],
  ['2.5.4.6', 'C'],
  ['2.5.4.7', 'L'],
  ['2.5.4.8', 'ST'],
  ['2.5.4.9', 'STREET'],
  ['2.5.4.10', 'O'],
  ['2.5.4.11', 'OU'],
  ['0.9.2342.19200300.100.1.1', 'UID'],
  ['0.9.2342.19200300.100.1.25', 'DC'],
])
const utf8String = 0x0c
const bmpString = 0x1e
/** DER string types; the numbers are PrintableString, T61String, IA5String and GeneralString. */
const textTags: readonly number[] = [utf8String, 0x13, 0x14, 0x16, 0x1b, bmpString]
const versionTag = 0xa0

/** A DER value. */
interface Value {
  readonly tag: number
  readonly content: Buffer
  /** Including tag and length. */
  readonly bytes: Buffer
}

/** @param certificate in DER, already accepted by OpenSSL. */
export function distinguishedName(certificate: Buffer): string {
  const { content: signed } = valueAt(valueAt(certificate, 0).content, 0)
  // The subject follows serial number, algorithm, issuer and validity; old certificates have no
  // version.
  const subject = valuesIn(signed).filter(({ tag }) => tag !== versionTag)[4]
  if (subject === undefined) throw new Error('the certificate has no subject')
  return valuesIn(subject.content)
    .map(({ content }) => valuesIn(content).map(attribute).join('+'))
    .toReversed()
    .join(',')
}

function attribute({ content }: Value): string {
  const type = valueAt(content, 0)
  const value = valueAt(content, type.bytes.length)
  const id = objectId(type.content)
  const keyword = keywords.get(id)
  if (keyword === undefined || !textTags.includes(value.tag)) {
    return `${keyword ?? id}=#${value.bytes.toString('hex')}`
  }
  return `${keyword}=${escaped(textOf(value))}`
}

/** Like Java 25. Older versions decode everything as UTF-8, which maps different names to one. */
function textOf({ tag, content }: Value): string {
  if (tag === bmpString) return Buffer.from(content).swap16().toString('utf16le')
  return content.toString(tag === utf8String ? 'utf8' : 'latin1')
}

function escaped(text: string): string {
  return text
    .replace(/[,=+<>#;"\\]/g, '\\$&')
    .replaceAll('\0', '\\00')
    .replace(/^[ \r]+|(?<![ \r])[ \r]+$/g, (spaces) => spaces.replace(/[ \r]/g, '\\$&'))
}

/**
 * Decodes an OID: seven bits per byte, and the eighth bit means that the number continues. The
 * first number holds the first two components.
 */
function objectId(bytes: Buffer): string {
  const numbers: bigint[] = []
  let number = 0n
  for (const byte of bytes) {
    number = number * 128n + BigInt(byte & 0x7f)
    if (byte >= 0x80) continue
    numbers.push(number)
    number = 0n
  }
  const [both = 0n, ...rest] = numbers
  const first = both < 80n ? both / 40n : 2n
  return [first, both - first * 40n, ...rest].join('.')
}

function valuesIn(der: Buffer): Value[] {
  const values: Value[] = []
  for (let at = 0; at < der.length;) {
    const value = valueAt(der, at)
    values.push(value)
    at += value.bytes.length
  }
  return values
}

function valueAt(der: Buffer, start: number): Value {
  const tag = der.readUInt8(start)
  const first = der.readUInt8(start + 1)
  // Up to 127 this byte is the length; from 128 on it gives the number of length bytes.
  const lengthBytes = first < 0x80 ? 0 : first - 0x80
  const from = start + 2 + lengthBytes
  const end = from + (first < 0x80 ? first : der.readUIntBE(start + 2, lengthBytes))
  return { tag, content: der.subarray(from, end), bytes: der.subarray(start, end) }
}
