// Holds the pages of records that a view has loaded, and polls for new records in live mode.

import { useCallback, useEffect, useRef, useState } from 'preact/hooks'
import type { RecordPage, RecordRow } from '../../model.ts'
import { read } from '../server.ts'
import { follow, type Tail } from './live.ts'

export interface Pages {
  readonly rows: readonly RecordRow[]
  readonly last: RecordPage | undefined
  readonly scanned: number
  /** Why batches could not be read. */
  readonly damaged: readonly string[]
  /** The row limit is reached: no further page fits, and the last rows may have been dropped. */
  readonly isFull: boolean
  /** Live mode could not keep up, and has replaced the list with the newest records. */
  readonly hasSkipped: boolean
  readonly isLoading: boolean
  readonly error: Error | undefined
  readonly more: () => void
}

/** Maximum rows kept; more would slow the page down. */
const rowsMax = 5_000
const damagedMax = 20
const liveMs = 1_000

/** `path`: the request's path and query, without a cursor. */
export function usePages(path: string, isBack: boolean, isLive: boolean): Pages {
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
    setSkipped(false)
    setLast(undefined)
    setTail(undefined)
    void load(undefined)
    return () => stop.current.abort()
  }, [load])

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
      startOver: async () => {
        const page = await read<RecordPage>(path, signal)
        signal.throwIfAborted()
        // Abort the loading of older records: they belong to the list being replaced.
        stop.current.abort()
        stop.current = new AbortController()
        setLoading(false)
        setRows(page.records)
        setScanned(page.scanned)
        setLast(page)
        setSkipped(true)
        onDamaged(page.damaged)
        return page.newest
      },
      pause: () => new Promise((resolve) => window.setTimeout(resolve, liveMs)),
      onRecords: (added) => setRows((old) => [...added, ...old].slice(0, rowsMax)),
      onDamaged,
      onError: setLiveError,
      signal,
    })
    return () => {
      off.abort()
      setLiveError(undefined)
    }
  }, [isLive, tail, path])

  const more = useCallback(() => void load(last?.cursor), [load, last])
  const isFull = rows.length >= rowsMax
  const failure = error ?? liveError
  return { rows, last, scanned, damaged, isFull, hasSkipped, isLoading, error: failure, more }
}
