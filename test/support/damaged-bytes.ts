// Damage for the input of decoders: bytes changed, removed, inserted and repeated.

import * as fc from 'fast-check'

type Damage =
  | { readonly kind: 'set'; readonly at: number; readonly byte: number }
  | { readonly kind: 'cut'; readonly at: number; readonly size: number }
  | { readonly kind: 'insert'; readonly at: number; readonly bytes: Uint8Array }
  | { readonly kind: 'repeat'; readonly at: number; readonly size: number }

const at = fc.nat(1_000_000)
const hostileByte = fc.oneof(fc.constantFrom(0, 1, 2, 0x7f, 0x80, 0xff), fc.nat(255))
export const damages: fc.Arbitrary<Damage> = fc.oneof(
  { weight: 4, arbitrary: fc.record({ kind: fc.constant('set'), at, byte: hostileByte }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('cut'), at, size: fc.nat(20) }) },
  {
    weight: 1,
    arbitrary: fc.record({
      kind: fc.constant('insert'),
      at,
      bytes: fc.uint8Array({ maxLength: 8 }),
    }),
  },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('repeat'), at, size: fc.nat(40) }) },
)

export function damaged(original: Buffer, damage: Damage): Buffer {
  const position = original.length === 0 ? 0 : damage.at % original.length
  const before = original.subarray(0, position)
  switch (damage.kind) {
    case 'set': {
      const changed = Buffer.from(original)
      if (changed.length > 0) changed[position] = damage.byte
      return changed
    }
    case 'cut':
      return Buffer.concat([before, original.subarray(position + damage.size)])
    case 'insert':
      return Buffer.concat([before, damage.bytes, original.subarray(position)])
    case 'repeat': {
      const repeated = original.subarray(position, position + damage.size)
      return Buffer.concat([before, repeated, original.subarray(position)])
    }
    default:
      damage satisfies never
      return original
  }
}
