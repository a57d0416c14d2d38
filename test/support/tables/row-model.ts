// The form of generated records, whatever their format, and values for all formats.

import type { Primitive } from '@samsa/proto/schema/rows'
import type { Random } from '../../simulation/shared/random.ts'

/** What an encoder takes, and what the row must have for it. */
export type Sample = [input: unknown, expected: unknown]

export interface Leaf {
  readonly kind: 'leaf'
  /** As the format writes it. */
  readonly schema: unknown
  readonly type: Primitive
  readonly sample: (random: Random) => Sample
  /** What it may become in a later version. */
  readonly wider?: Leaf | undefined
}

export interface Member {
  readonly name: string
  readonly earlierNames: readonly string[]
  readonly number: number
  readonly isOptional: boolean
  readonly shape: Shape
}

export interface Struct {
  readonly kind: 'struct'
  readonly name: string
  readonly members: readonly Member[]
}

export type Shape = Leaf | Struct | { readonly kind: 'list' | 'map'; readonly of: Shape }

export interface Format {
  readonly leaves: readonly Leaf[]
  /** Valid names that may trouble a reader or a writer. */
  readonly oddNames: readonly string[]
  /** What identifies a renamed field; without it, none is renamed. */
  readonly identity?: 'aliases' | 'number'
  readonly text: (root: Struct) => string
  /** The key and the value by which the encoder takes a member. `input` is null for none. */
  readonly entry: (member: Member, input: unknown) => [string, unknown]
  readonly encoder: (root: Struct) => (input: object) => Buffer
}

export function leaf(schema: unknown, type: Primitive, sample: Leaf['sample'], wider?: Leaf): Leaf {
  return { kind: 'leaf', schema, type, sample, wider }
}

/** `toInput` and `toExpected` convert a drawn value. */
export function drawn<T>(
  draw: (random: Random) => T,
  toInput: (value: T) => unknown = (value) => value,
  toExpected: (value: T) => unknown = (value) => value,
): Leaf['sample'] {
  return (random) => {
    const value = draw(random)
    return [toInput(value), toExpected(value)]
  }
}

/** Of every length, and often at the ends of the range, which are included. */
export function between(low: bigint, high: bigint): (random: Random) => bigint {
  return (random) => {
    if (random.chance(0.15)) return random.pick([low, high])
    let bits = 0n
    for (let count = random.integer(0, 16); count > 0; count--) {
      bits = bits * 256n + BigInt(random.integer(0, 255))
    }
    return low < 0n && random.chance(0.5) ? -(bits % (1n - low)) : bits % (high + 1n)
  }
}

const signed = (bits: bigint) => between(-(2n ** (bits - 1n)), 2n ** (bits - 1n) - 1n)
const pieces = ['a', 'Z', ' ', '"', '\\', '\n', '\0', 'é', '漢', '😀', '\ufffd', '\ufeff', '1e999']

export const draws = {
  boolean: (random: Random) => random.chance(0.5),
  int: (random: Random) => Number(signed(32n)(random)),
  long: signed(64n),
  float: (random: Random) => Math.fround(draws.double(random)),
  double: (random: Random) => random.between(-1, 1) * 10 ** random.integer(-20, 20),
  string: (random: Random) => random.some(pieces, 0.25).join(''),
  binary: (random: Random, length = random.integer(0, 9)) =>
    Buffer.from(Array.from({ length }, () => random.integer(0, 255))),
  /** The years 1 to 9999, which all readers of tables can show. */
  days: (random: Random) => Number(between(-719_162n, 2_932_896n)(random)),
  millis: between(-62_135_596_800_000n, 253_402_300_799_999n),
  micros: between(-62_135_596_800_000_000n, 253_402_300_799_999_999n),
}

/** The whole seconds, and the microseconds after them. */
export function secondsAndMicros(micros: bigint): [bigint, number] {
  const part = ((micros % 1_000_000n) + 1_000_000n) % 1_000_000n
  return [(micros - part) / 1_000_000n, Number(part)]
}
