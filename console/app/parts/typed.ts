// The state of an input whose submitted value is in the URL.

import { useLayoutEffect, useState } from 'preact/hooks'

/**
 * The input's text, reset to `submitted` whenever that changes, for example by the back button. A
 * `key` on the form would do that too, but the input would lose the focus.
 */
export function useTyped(submitted: string): [string, (typed: string) => void] {
  const [typed, setTyped] = useState(submitted)
  useLayoutEffect(() => setTyped(submitted), [submitted])
  return [typed, setTyped]
}
