// Finds the filters that match a name, without visiting the others. Each filter has a value for
// each of its subscribers. Pure.

import { SmallMap } from './small-map.ts'

interface Level<Key, Value extends object> {
  children: SmallMap<string, Level<Key, Value>> | null
  subscribers: SmallMap<Key, Value> | null
}

export class FilterTrie<Key, Value extends object> {
  readonly #root: Level<Key, Value> = { children: null, subscribers: null }

  set(filter: string, key: Key, value: Value): void {
    let level = this.#root
    for (const text of filter.split('/')) {
      level.children ??= new SmallMap()
      const child = level.children.get(text) ?? { children: null, subscribers: null }
      level.children.set(text, child)
      level = child
    }
    level.subscribers ??= new SmallMap()
    level.subscribers.set(key, value)
  }

  delete(filter: string, key: Key): void {
    const texts = filter.split('/')
    const leavesEmpty = (level: Level<Key, Value> | undefined, depth: number): boolean => {
      if (level === undefined) return false
      const text = texts[depth]
      if (text === undefined) level.subscribers?.delete(key)
      else if (leavesEmpty(level.children?.get(text), depth + 1)) level.children?.delete(text)
      if (level.subscribers?.size === 0) level.subscribers = null
      return level.subscribers === null && !level.children?.size
    }
    leavesEmpty(this.#root, 0)
  }

  hasFirstLevel(text: string): boolean {
    return this.#root.children?.get(text) !== undefined
  }

  /** The subscribers of each filter that matches. */
  match(name: string): SmallMap<Key, Value>[] {
    const found: SmallMap<Key, Value>[] = []
    this.#collect(this.#root, name, 0, found)
    return found
  }

  #collect(
    level: Level<Key, Value>,
    name: string,
    at: number,
    found: SmallMap<Key, Value>[],
  ): void {
    const { children, subscribers } = level
    if (at > name.length && subscribers !== null) found.push(subscribers)
    if (children === null) return
    const takesWildcards = at > 0 || name[0] !== '$'
    const rest = takesWildcards && children.get('#')?.subscribers
    if (rest) found.push(rest)
    if (at > name.length) return
    const slash = name.indexOf('/', at)
    const end = slash === -1 ? name.length : slash
    const exact = children.get(name.slice(at, end))
    if (exact) this.#collect(exact, name, end + 1, found)
    const single = takesWildcards && children.get('+')
    if (single) this.#collect(single, name, end + 1, found)
  }

  /** The subscribers of each filter. */
  *all(level = this.#root): Generator<SmallMap<Key, Value>> {
    if (level.subscribers !== null) yield level.subscribers
    for (const child of level.children?.values() ?? []) yield* this.all(child)
  }
}
