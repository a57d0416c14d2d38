// Sends requests to the console's server, and refreshes their results while the page is visible.

import { useCallback, useLayoutEffect, useState } from 'preact/hooks'
import type { ConsoleSession } from '../session.ts'
import { withBase } from './address.ts'
import { responseIn, ServerError } from './response.ts'
import { useStaleSince } from './staleness.ts'

let token = ''

export async function readSession(): Promise<ConsoleSession> {
  return remembered(await request<ConsoleSession>('/api/session', { method: 'GET' }))
}

export async function logIn(user: string, password: string): Promise<ConsoleSession> {
  return remembered(await send<ConsoleSession>('/api/session', { user, password }))
}

export async function logOut(): Promise<ConsoleSession> {
  return remembered(await send<ConsoleSession>('/api/session', {}, 'DELETE'))
}

function remembered(session: ConsoleSession): ConsoleSession {
  token = session.token
  return session
}

export async function read<T>(path: string, signal?: AbortSignal): Promise<T> {
  return await request<T>(path, { method: 'GET', ...(signal === undefined ? {} : { signal }) })
}

export async function send<T>(
  path: string,
  body: object,
  method: 'POST' | 'DELETE' = 'POST',
): Promise<T> {
  return await request<T>(path, withBody(method, body))
}

/** Saves the response as a file. Unlike a link, it can show why there is none. */
export async function download(path: string, body: object, fileName: string): Promise<void> {
  const response = await responseTo(path, withBody('POST', body))
  if (!response.ok) await responseIn(response)
  const link = document.createElement('a')
  link.href = URL.createObjectURL(await response.blob())
  link.download = fileName
  link.click()
  URL.revokeObjectURL(link.href)
}

function withBody(method: string, body: object): RequestInit {
  const headers = { 'content-type': 'application/json', 'x-samsa-token': token }
  return { method, headers, body: JSON.stringify(body) }
}

async function request<T>(path: string, init: RequestInit): Promise<T> {
  return await responseIn<T>(await responseTo(path, init))
}

async function responseTo(path: string, init: RequestInit): Promise<Response> {
  let response: Response
  try {
    response = await fetch(withBase(path), init)
  } catch (error) {
    if (error instanceof DOMException && error.name === 'AbortError') throw error
    throw new ServerError(0, 'The console does not answer: is samsa console still running?')
  }
  if (response.status === 401) dispatchEvent(new Event(loggedOut))
  return response
}

/** Event dispatched on a 401 response; main.ts then reloads the session and shows the log-in. */
export const loggedOut = 'samsa-logged-out'

export interface Loaded<T> {
  readonly data: T | undefined
  readonly error: Error | undefined
  readonly reload: () => void
}

/** A reload after a change is repeated once: the broker that answers may not have it yet. */
const settleMs = 1_500

/** A view that refreshes itself is out of date when a response takes longer. */
export const overdueMs = 4_000

interface Fetched<T> {
  readonly path: string | null
  readonly data?: T
  readonly respondedAtMs?: number
  readonly error?: Error
  readonly isOverdue?: boolean
}

/**
 * Loads `path`, and again every `everyMs` while the page is visible; a null path loads nothing. The
 * previous data stays during a reload, and if the reload fails; the frame then shows its age.
 */
export function useApi<T>(path: string | null, everyMs?: number): Loaded<T> {
  const [state, setState] = useState<Fetched<T>>({ path })
  const [round, setRound] = useState(0)
  // Not useEffect, which would send the request only after the next paint.
  useLayoutEffect(() => {
    if (path === null) return undefined
    const stop = new AbortController()
    let timer = 0
    let isEarly = round > 0
    const add = (more: Partial<Fetched<T>>) => {
      if (!stop.signal.aborted)
        setState((old) => ({ ...(old.path === path && old), path, ...more }))
    }
    const load = async () => {
      timer = window.setTimeout(() => add({ isOverdue: true }), overdueMs)
      try {
        const data = await read<T>(path, stop.signal)
        if (!stop.signal.aborted) setState({ path, data, respondedAtMs: Date.now() })
      } catch (error) {
        add({ error: error as Error })
      }
      clearTimeout(timer)
      const pauseMs = isEarly ? settleMs : everyMs
      isEarly = false
      if (pauseMs !== undefined && !stop.signal.aborted) timer = window.setTimeout(again, pauseMs)
    }
    // A hidden page sends no requests until it is visible again.
    const again = () => {
      if (document.hidden) document.addEventListener('visibilitychange', again, { once: true })
      else void load()
    }
    void load()
    return () => {
      stop.abort()
      clearTimeout(timer)
      document.removeEventListener('visibilitychange', again)
    }
  }, [path, everyMs, round])
  const isOld = state.path === path && (state.isOverdue === true || state.error !== undefined)
  useStaleSince(isOld && everyMs !== undefined ? state.respondedAtMs : undefined)
  const reload = useCallback(() => setRound((old) => old + 1), [])
  const isOwn = state.path === path
  return { data: isOwn ? state.data : undefined, error: isOwn ? state.error : undefined, reload }
}
