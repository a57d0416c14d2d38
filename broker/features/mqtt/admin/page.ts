// Fills one page of a sorted list, up to its limits.

import type { MqttPage } from '@samsa/proto/kafka/mqtt-admin'

/** Of a page; for sessions, of each broker's part of it. */
export const pageItemsMax = 500
/** A page ends with the item that passes this length of JSON. */
const pageCharsMax = 512 * 1024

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
