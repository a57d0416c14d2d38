// Compares all the messages of both brokers as multisets: what Samsa lacks, what it has besides,
// and what it has twice. Signs are asked only after this, so none excuses a loss by its history.
// Pure.

import { type Copy, isSame, type Reply, type Situation } from './situation.ts'
import type { Table } from './steps.ts'

export interface Balance {
  /** RabbitMQ has them, and Samsa does not. */
  readonly lost: readonly Copy[]
  readonly surplus: readonly Copy[]
  /** Those of the surplus that Samsa has more than once. Nothing excuses them. */
  readonly duplicates: readonly Copy[]
}

export function balanceOf(situation: Situation): Balance {
  const { copies } = situation
  if (copies === undefined) throw new Error('the messages of the brokers have not been counted')
  const [lost, surplus] = [[...copies.theirs], [...copies.ours]]
  const isTwice = (copy: Copy) => copies.ours.filter((one) => isSame(one, copy)).length > 1
  cancel(lost, surplus, isSame)
  // STOMP tells only the first death.
  cancel(lost, surplus, (a, b) => a.queue === b.queue && a.body === b.body)
  const duplicates = surplus.filter((copy) => copy.body !== null && isTwice(copy))
  // What nobody can read is rather a message that no client has got yet.
  surplus.sort((a, b) => Number(wasDelivered(a, situation)) - Number(wasDelivered(b, situation)))
  cancel(lost, surplus, (a, b) => a.queue === b.queue && (a.body === null || b.body === null))
  return {
    lost: withoutLettersOf(surplus, lost),
    surplus: withoutLettersOf(lost, surplus),
    duplicates,
  }
}

function cancel(lost: Copy[], surplus: Copy[], isPair: (a: Copy, b: Copy) => boolean): void {
  for (const copy of lost.slice()) {
    const index = surplus.findIndex((one) => isPair(copy, one))
    if (index < 0) continue
    surplus.splice(index, 1)
    lost.splice(lost.indexOf(copy), 1)
  }
}

/** If a message has died at only one broker, that death is to be explained, and not its letter. */
function withoutLettersOf(living: readonly Copy[], copies: readonly Copy[]): Copy[] {
  const isOriginal = (one: Copy, { body, deaths }: Copy) =>
    one.body === body && one.deaths.length < deaths.length && deaths.includes(one.queue)
  return copies.filter((copy) => !living.some((one) => isOriginal(one, copy)))
}

/** A client has got it before the last step, from one of these consumers if any are named. */
export function wasDelivered({ body }: Copy, { played }: Situation, ...sources: string[]): boolean {
  const got = played.flatMap(({ response, heard }) =>
    sources.length > 0
      ? sources.flatMap((one) => heard[one] ?? [])
      : [response ?? {}, ...Object.values(heard).flat()],
  )
  return got.some((one) => one.body !== undefined && copyOf('', one).body === body)
}

export function copyOf(queue: string, message: Reply): Copy {
  const encoding = message['payload_encoding'] === 'base64' ? 'base64' : 'utf8'
  const text = message.body ?? Buffer.from(String(message['payload']), encoding).toString()
  // The management API may have cut off the padding.
  return { queue, body: text.replace(/\.+$/, ''), deaths: deathsIn(headersOf(message)) }
}

/** Its properties are beside the body, but for the management API; its headers only in STOMP. */
export function headersOf(message: Reply): Table {
  return message.headers ?? (message['properties'] as Reply | undefined)?.headers ?? message
}

function deathsIn(headers: Table): string[] {
  const first = headers['x-first-death-queue']
  if (typeof first !== 'string') return []
  const tables = Array.isArray(headers['x-death']) ? (headers['x-death'] as Table[]) : []
  const all = tables.flatMap(({ queue, count }) => Array(Number(count)).fill(queue) as string[])
  return [...all.toSpliced(all.indexOf(first), 1).sort(), first]
}
