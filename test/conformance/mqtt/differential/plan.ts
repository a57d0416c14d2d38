// Turns a sequence into the moves that both brokers get. It follows sessions and subscriptions as
// far as the barriers and the list of differences need them, and predicts no answer. Pure.

import { groups, matches, names } from './names.ts'
import { type Oddity, oddities } from './oddities.ts'
import type { Login, Message, Sequence, Step, Subscription, Unreleased } from './steps.ts'

export interface Session {
  readonly login: Login
  readonly isOnline: boolean
  readonly subscriptions: readonly (Subscription & { readonly id?: number })[]
  /** Names of which it may have a delivery that it has not acknowledged. */
  readonly held: readonly { readonly name: string; readonly isRetained: boolean }[]
  /** The will, until it is sent or discarded. */
  readonly will: Message | undefined
}

export interface Move {
  readonly step: Exclude<Step, { type: 'reconnect' | 'burst' }>
  /** By client, before and after the step. */
  readonly before: readonly (Session | undefined)[]
  readonly after: readonly (Session | undefined)[]
  /** What the step may publish, also as a will. */
  readonly messages: readonly Message[]
}

/** The message that a client has not released. The client must not get it itself. */
export const interrupted: Message = { name: 'x/~/a', qos: 2 }
/** More than a backlog keeps apart. */
const burstRounds = 70

export function plan(sequence: Sequence, isAvoided: (move: Move) => boolean): Move[] {
  const logins = [...sequence.logins]
  const moves: Move[] = []
  let sessions: Move['before'] = logins.map(() => undefined)
  let hasBurst = false
  const add = (step: Move['step']) => {
    const move = moveOf(step, sessions)
    if (isAvoided(move) || isChance(move)) return false
    moves.push(move)
    sessions = move.after
    if (step.type === 'connect') logins[step.who] = step.login
    return true
  }
  const connect = (who: number, login = logins[who], unreleased?: Unreleased) => {
    if (login === undefined) return false
    // A window that is full would hold up the barrier.
    const fitted = fitLogin(hasBurst ? { ...login, acks: 'all' } : login)
    const step = { type: 'connect', who, login: fitted } as const
    const isApt = unreleased !== undefined && canInterrupt(sessions[who], step.login)
    return add(isApt ? { ...step, unreleased } : step)
  }
  for (const step of sequence.steps) {
    const { who } = step
    if (step.type === 'connect') connect(who, step.login)
    else if (step.type === 'reconnect') connect(who, logins[who], step.unreleased)
    else if (step.type === 'stranger') add(step)
    else if (sessions[who]?.isOnline || connect(who)) {
      const fitted =
        step.type === 'burst' ? burst(step, sessions) : fit(step, sessions[who] as Session)
      if (fitted !== null && add(fitted) && step.type === 'burst') hasBurst = true
    }
  }
  // What is still queued or unacknowledged shows when its client returns.
  for (const [who, session] of sessions.entries()) {
    if (!session?.login.isKept || (session.isOnline && session.held.length === 0)) continue
    if (session.isOnline && !add({ type: 'disconnect', who, how: 'normal' })) continue
    connect(who, { ...session.login, isClean: false })
  }
  return moves
}

/**
 * Whether a message is too large for only some members of a group, of which the server picks one.
 */
function isChance({ before, messages }: Move): boolean {
  return groups.some((group) => {
    const members = membersOf(before, group)
    const isLarge = messages.some(({ name, size }) => name === group.name && size === 'large')
    return (
      isLarge && members.length > 1 && members.some((who) => before[who]?.login.limit === 'size')
    )
  })
}

function canInterrupt(session: Session | undefined, next: Login): boolean {
  if (!session?.isOnline || !session.login.isKept || next.isClean) return false
  return !session.subscriptions.some(({ filter }) => matches(filter, interrupted.name))
}

/** Only a backlog makes it worth its time. It would fill the window of a client that is silent. */
function burst({ who, messages }: Extract<Step, { type: 'burst' }>, sessions: Move['before']) {
  const subscribers = sessions.filter((session) =>
    session?.subscriptions.some(({ filter }) => messages.some(({ name }) => matches(filter, name))),
  )
  const isSilent = subscribers.some((session) => (session?.login.acks ?? 'all') !== 'all')
  if (isSilent || subscribers.every((session) => session?.isOnline)) return null
  const round = messages.map(({ name, qos }): Message => ({ name, qos: qos === 0 ? 0 : 1 }))
  return {
    type: 'publish',
    who,
    messages: Array.from({ length: burstRounds }, () => round).flat(),
  } as const
}

