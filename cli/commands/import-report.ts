// What an import into a running cluster has found: a table of counts, and a line for each remark.

import { visible } from '@samsa/base/text'
import { type Io, write } from '../command/io.ts'
import { printTable } from '../format/print.ts'

export interface Item {
  readonly kind: 'topic' | 'group' | 'user' | 'acl' | 'option'
  readonly name: string
  readonly outcome: 'new' | 'exists' | 'left out' | 'failed' | 'note'
  readonly remark: string | null
}

export const aclsPerRequestMax = 1_000

export function leftOut(kind: Item['kind'], name: string, remark: string): Item {
  return { kind, name, outcome: 'left out', remark }
}

export async function report(io: Io, items: readonly Item[], more: readonly string[] = []) {
  const count = (title: string, desired: Item['outcome']) => ({
    title,
    value: ([, all]: [string, Item[]]) => all.filter(({ outcome }) => outcome === desired).length,
  })
  await printTable<[string, Item[]]>(
    io,
    [
      { title: 'KIND', value: ([kind]) => kind },
      count('NEW', 'new'),
      count('EXISTING', 'exists'),
      count('LEFT-OUT', 'left out'),
    ],
    [...Map.groupBy(items, ({ kind }) => kind)],
  )
  const labelOf = (outcome: Item['outcome']) => (/^(new|exists)$/.test(outcome) ? 'note' : outcome)
  const remarks = items.flatMap(({ kind, name, outcome, remark }) =>
    remark === null ? [] : `${labelOf(outcome)}: ${kind} '${name}': ${remark}`,
  )
  await write(io.stdout, [...remarks, ...more].map((line) => `${visible(line)}\n`).join(''))
}
