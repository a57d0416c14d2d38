// Links to exchanges, and the arguments of exchanges and bindings.

import { h, type JSX } from 'preact'
import { pathTo } from '../address.ts'
import { name } from './elements.ts'

/** An exchange has no page of its own: the link leads to its bindings. */
export function exchangeLink(vhost: string, exchange: string): JSX.Element {
  const query = new URLSearchParams({ vhost, exchange })
  const href = `${pathTo('queues', 'bindings')}?${query.toString()}`
  return h('a', { href }, exchange === '' ? h('i', null, 'default') : name(exchange))
}

export function argumentsText(values: object): string {
  return Object.keys(values).length === 0 ? '–' : JSON.stringify(values)
}
