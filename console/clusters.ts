// A console for several clusters: passes each request to the Console of the cluster in its URL.
// The Consoles share nothing, so each cluster has its own sessions, limits and history.

import type { IncomingMessage, ServerResponse } from 'node:http'
import { HttpError } from './http/errors.ts'
import { sendFailure, sendRedirect } from './http/responses.ts'
import { guard, targetOf } from './http/target.ts'
import { clusterPath } from './path-prefix.ts'
import { type ClusterOptions, Console, type SiteOptions } from './server.ts'

export class Consoles {
  readonly #site: SiteOptions
  readonly #consoles = new Map<string, Console>()

  /** The first of `clusters` is shown for URLs that name none. */
  constructor(site: SiteOptions, clusters: ReadonlyMap<string, ClusterOptions>) {
    this.#site = site
    const names = [...clusters.keys()]
    for (const [current, options] of clusters) {
      this.#consoles.set(
        current,
        new Console({ ...site, ...options, clusters: { current, names } }),
      )
    }
  }

  watch(): void {
    for (const one of this.#consoles.values()) one.watch()
  }

  close(): void {
    for (const one of this.#consoles.values()) one.close()
  }

  async handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    try {
      await this.#route(request, response)
    } catch (error) {
      await sendFailure(request, response, error, this.#site.onError)
    }
  }

  async #route(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { pathPrefix = '', names } = this.#site
    const { path, query } = targetOf(request, [pathPrefix])
    const [, name] = /^\/clusters\/([^/]+)/.exec(path) ?? []
    const found = name === undefined ? undefined : this.#consoles.get(name)
    if (found !== undefined) return await found.handle(request, response)
    guard(request, path, names)
    const all = [...this.#consoles.keys()]
    // A request to the API is never guessed to be for the first cluster: it may hold a password.
    if (name !== undefined || path.startsWith('/api/') || request.method === 'POST') {
      const paths = all.map((one) => pathPrefix + clusterPath(one)).join(', ')
      throw new HttpError(404, `the URL names no cluster of this console, which has ${paths}`)
    }
    const search = query.size === 0 ? '' : `?${query.toString()}`
    sendRedirect(response, `${pathPrefix}${clusterPath(all[0] ?? '')}${path}${search}`)
  }
}
