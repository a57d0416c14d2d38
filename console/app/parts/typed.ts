// The state of an input whose submitted value is in the URL.

import { useLayoutEffect, useState } from 'preact/hooks'

/**
 * Begins as `submitted`, and returns to it whenever it changes, as by the back button. A `key` on
 * the form would do that too, but the input would lose the focus.
 */
export function useTyped(submitted: string): [string, (typed: string) => void] {
  const [typed, setTyped] = useState(submitted)
  useLayoutEffect(() => setTyped(submitted), [submitted])
  return [typed, setTyped]
}
