// The parameters of a route, and the check of a request against them. Pure.

import { fits, requirementOf, type Shape } from '@samsa/base/json-shape'
import { refuse } from '../errors.ts'

export interface Parameter {
  readonly name: string
  readonly in: 'query' | 'header'
  readonly description: string
  readonly schema: Shape
}

export function decoded(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return refuse('malformed', 'the URL is not percent-encoded UTF-8')
  }
}

/** The query and the headers of a request, checked against those that its route declares. */
export class Parameters {
  readonly #values = new Map<string, readonly string[]>()

  constructor(
    declared: readonly Parameter[],
    query: string,
    headers: NodeJS.Dict<string | string[]>,
  ) {
    // URLSearchParams would replace what it cannot decode.
    decoded(query)
    const given = new URLSearchParams(query)
    const names = declared.filter((one) => one.in === 'query').map(({ name }) => name)
    for (const name of given.keys()) {
      if (names.includes(name)) continue
      const known = names.length > 0 ? `the parameters ${names.join(', ')}` : 'no parameters'
      refuse('malformed', `this route takes ${known}, and not ${JSON.stringify(name)}`)
    }
    for (const { name, in: place, schema } of declared) {
      const values =
        place === 'query' ? given.getAll(name) : [headers[name.toLowerCase()] ?? []].flat()
      const { items: scalar = schema, maxItems: countMax = 1 } = schema
      if (values.length > countMax) {
        refuse(
          'malformed',
          `${name} is given more than ${countMax === 1 ? 'once' : `${countMax} times`}`,
        )
      }
      for (const value of values) check(name, value, scalar)
      this.#values.set(name, values)
    }
  }

  all(name: string): readonly string[] {
    return this.#values.get(name) ?? []
  }

  text(name: string): string | undefined {
    return this.all(name)[0]
  }

  number(name: string): number | undefined {
    const text = this.text(name)
    return text === undefined ? undefined : Number(text)
  }
}

function check(name: string, input: string, shape: Shape): void {
  const value = shape.type === 'integer' && /^\d+$/.test(input) ? Number(input) : input
  if (!fits(shape, value)) refuse('malformed', `${name} ${requirementOf(shape)}`)
}
