// The text of a schema, with the lines that differ from another version.

import { h, type JSX } from 'preact'
import type { SubjectView } from '../../model.ts'
import { visible } from '../text/format.ts'

const tags = { '+': 'ins', '-': 'del', ' ': 'span' } as const

export function schemaText(runs: SubjectView['runs'], hasSigns: boolean): JSX.Element {
  const parts = runs.map(({ sign, lines }) => {
    const marked = hasSigns ? lines.map((line) => `${sign} ${line}`) : lines
    return h(tags[sign], null, visible(`${marked.join('\n')}\n`, true))
  })
  return h('pre', { class: 'schema' }, parts)
}
