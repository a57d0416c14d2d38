// How the values of a broker's configuration are read, wherever they are set. Types only.

import type { ConfigValue } from './value.ts'

/** Each method throws for a key that no table has. */
export interface TypedValues {
  get(name: string): ConfigValue
  /** False if the key has its default. */
  isSet(name: string): boolean
  /** Whether it is set in the node's file, or dynamically for this node alone. */
  isSetForNode(name: string): boolean
  flag(name: string): boolean
  string(name: string): string | null
  list(name: string): readonly string[]
  number(name: string): number
  numberOrNull(name: string): number | null
}
