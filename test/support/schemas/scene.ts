// The steps of a scenario of the registry. Each request goes to the next node. In requests and
// answers `~` stands for a name that no other scenario uses.

import { expect } from 'vitest'
import type { Cluster } from '../conformance/cluster.ts'
import { call, sendPatiently, urlOf, type Version } from './rest.ts'

export type Scenario = (name: string, steps: (scene: Scene) => Promise<void>) => void
export type Scene = ReturnType<typeof sceneOn>

export function sceneOn(cluster: Cluster, name: string) {
  let turn = 0
  const next = () => cluster.node(1 + (turn++ % cluster.nodes.length))
  const named = <T>(value: T): T => value && JSON.parse(JSON.stringify(value).replaceAll('~', name))

  const send = (request: string, body?: unknown) => {
    const text = async (status = 200) => {
      const response = await sendPatiently(next(), named(request), named(body))
      expect.soft(response.status, `${request}: ${response.text}`).toBe(status)
      return response.text.replaceAll(name, '~')
    }
    const json = async (status?: number) => JSON.parse(await text(status)) as unknown
    return {
      text,
      is: async (wanted: unknown) => expect.soft(await json(), request).toEqual(wanted),
      has: async (part: object) => expect.soft(await json(), request).toMatchObject(part),
      /** The first three digits of a code are the status. */
      fails: async (code: number, message = /./) =>
        expect
          .soft(await json(Number(String(code).slice(0, 3))), request)
          .toEqual({ error_code: code, message: expect.stringMatching(message) }),
    }
  }

  return {
    url: urlOf(cluster.first),
    call: send,
    /** A step whose answer matters only later, or not at all. */
    must: (request: string, body?: unknown) => call(next(), named(request), named(body)),
    register: (body: object, subject = '~'): Promise<Version> =>
      call(next(), `POST /subjects/${encodeURIComponent(named(subject))}/versions`, named(body)),
  }
}
