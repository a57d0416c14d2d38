// Holds the pages of records that a view has loaded. Polls for new records in live mode, and for
// the end of the open transactions among them.

import { useCallback, useEffect, useRef, useState } from 'preact/hooks'
import type { RecordOutcome, RecordPage, RecordRow } from '../../model.ts'
import { pathTo } from '../address.ts'
import { read, send } from '../server.ts'
import { follow, type Tail } from './live.ts'

export interface Pages {
  readonly rows: readonly RecordRow[]
  readonly last: RecordPage | undefined
  readonly scanned: number
  /** Why batches could not be read. */
  readonly damaged: readonly string[]
  readonly unread: RecordPage['unread']
  /** The row limit is reached: no further page fits, and the last rows may have been dropped. */
  readonly isFull: boolean
  /** Live mode could not keep up, and has replaced the list with the newest records. */
  readonly hasSkipped: boolean
  readonly isLoading: boolean
  readonly error: Error | undefined
  readonly more: () => void
  readonly again: () => void
}

export interface PageRequest {
  readonly topic: string
  /** The request's query, without a cursor. */
  readonly question: string
  readonly isBack: boolean
  readonly isLive: boolean
}

/** Maximum rows kept; more would slow the page down. */
const rowsMax = 5_000
const damagedMax = 20
const liveMs = 1_000
const outcomesMs = 3_000

export function usePages({ topic, question, isBack, isLive }: PageRequest): Pages {
  const path = `/api${pathTo('topics', topic)}/records?${question}`
  const [round, setRound] = useState(0)
  const [unread, setUnread] = useState<RecordPage['unread']>([])
  const [rows, setRows] = useState<readonly RecordRow[]>([])
  const [last, setLast] = useState<RecordPage>()
  const [tail, setTail] = useState<Tail>()
  const [scanned, setScanned] = useState(0)
  const [hasSkipped, setSkipped] = useState(false)
  const [isLoading, setLoading] = useState(true)
  const [error, setError] = useState<Error>()
  const [liveError, setLiveError] = useState<Error>()
  const [damaged, setDamaged] = useState<readonly string[]>([])
  const stop = useRef(new AbortController())
  const onDamaged = (added: readonly string[]) => {
    setDamaged((old) => [...new Set([...old, ...added])].slice(-damagedMax))
  }

  const load = useCallback(
    async (cursor: string | undefined) => {
      const { signal } = stop.current
      setLoading(true)
      setError(undefined)
      const rest = cursor === undefined ? '' : `&cursor=${cursor}&back=${isBack ? 1 : 0}`
      try {
        const page = await read<RecordPage>(`${path}${rest}`, signal)
        if (signal.aborted) return
        setRows((old) =>
          (cursor === undefined ? page.records : [...old, ...page.records]).slice(0, rowsMax),
        )
        setScanned((old) => (cursor === undefined ? 0 : old) + page.scanned)
        setLast(page)
        setUnread(page.unread)
        onDamaged(page.damaged)
        if (cursor === undefined) setTail({ cursor: page.newest })
      } catch (caught) {
        if (signal.aborted) return
        setError(caught as Error)
      }
      setLoading(false)
    },
    [path, isBack],
  )

  useEffect(() => {
    stop.current = new AbortController()
    setRows([])
    setDamaged([])
    setUnread([])
    setSkipped(false)
    setLast(undefined)
    setTail(undefined)
    void load(undefined)
    return () => stop.current.abort()
  }, [load, round])

  useEffect(() => {
    if (!isLive || tail === undefined) return undefined
    const off = new AbortController()
    const { signal } = off
    // Not awaited: runs until the signal aborts, and reports errors to onError.
    void follow(tail, {
      read: async (cursor) =>
        document.hidden
          ? undefined
          : await read<RecordPage>(`${path}&cursor=${cursor}&back=0`, signal),
      startOver: async (why) => {
        const page = await read<RecordPage>(path, signal)
        signal.throwIfAborted()
        // Abort the loading of older records: they belong to the list being replaced.
        stop.current.abort()
        stop.current = new AbortController()
        setLoading(false)
        setRows(page.records)
        setScanned(page.scanned)
        setLast(page)
        setUnread(page.unread)
        setSkipped(why === 'too fast')
        onDamaged(page.damaged)
        return page.newest
      },
      pause: () => new Promise((resolve) => window.setTimeout(resolve, liveMs)),
      onRecords: (added) => setRows((old) => [...added, ...old].slice(0, rowsMax)),
      onDamaged,
      onUnread: (now) => setUnread((old) => (now.length + old.length === 0 ? old : now)),
      onError: setLiveError,
      signal,
    })
    return () => {
      off.abort()
      setLiveError(undefined)
    }
  }, [isLive, tail, path])

  const outcomeError = useOutcomes(topic, rows, setRows)
  const again = () => setRound(round + 1)
  const more = useCallback(() => void load(last?.cursor), [load, last])
  const isFull = rows.length >= rowsMax
  const failure = error ?? liveError ?? outcomeError
  const state = { isFull, hasSkipped, isLoading, error: failure }
  return { rows, last, scanned, damaged, unread, ...state, more, again }
}

type SetRows = (change: (old: readonly RecordRow[]) => readonly RecordRow[]) => void

/** Updates the rows of open transactions until these have ended; returns why that fails. */
function useOutcomes(
  topic: string,
  rows: readonly RecordRow[],
  setRows: SetRows,
): Error | undefined {
  const [error, setError] = useState<Error>()
  const open = useRef<readonly RecordRow[]>([])
  open.current = rows.filter(({ transaction }) => transaction === 'open')
  const hasOpen = open.current.length > 0
  useEffect(() => {
    if (!hasOpen) return undefined
    let isAsking = false
    const keyOf = ({ partition, offset }: RecordOutcome) => `${partition}-${offset}`
    const update = async () => {
      const positions = open.current.map(({ partition, offset }) => ({ partition, offset }))
      const path = `/api${pathTo('topics', topic)}/outcomes`
      const found = await send<RecordOutcome[]>(path, { places: positions })
      const byPosition = new Map(found.map((one) => [keyOf(one), one]))
      setRows((old) => old.map((row) => ({ ...row, ...byPosition.get(keyOf(row)) })))
      setError(undefined)
    }
    const timer = window.setInterval(() => {
      if (isAsking || document.hidden) return
      isAsking = true
      void update()
        .catch(setError)
        .finally(() => {
          isAsking = false
        })
    }, outcomesMs)
    return () => clearInterval(timer)
  }, [topic, hasOpen, setRows])
  return hasOpen ? error : undefined
}
