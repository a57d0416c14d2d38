// A view whose code is loaded when it is first shown, so that it adds nothing to the first view.

import { type FunctionComponent, h } from 'preact'
import { useLayoutEffect, useState } from 'preact/hooks'
import { failure, loading } from './elements.ts'

export function lazyView<P extends object>(
  load: () => Promise<FunctionComponent<P>>,
): FunctionComponent<P> {
  return (props) => {
    const [loaded, setLoaded] = useState<{ readonly view: FunctionComponent<P> }>()
    const [error, setError] = useState<Error>()
    useLayoutEffect(() => {
      load().then(
        (view) => setLoaded({ view }),
        (cause) => setError(new Error('This view cannot be loaded: reload the page.', { cause })),
      )
    }, [])
    return loaded === undefined ? (failure(error) ?? loading()) : h(loaded.view, props)
  }
}
