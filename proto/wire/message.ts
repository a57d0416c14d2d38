// A message: a struct with a name, a range of versions, and the first flexible version (KIP-482).
// Creates the codec of a version on first use, so that the start of a node compiles none,
// and replaces it by generated code once that version has been used often.

import { EncodeError } from './errors.ts'
import type { Reader } from './reader.ts'
import { structCodec } from './struct.ts'
import type { Codec, FieldMap, Generation, Steps } from './type.ts'
import type { Infer, InferInput } from './types.ts'
import type { Writer } from './writer.ts'

/**
 * Reads, or writes, of a version before it gets generated code. For Fetch, generating takes about a
 * millisecond and saves at least a microsecond per use (bench/codecs.bench.ts, a 2-core VM).
 */
export const interpretedUses = 1000

export interface VersionRange {
  readonly min: number
  readonly max: number
}

export interface Message<Out, In> {
  readonly name: string
  readonly versions: VersionRange
  /** The first flexible version; above `versions.max` if there is none. */
  readonly flexibleSince: number
  readonly fields: FieldMap
  decode(reader: Reader, version: number): Out
  encode(writer: Writer, value: In, version: number): void
  /** The same in steps: other work may run whenever the generator yields. */
  decodeInSteps(reader: Reader, version: number): Steps<Out>
  encodeInSteps(writer: Writer, value: In, version: number): Steps<void>
}

export type Decoded<M> = M extends Message<infer Out, never> ? Out : never
export type Encodable<M> = M extends { encode(w: Writer, value: infer In, v: number): void }
  ? In
  : never

export interface MessageOptions {
  readonly name: string
  /** In Kafka's notation: '0-5', or '3' for a single version. */
  readonly versions: string
  /** '3+' or 'none'. */
  readonly flexible: string
}

export function versionRange(text: string): VersionRange {
  const [min, max] = text.split('-').map(Number)
  if (min === undefined || Number.isNaN(min)) throw new TypeError(`bad version range ${text}`)
  return { min, max: max ?? min }
}

export function message<const S extends FieldMap>(
  options: MessageOptions,
  fields: S,
): Message<Infer<S>, InferInput<S>> {
  const versions = versionRange(options.versions)
  const flexibleSince =
    options.flexible === 'none' ? Number.POSITIVE_INFINITY : Number.parseInt(options.flexible, 10)
  type GeneratedCodec = Required<Codec<Infer<S>, InferInput<S>>>

  /** Returns the look-up of codecs for one direction: a node needs few messages in both. */
  const codecsFor = (direction: Generation['direction']) => {
    const built: { codec: GeneratedCodec; usesLeft: number }[] = []
    return (version: number): GeneratedCodec | undefined => {
      const known = built[version]
      if (known !== undefined && (known.usesLeft === 0 || --known.usesLeft > 0)) return known.codec
      if (version < versions.min || version > versions.max) return undefined
      const context = { version, flexible: version >= flexibleSince }
      if (known === undefined) {
        const codec = structCodec(fields, context) as GeneratedCodec
        built[version] = { codec, usesLeft: interpretedUses }
        return codec
      }
      const generate = { direction, label: `${options.name}-v${version}` }
      known.codec = structCodec(fields, { ...context, generate }) as GeneratedCodec
      return known.codec
    }
  }
  const forReading = codecsFor('read')
  const forWriting = codecsFor('write')
  const readCodec = (reader: Reader, version: number): GeneratedCodec =>
    forReading(version) ?? reader.fail(`${options.name} has no version ${version}`)
  const writeCodec = (version: number): GeneratedCodec => {
    const codec = forWriting(version)
    if (codec === undefined) throw new EncodeError(`${options.name} has no version ${version}`)
    return codec
  }

  return {
    name: options.name,
    versions,
    flexibleSince,
    fields,
    decode: (reader, version) => readCodec(reader, version).read(reader),
    encode: (writer, value, version) => writeCodec(version).write(writer, value),
    decodeInSteps: (reader, version) => readCodec(reader, version).readInSteps(reader),
    encodeInSteps: (writer, value, version) => writeCodec(version).writeInSteps(writer, value),
  }
}
