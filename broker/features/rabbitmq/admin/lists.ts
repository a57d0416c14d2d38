// The query parameters of RabbitMQ's lists: `name`, `use_regex`, `sort`, `sort_reverse`, `page`,
// `page_size` and `columns`.

import { integers, objectOf, wholeNumber } from '@samsa/base/json-shape'
import { type Call, isSet, Response } from './call.ts'
import { ApiError } from './errors.ts'
import { pageSizeMax } from './limits.ts'
import { parsed, shortText } from './shapes.ts'

type Named = { readonly name: string }

const orderShape = objectOf({}, { sort: shortText })
const pageShape = objectOf({ page: wholeNumber }, { page_size: integers(1, pageSizeMax) })

/** `view` gets only the items whose names match. */
export async function listed<T extends Named>(
  call: Call,
  all: readonly T[],
  view: (items: T[]) => object[] | Promise<object[]> = (items) => items,
): Promise<unknown> {
  const query = Object.fromEntries(call.query)
  const { sort } = parsed(orderShape, query)
  const rows = await view(await matching(call, all))
  const order = sort === undefined ? ['vhost', 'name'] : [sort]
  for (const path of order.toReversed()) rows.sort(byField(path.split('.')))
  if (isSet(call, 'sort_reverse')) rows.reverse()
  if (!call.query.has('page')) return rows
  const { page, page_size: size = 100 } = parsed(pageShape, query)
  const pages = Math.ceil(rows.length / size)
  const last = Math.max(1, pages)
  if (page < 1 || page > last) throw new ApiError(400, `page must be from 1 to ${last}`)
  const items = rows.slice((page - 1) * size, page * size)
  return new Response(200, {
    items: withColumns(call, items),
    item_count: items.length,
    filtered_count: rows.length,
    total_count: all.length,
    page,
    page_size: size,
    page_count: pages,
  })
}

async function matching<T extends Named>(call: Call, all: readonly T[]): Promise<T[]> {
  const search = call.query.get('name') ?? ''
  if (!isSet(call, 'use_regex')) {
    const lower = search.toLowerCase()
    return all.filter(({ name }) => name.toLowerCase().includes(lower))
  }
  const names = all.map(({ name }) => name)
  const { problem, texts } = await call.services.matchPattern(`(?is).*(?:${search}).*`, names)
  if (problem !== null) throw new ApiError(400, `name is not a pattern of RE2: ${problem}`)
  const matched = new Set(texts)
  return all.filter(({ name }) => matched.has(name))
}

function byField(path: readonly string[]) {
  const keyOf = (row: unknown) => {
    const value = path.reduce((inner, key) => Object(inner)[key], row)
    return typeof value === 'object' ? '' : ((value ?? '') as string | number)
  }
  return (a: object, b: object) => {
    const [first, second] = [keyOf(a), keyOf(b)]
    return first < second ? -1 : Number(first > second)
  }
}

/** Of one object, or of each in a list. A column `a.b` selects all of `a`. */
export function withColumns({ query }: Call, json: unknown): unknown {
  const paths = query.get('columns')
  if (!paths || !json) return json
  const columns = new Set(paths.split(',').map((path) => path.split('.')[0]))
  const select = (row: object) =>
    Object.fromEntries(Object.entries(row).filter(([key]) => columns.has(key)))
  return Array.isArray(json) ? json.map(select) : select(json)
}