function fitLogin(login: Login): Login {
  if (login.version < 5) {
    const { limit: _limit, isWillDelayed: _delay, ...rest } = login
    return { ...rest, isClean: !login.isKept }
  }
  const { isBridge: _, ...rest } = login
  // A full window would hold up the barrier.
  return login.limit === 'window' ? { ...rest, acks: 'all' } : rest
}

/** Without what the client's version cannot say. Null if nothing is left. */
function fit(step: Move['step'], { login }: Session): Move['step'] | null {
  const is5 = login.version === 5
  if (step.type === 'disconnect' && !is5) return { ...step, how: 'normal' }
  if (step.type === 'acknowledge' && login.limit === 'window') return null
  if (step.type === 'odd') {
    const { only = login.version }: Oddity = oddities[step.what]
    return only === login.version ? step : null
  }
  if (step.type !== 'subscribe') return step
  const to = step.to.map((one) => {
    const group = groups.find(({ filter }) => filter === one.filter)
    const { filter, qos } = group ?? one
    if (is5) return { ...one, qos, ...(group && { nl: false }) }
    return login.isBridge ? { filter, qos, nl: !group, rap: true } : { filter, qos }
  })
  return { ...step, to, id: is5 ? (step.id ?? 0) : 0 }
}

function moveOf(step: Move['step'], before: Move['before']): Move {
  const [own, sent] = changed(step, before[step.who])
  const after = before.with(step.who, own).map((session) => {
    if (!session?.isOnline) return session
    if ((session.login.acks ?? 'all') === 'all') return { ...session, held: [] }
    // What was queued for a returning client is not followed, so it may be anything.
    const isBack = step.type === 'connect' && session === own
    const live = (isBack ? names : sent.map(({ name }) => name))
      .filter((name) => session.subscriptions.some(({ filter }) => matches(filter, name)))
      .map((name) => ({ name, isRetained: false }))
    return { ...session, held: [...session.held, ...live] }
  })
  return { step, before, after, messages: sent }
}

type Change = readonly [session: Session | undefined, published: readonly Message[]]

function changed(step: Move['step'], session: Session | undefined): Change {
  if (step.type === 'connect') {
    const { login } = step
    const resumed = !login.isClean && session?.login.isKept ? session : undefined
    const { subscriptions = [], held = [] } = resumed ?? {}
    const will = resumed?.login.isWillDelayed ? undefined : session?.will
    const sent = [...(will ? [will] : []), ...(step.unreleased ? [interrupted] : [])]
    return [{ login, isOnline: true, subscriptions, held, will: login.will }, sent]
  }
  if (session === undefined) return [session, []]
  const without = (filters: readonly string[]) =>
    session.subscriptions.filter(({ filter }) => !filters.includes(filter))
  switch (step.type) {
    case 'publish':
      return [session, step.messages]
    case 'subscribe': {
      const added = new Map(step.to.map((one) => [one.filter, { ...one, id: step.id ?? 0 }]))
      const retained = names
        .filter((name) => step.to.some(({ filter }) => matches(filter, name)))
        .map((name) => ({ name, isRetained: true }))
      const subscriptions = [...without([...added.keys()]), ...added.values()]
      return [{ ...session, subscriptions, held: [...session.held, ...retained] }, []]
    }
    case 'unsubscribe':
      return [{ ...session, subscriptions: without(step.filters) }, []]
    case 'acknowledge':
      return [{ ...session, login: { ...session.login, acks: step.acks } }, []]
    case 'drop':
      return left(session)
    case 'disconnect': {
      const isKept = session.login.isKept === true && step.how !== 'ending the session'
      const isRefused = step.how === 'keeping the session' && !isKept
      const will = isRefused || step.how.startsWith('with') ? session.will : undefined
      return left({ ...session, will, login: { ...session.login, isKept } })
    }
    case 'odd':
      return oddities[step.what].closes ? left(session) : [session, [{ name: 'x/~/a', qos: 1 }]]
    default:
      return [session, []]
  }
}

function left(session: Session): Change {
  const { login, will } = session
  if (login.isKept && login.isWillDelayed) return [{ ...session, isOnline: false }, []]
  const kept = login.isKept ? { ...session, isOnline: false, will: undefined } : undefined
  return [kept, will ? [will] : []]
}

/** The clients in a group. */
export function membersOf(sessions: Move['after'], group: { readonly filter: string }): number[] {
  return sessions.flatMap((session, who) =>
    session?.subscriptions.some(({ filter }) => filter === group.filter) ? [who] : [],
  )
}
