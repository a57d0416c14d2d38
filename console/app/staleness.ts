// Whether what the page shows is out of date: a view's last request failed or is overdue. Views
// report it through useApi; the frame says so, and labels of state then claim nothing.

import { createContext } from 'preact'
import { useCallback, useContext, useLayoutEffect, useState } from 'preact/hooks'

/** `respondedAtMs`: the time of the source's last answer if that is out of date, otherwise null. */
type Report = (source: object, respondedAtMs: number | null) => void

export const reportStale = createContext<Report>(() => undefined)
export const isStale = createContext(false)

/** `respondedAtMs`: the time of the oldest answer that is out of date; null if there is none. */
export function useStaleness(): { readonly respondedAtMs: number | null; readonly report: Report } {
  const [stale, setStale] = useState<ReadonlyMap<object, number>>(new Map())
  const report = useCallback<Report>((source, respondedAtMs) => {
    setStale((old) => {
      const all = new Map(old)
      if (respondedAtMs === null) all.delete(source)
      else all.set(source, respondedAtMs)
      return all
    })
  }, [])
  return { respondedAtMs: stale.size === 0 ? null : Math.min(...stale.values()), report }
}

/** Reports the time of a response that is out of date, for as long as it is given. */
export function useStaleSince(respondedAtMs: number | undefined): void {
  const report = useContext(reportStale)
  useLayoutEffect(() => {
    if (respondedAtMs === undefined) return undefined
    const source = {}
    report(source, respondedAtMs)
    return () => report(source, null)
  }, [respondedAtMs, report])
}
