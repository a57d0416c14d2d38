// A row's type as one line, as in `{id: long, tags: [string], counts: <string, int>}`.

import type { RowType } from '@samsa/proto/schema/rows'

export function outline(type: RowType): string {
  if (typeof type === 'string') return type
  if (type.type === 'list') return `[${outline(type.element)}]`
  if (type.type === 'map') return `<${type.key}, ${outline(type.value)}>`
  return `{${type.fields.map((one) => `${one.name}: ${outline(one.type)}`).join(', ')}}`
}
