// Client-side routing. Every view has its own URL, so that it can be shared and the back button
// works. Owns the browser's location; links change it without reloading the page.
// Views write paths from the console's root, such as '/topics'; the base path is added here.

import { options as preactOptions } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { partsOf, pathOf } from './text/path.ts'

export interface PageLocation {
  /** Decoded parts of the path: ['topics', 'orders']. */
  readonly path: readonly string[]
  readonly query: URLSearchParams
}

const changed = 'samsa-address'

/**
 * The path that the console is hosted under, with that of the cluster if it has several. Unit tests
 * load views without a document.
 */
export const basePath =
  globalThis.document?.querySelector('meta[name=samsa-base]')?.getAttribute('content') ?? ''

function isUnderBase(path: string): boolean {
  return path.startsWith(basePath) && /^([/?]|$)/.test(path.slice(basePath.length))
}

/** The URL for a path from the console's root. A path that has the base already stays as it is. */
export function withBase(path: string): string {
  return path.startsWith('/') && !isUnderBase(path) ? basePath + path : path
}

export function withoutBase(path: string): string {
  return isUnderBase(path) ? path.slice(basePath.length) || '/' : path
}

/** Adds the base path to all links and images, so that they also work in a new tab. */
export function applyBasePath(): void {
  if (basePath === '') return
  // The console was opened at its own port, without the proxy.
  history.replaceState(null, '', withBase(location.pathname) + location.search)
  preactOptions.vnode = ({ type, props }) => {
    if (type !== 'a' && type !== 'img') return
    const attributes: Record<string, unknown> = props
    const name = type === 'a' ? 'href' : 'src'
    const path = attributes[name]
    if (typeof path === 'string') attributes[name] = withBase(path)
  }
}

export function locationOf(url: {
  readonly pathname: string
  readonly search: string
}): PageLocation {
  return { path: partsOf(withoutBase(url.pathname)), query: new URLSearchParams(url.search) }
}

export function pathTo(...parts: readonly (string | number)[]): string {
  return pathOf(parts)
}

export function useLocation(): PageLocation {
  const [page, setPage] = useState(() => locationOf(location))
  useEffect(() => {
    const show = () => setPage(locationOf(location))
    addEventListener('popstate', show)
    addEventListener(changed, show)
    return () => {
      removeEventListener('popstate', show)
      removeEventListener(changed, show)
    }
  }, [])
  return page
}

export function goTo(path: string, { replace = false }: { readonly replace?: boolean } = {}): void {
  const url = withBase(path)
  const isOther = new URL(url, location.href).pathname !== location.pathname
  if (replace) history.replaceState(null, '', url)
  else history.pushState(null, '', url)
  dispatchEvent(new Event(changed))
  if (!replace) scrollTo(0, 0)
  // As after a page load, keyboard and screen reader users continue at the start of the content.
  if (isOther) document.querySelector('main')?.focus({ preventScroll: true })
}

/**
 * Sets query parameters; null or '' removes one. Callers pass `replace` for typed input, so that
 * only choices add history entries.
 */
export function setQuery(
  changes: Readonly<Record<string, string | null>>,
  options: { readonly replace?: boolean } = {},
): void {
  const query = new URLSearchParams(location.search)
  for (const [name, value] of Object.entries(changes)) {
    if (value === null || value === '') query.delete(name)
    else query.set(name, value)
  }
  const text = query.toString()
  const top = scrollY
  goTo(`${location.pathname}${text === '' ? '' : `?${text}`}`, options)
  scrollTo(0, top)
}

/** Handles clicks on internal links with one listener, so that they can be plain <a> elements. */
export function followLinks(): void {
  document.addEventListener('click', (event) => {
    const link = event.target instanceof Element ? event.target.closest('a') : null
    const isPlain = event.button === 0 && !event.metaKey && !event.ctrlKey && !event.shiftKey
    if (link === null || !isPlain || link.origin !== location.origin) return
    if (link.hasAttribute('download') || link.target !== '' || event.defaultPrevented) return
    event.preventDefault()
    // The skip link moves the focus, and leaves the URL as it is.
    if (link.hash === '') goTo(link.pathname + link.search)
    else document.getElementById(link.hash.slice(1))?.focus()
  })
}
