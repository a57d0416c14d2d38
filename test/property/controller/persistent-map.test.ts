// The persistent map compared with a plain Map, version by version.

import {
  changedValues,
  MapDraft,
  PersistentMap,
  sumOf,
} from '@samsa/controller/image/persistent-map'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'

const changes = fc.array(
  fc.tuple(fc.string({ maxLength: 3 }), fc.option(fc.integer(), { nil: undefined })),
)

const byValue = (a: number, b: number) => a - b

function sorted<V>(entries: Iterable<[string, V]>): [string, V][] {
  return [...entries].sort(([a], [b]) => (a < b ? -1 : Number(a > b)))
}

const amountOf = (value: number, key: string) => value + key.length

describe('PersistentMap', () => {
  const byDigits = (value: number) => String(value).split('')

  it('finds values by a secondary key as a search does, in new and old versions', async () => {
    await fc.assert(
      fc.property(fc.array(fc.tuple(changes, fc.boolean())), (rounds) => {
        const versions = [PersistentMap.empty<string, number>()]
        const check = (map: PersistentMap<string, number>) => {
          for (const digit of '07-x') {
            const found = [...map.values()].filter((value) => String(value).includes(digit))
            expect(map.valuesBy(byDigits, digit)).toEqual(found)
          }
        }
        for (const [round, isSearched] of rounds) {
          const map = (versions.at(-1) as PersistentMap<string, number>).with(new Map(round))
          versions.push(map)
          if (isSearched) check(map)
        }
        versions.forEach(check)
      }),
    )
  })

  it('indexes only a small part again after a change', () => {
    let calls = 0
    const counted = (value: number) => (calls++, [String(value)])
    const all = new Map(Array.from({ length: 25_600 }, (_, index) => [`key-${index}`, index]))
    const map = PersistentMap.empty<string, number>().with(all)
    expect([map.valuesBy(counted, '7'), calls]).toEqual([[7], all.size])
    calls = 0
    expect(map.with(new Map([['new', -1]])).valuesBy(counted, '-1')).toEqual([-1])
    expect(calls).toBeLessThan(all.size / 100)
  })

  it('has the same changed values as plain maps', async () => {
    await fc.assert(
      fc.property(changes, changes, (first, second) => {
        const before = PersistentMap.empty<string, number>().with(new Map(first))
        const after = before.with(new Map(second))
        const only = (one: typeof before, other: typeof before) =>
          [...one].filter(([key, value]) => other.get(key) !== value).map(([, value]) => value)
        for (const from of [before, new Map(before)]) {
          const { removed, added } = changedValues(from, after)
          expect(removed.sort(byValue)).toEqual(only(before, after).sort(byValue))
          expect(added.sort(byValue)).toEqual(only(after, before).sort(byValue))
        }
      }),
    )
  })

  it('matches a Map after the same changes, and leaves older versions unchanged', async () => {
    await fc.assert(
      fc.property(fc.array(changes), (rounds) => {
        const model = new Map<string, number>()
        let map = PersistentMap.empty<string, number>()
        const versions: [PersistentMap<string, number>, [string, number][]][] = []
        for (const round of rounds) {
          const draft = new MapDraft(map)
          for (const [key, value] of round) {
            if (value === undefined) {
              model.delete(key)
              draft.delete(key)
            } else {
              model.set(key, value)
              draft.set(key, value)
            }
            expect(draft.get(key)).toBe(model.get(key))
          }
          map = draft.finish()
          expect(sumOf(map, amountOf)).toBe(sumOf(model, amountOf))
          versions.push([map, sorted(model)])
        }
        for (const [version, entries] of versions) {
          expect(sorted(version)).toEqual(entries)
          expect(version.size).toBe(entries.length)
          expect(sorted([...version.keys()].map((key) => [key, version.get(key)]))).toEqual(entries)
          expect(new Set(version.values())).toEqual(new Set(entries.map(([, value]) => value)))
        }
      }),
    )
  })

  it('spreads keys over its buckets, so that a change copies few entries', () => {
    const keys = Array.from({ length: 25_600 }, (_, index): [string, number] => [
      `topic-${index}`,
      index,
    ])
    const map = PersistentMap.empty<string, number>().with(new Map(keys))
    expect(map.size).toBe(25_600)
    expect(map.largestBucket).toBeLessThan(200)
    const numbers = PersistentMap.empty<number, number>().with(
      new Map(keys.map(([, id]) => [id, id])),
    )
    expect(numbers.largestBucket).toBeLessThan(200)
  })
})
