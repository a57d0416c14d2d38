// The type of an API's requests in the rights matrix: by case name, a function that returns the
// request for a version, or undefined if that version cannot express it.

import type { ApiName, apis } from '@samsa/proto/kafka/apis'
import type { Encodable } from '@samsa/proto/wire/message'
import type { World } from '../world.ts'

export type Call<N extends ApiName> = (
  version: number,
  world: World,
) => Encodable<(typeof apis)[N]['request']> | undefined

export type Asks = { readonly [N in ApiName]?: Readonly<Record<string, Call<N>>> }

export function idOf({ topicIds }: World, topic: string): string {
  const id = topicIds.get(topic)
  if (id === undefined) throw new Error(`there is no topic ${topic}`)
  return id
}
