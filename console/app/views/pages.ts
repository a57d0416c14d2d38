// Holds the pages of records that a view has loaded, and polls for new records in live mode.

import { useCallback, useEffect, useRef, useState } from 'preact/hooks'
import type { RecordPage, RecordRow } from '../../model.ts'
import { read } from '../server.ts'

export interface Pages {
  readonly rows: readonly RecordRow[]
  readonly last: RecordPage | undefined
  readonly scanned: number
  readonly isLoading: boolean
  readonly error: Error | undefined
  readonly more: () => void
}

/** Maximum rows kept; more would slow the page down. */
const rowsMax = 5_000
const liveMs = 1_000

/** `path`: the request's path and query, without a cursor. */
export function usePages(path: string, isBack: boolean, isLive: boolean): Pages {
  const [rows, setRows] = useState<readonly RecordRow[]>([])
  const [last, setLast] = useState<RecordPage>()
  const [scanned, setScanned] = useState(0)
  const [isLoading, setLoading] = useState(true)
  const [error, setError] = useState<Error>()
  const stop = useRef(new AbortController())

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
        setLast((old) =>
          cursor === undefined || old === undefined ? page : { ...page, newest: old.newest },
        )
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
    setLast(undefined)
    void load(undefined)
    return () => stop.current.abort()
  }, [load])

  const newest = last?.newest
  useEffect(() => {
    if (!isLive || newest === undefined) return undefined
    let [cursor, timer] = [newest, 0]
    const { signal } = stop.current
    const look = async () => {
      try {
        const page = document.hidden
          ? undefined
          : await read<RecordPage>(`${path}&cursor=${cursor}&back=0`, signal)
        if (signal.aborted) return
        if (page !== undefined) cursor = page.cursor
        const added = page?.records.toReversed() ?? []
        if (added.length > 0) setRows((old) => [...added, ...old].slice(0, rowsMax))
      } catch (caught) {
        if (signal.aborted) return
        setError(caught as Error)
      }
      timer = window.setTimeout(() => void look(), liveMs)
    }
    void look()
    return () => clearTimeout(timer)
  }, [isLive, newest, path])

  const more = useCallback(() => void load(last?.cursor), [load, last])
  return { rows, last, scanned, isLoading, error, more }
}
