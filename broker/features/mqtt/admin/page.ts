// Fills one page of a sorted list, up to its limits.

import type { MqttPage } from '@samsa/proto/kafka/mqtt-admin'
import { pageCharsMax, pageItemsMax } from './limits.ts'

export async function firstPage<Item>(
  all: Iterable<Item> | AsyncIterable<Item>,
  keyOf: (item: Item) => string,
): Promise<MqttPage<Item>> {
  const items: Item[] = []
  let chars = 0
  let last = ''
  for await (const item of all) {
    if (items.length === pageItemsMax || chars > pageCharsMax) return { items, next: last }
    items.push(item)
    chars += JSON.stringify(item).length
    last = keyOf(item)
  }
  return { items, next: null }
}
