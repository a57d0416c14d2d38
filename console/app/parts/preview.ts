// Previews that the server computes, for dialogs with two steps: Preview, then the change.

import { Fragment, h, type JSX } from 'preact'
import { useState } from 'preact/hooks'
import { send } from '../server.ts'
import { count, visible } from '../text/format.ts'
import { sentence } from './elements.ts'

export interface Previewing<T> {
  /** The preview of exactly the present input; undefined if there is none. */
  readonly found: T | undefined
  /** The dialog's action: loads the preview, or applies it if there is one. */
  readonly step: (apply: (found: T) => Promise<void>) => Promise<'stay' | undefined>
}

export function usePreview<T>(path: string, input: object): Previewing<T> {
  const [last, setLast] = useState<{ readonly inputJson: string; readonly found: T }>()
  const inputJson = JSON.stringify(input)
  const found = last?.inputJson === inputJson ? last.found : undefined
  const step: Previewing<T>['step'] = async (apply) => {
    if (found === undefined) {
      setLast({ inputJson, found: await send<T>(path, input) })
      return 'stay'
    }
    try {
      await apply(found)
    } catch (error) {
      // The cluster is not as it was previewed, or a part of the change was made.
      setLast(undefined)
      throw error
    }
    return undefined
  }
  return { found, step }
}

export function warning(text: string): JSX.Element {
  return h('p', { key: text, class: 'failure' }, visible(sentence(text)))
}

const shownMax = 200

/** A table of what changes in each partition. */
export function changeTable(
  titles: readonly [from: string, to: string],
  rows: readonly (readonly [partition: string, from: string, to: string])[],
): JSX.Element {
  const head = titles.map((one) => h('th', { key: one, scope: 'col', class: 'number' }, one))
  const body = rows
    .slice(0, shownMax)
    .map(([partition, from, to]) =>
      h(
        'tr',
        { key: partition },
        h('td', { class: 'name' }, partition),
        h('td', { class: 'number' }, from),
        h('td', { class: 'number' }, to),
      ),
    )
  const more = rows.length - shownMax
  return h(
    Fragment,
    null,
    h(
      'table',
      { 'aria-label': 'Changes' },
      h('thead', null, h('tr', null, h('th', { scope: 'col' }, 'Partition'), head)),
      h('tbody', null, body),
    ),
    more > 0 ? h('p', { class: 'muted' }, `and ${count(more)} more`) : null,
  )
}
