// Opens the console's port and prints its URL. The console itself is loaded at the first request,
// or at once with `isWatching`.

import { type Handler, listen } from '@samsa/console/listen'
import { isClusterName, pathPrefixOf, prefixProblem } from '@samsa/console/path-prefix'
import type { ClusterOptions } from '@samsa/console/server'
import type { Address } from '@samsa/proto/address'
import { type Io, write } from '../command/io.ts'
import { CommandError, UsageError } from '../errors.ts'
import type { Beside } from './beside.ts'

export type ClusterSettings = Omit<ClusterOptions, 'requestTimeoutMs' | 'signal'>

interface SharedSettings {
  readonly requestTimeoutMs: number
  readonly isReadOnly: boolean
  /** Whether to collect data for the charts from the start, instead of from the first visit. */
  readonly isWatching: boolean
  /** The address that browsers use, if its name, port or path differs. */
  readonly url: URL | null
  /** What visitors must show first, if anything. The printed address has it. */
  readonly key?: string | undefined
  readonly signal: AbortSignal
}

/** For one cluster, or for several by their names. */
export type ConsoleSettings = SharedSettings &
  (ClusterSettings | { readonly clusters: ReadonlyMap<string, ClusterSettings> })

/** Each cluster has its own surveys, history and sessions. */
const clustersMax = 20

export function checkClusterNames(names: readonly string[]): void {
  if (names.length > clustersMax) {
    throw new UsageError(`a console serves at most ${clustersMax} clusters`)
  }
  const unfit = names.find((name) => !isClusterName(name))
  if (unfit === undefined) return
  throw new UsageError(
    `the context '${unfit}' cannot be named in a URL: use up to 63 letters, digits, - _ and .`,
  )
}

export function parseConsoleUrl(input: string): URL {
  const url = URL.parse(input)
  if (url === null || !/^https?:$/.test(url.protocol) || url.href !== url.origin + url.pathname) {
    throw new UsageError(
      '--url is not a URL such as https://console.example.com or https://tools.example.com/samsa',
    )
  }
  const problem = prefixProblem(pathPrefixOf(url))
  if (problem !== null) throw new UsageError(`--url ${url.href}: ${problem}`)
  return url
}

export async function openConsole(
  address: Address,
  settings: ConsoleSettings,
  io: Io,
): Promise<Beside> {
  const { url, key, isWatching, isReadOnly, requestTimeoutMs, signal } = settings
  const onError = (error: unknown) => {
    const text = error instanceof Error ? (error.stack ?? error.message) : String(error)
    void write(io.stderr, `samsa: console: ${text}\n`)
  }
  // Not awaited: writing to stderr never fails, and a slow reader must not hold up changes.
  const onAudit = (line: string) => void write(io.stderr, line)
  const site = {
    names: new Set(url === null ? [] : [url.hostname]),
    isSecure: url?.protocol === 'https:',
    pathPrefix: url === null ? '' : pathPrefixOf(url),
    isReadOnly,
    onError,
    onAudit,
  }
  const create = async (): Promise<Handler> => {
    if (!('clusters' in settings)) {
      const { Console } = await import('@samsa/console/server')
      return new Console({ ...settings, ...site })
    }
    const { Consoles } = await import('@samsa/console/clusters')
    const clusters = [...settings.clusters].map(
      ([name, cluster]) => [name, { ...cluster, requestTimeoutMs, signal }] as const,
    )
    return new Consoles(site, new Map(clusters))
  }
  const guard = async (handler: Handler) =>
    key === undefined
      ? handler
      : (await import('@samsa/console/people/key')).behindKey(handler, key, site)
  const open = () =>
    create()
      .then(guard)
      .catch((error: unknown) => {
        onError(error)
        throw error
      })
  const running = await listen(address, open).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'EADDRINUSE') throw error
    throw new CommandError(`${address.host}:${address.port} is in use already`)
  })
  const host = address.host.includes(':') ? `[${address.host}]` : address.host
  const href = url?.href ?? `http://${host}:${running.port}/`
  await write(io.stdout, `console: ${href}${key === undefined ? '' : `?key=${key}`}\n`)
  if (isWatching) (await running.open()).watch()
  return running
}
