// What became of a message. Loaded on request, because it is found by a scan of all traces.

import { h, type JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { Trace as Traced, TracedEvent } from '../../model.ts'
import { failure } from '../parts/elements.ts'
import { useApi } from '../server.ts'
import { time, visible } from '../text/format.ts'

export function Trace({ path }: { readonly path: string }): JSX.Element {
  const [isRequested, setAsked] = useState(false)
  const { data, error, reload } = useApi<Traced>(isRequested ? path : null)
  const onClick = isRequested ? reload : () => setAsked(true)
  return h(
    'section',
    { class: 'bytes' },
    h(
      'header',
      null,
      h('h3', null, 'Trace'),
      h('span', { class: 'space' }),
      h(
        'button',
        { type: 'button', class: 'quiet', onClick },
        isRequested ? 'Reload' : 'Show trace',
      ),
    ),
    failure(error),
    data?.events.length ? h('dl', { class: 'headers' }, data.events.map(line)) : null,
    isRequested && error === undefined ? h('p', { class: 'hint' }, hintOf(data)) : null,
  )
}

function hintOf(trace: Traced | undefined): string {
  if (trace === undefined) return 'Searching…'
  if (!trace.isComplete) return 'There are too many traces to search here: use samsa message trace.'
  if (trace.events.length > 0) return ''
  return 'No events. With queue.trace.sample=1 the topic of a queue traces every message.'
}

function line({ time: at, event, ...details }: TracedEvent): JSX.Element {
  const words = [event, ...Object.entries(details).map((entry) => entry.join(' '))]
  return h(
    'div',
    null,
    h('dt', null, time(Date.parse(at), Date.now(), true)),
    h('dd', null, visible(words.join(', '))),
  )
}
