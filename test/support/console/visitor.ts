// A visitor of the console without a browser: keeps cookies and the session's token, and records
// all that the console sends.

import type { ConsoleSession } from '@samsa/console/session'

export interface Received {
  readonly status: number
  readonly headers: Headers
  readonly text: string
}

export class Visitor {
  /** By name alone: every server of a test gets all of them. */
  readonly cookies = new Map<string, string>()
  /** The headers and bodies of all responses. */
  received = ''
  readonly #base: string

  constructor(base: string) {
    this.#base = base.replace(/\/$/, '')
  }

  /** `target`: a URL, or a path below the base. Follows no redirect. */
  async request(target: string, body?: object, token = ''): Promise<Received> {
    const cookie = [...this.cookies].map((pair) => pair.join('=')).join('; ')
    const response = await fetch(target.startsWith('/') ? this.#base + target : target, {
      redirect: 'manual',
      headers: {
        cookie,
        ...(body && { 'content-type': 'application/json', 'x-samsa-token': token }),
      },
      ...(body && { method: 'POST', body: JSON.stringify(body) }),
    })
    for (const line of response.headers.getSetCookie()) {
      const [, name = '', value = ''] = /^([^=]+)=([^;]*)/.exec(line) ?? []
      if (value === '') this.cookies.delete(name)
      else this.cookies.set(name, value)
    }
    const text = await response.text()
    this.received += JSON.stringify([...response.headers]) + text
    return { status: response.status, headers: response.headers, text }
  }

  async read<T>(path: string): Promise<T> {
    return JSON.parse((await this.request(path)).text) as T
  }

  session(): Promise<ConsoleSession> {
    return this.read('/api/session')
  }

  /** Posts with the session's token. */
  async send(path: string, body: object = {}): Promise<Received> {
    return await this.request(path, body, (await this.session()).token)
  }

  async topics(): Promise<string[]> {
    return (await this.read<{ name: string }[]>('/api/topics')).map(({ name }) => name)
  }
}
