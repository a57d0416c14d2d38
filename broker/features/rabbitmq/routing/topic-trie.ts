// The patterns of a topic exchange: `*` is one word, and `#` any number. A match visits each node
// at most once, with all positions in the key at which it can be reached as the bits of a number.
// So no pattern causes backtracking. Pure.

import { wordsOf } from '../../../queues/filter/wildcards.ts'

interface Node<T> {
  children: Map<string, Node<T>> | null
  values: Set<T> | null
}

export class TopicTrie<T> {
  readonly #root: Node<T> = { children: null, values: null }

  add(pattern: string, value: T): void {
    let node = this.#root
    for (const word of wordsOf(pattern)) {
      node.children ??= new Map()
      const child = node.children.get(word) ?? { children: null, values: null }
      node.children.set(word, child)
      node = child
    }
    node.values ??= new Set()
    node.values.add(value)
  }

  delete(pattern: string, value: T): void {
    const words = wordsOf(pattern)
    const empties = ({ children, values }: Node<T>, depth: number): boolean => {
      const word = words[depth]
      if (word === undefined) values?.delete(value)
      else {
        const child = children?.get(word)
        if (child !== undefined && empties(child, depth + 1)) children?.delete(word)
      }
      return !children?.size && !values?.size
    }
    empties(this.#root, 0)
  }

  /** Adds the values of matching patterns to `found`, and returns the number of steps taken. */
  match(key: string, found: T[]): number {
    const places = new Map<string, bigint>()
    let end = 1n
    for (const word of wordsOf(key)) {
      if (word !== '*' && word !== '#') places.set(word, (places.get(word) ?? 0n) | end)
      end <<= 1n
    }
    places.set('*', end - 1n)
    let steps = places.size
    const visit = ({ children, values }: Node<T>, at: bigint): void => {
      if (values !== null && at >= end) for (const value of values) found.push(value)
      if (children === null) return
      const rest = children.get('#')
      // All positions from the lowest one on.
      if (rest !== undefined) visit(rest, (end << 1n) - (at & -at))
      for (const word of (children.size < places.size ? children : places).keys()) {
        steps++
        const child = children.get(word)
        if (child === undefined) continue
        const before = at & (places.get(word) ?? 0n)
        if (before !== 0n) visit(child, before << 1n)
      }
    }
    visit(this.#root, 1n)
    return steps
  }
}
