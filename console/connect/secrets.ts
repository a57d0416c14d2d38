// Masks the secrets in a connector's config and in text that may quote them, and puts them back
// into an edited config. Pure.

import { HttpError } from '../http/errors.ts'
import { searchedSecretMin } from './limits.ts'
import type { ConfigChange, ConnectorConfig } from './types.ts'

export const mask = '********'

const secretKey =
  /passw|passphrase|pwd|secret|credential|token(?![a-z])(?![._-](?:endpoint|ur[il]))|jaas|user\.info|authorization|(?:api|access|account|private|license|keystore|signing|encryption)[._-]?key(?![._-]?id)|keyfile|connection[._-]?string/i
/** The password in a URL, and that of Oracle's `user/password@host`. */
const inUrl = /(?::\/\/[^\s/:@]{0,256}:|:(?:thin|oci):[^\s/@]{1,256}\/)([^\s@]{1,1024})@/g
/** A parameter, a field of JSON or a header, such as `password=...`. */
const inParameter =
  /(?:password|pwd|secret|token|(?:api|private|account|access)[._-]?key|authorization)["']?\s{0,8}[=:]\s{0,8}["']?(?:(?:Basic|Bearer) )?([^\s"'&;,]+)/gi
/** A reference to a config provider (KIP-297) says where a secret is, and is none itself. */
const placeholder = /^\$\{[^{}:]+:[^{}]*\}$/

export class Secrets {
  readonly #passwordKeys: ReadonlySet<string>

  /** `passwordKeys`: those to which the connector's plugin gives the type PASSWORD. */
  constructor(passwordKeys: ReadonlySet<string>) {
    this.#passwordKeys = passwordKeys
  }

  masked(config: ConnectorConfig): ConnectorConfig {
    return Object.fromEntries(
      Object.entries(config).map(([key, value]) => [key, this.#shown(key, value)]),
    )
  }

  /** Returns a function that masks the secrets of these configs wherever a text has them. */
  redactor(...configs: readonly ConnectorConfig[]): (text: string) => string {
    const secrets = configs
      .flatMap((config) => Object.entries(config))
      .flatMap(([key, value]) =>
        value !== null && this.#isSecret(key, value) ? [value, ...embeddedIn(value)] : [],
      )
      .filter((secret) => secret.length >= searchedSecretMin)
      // A secret may be a part of another.
      .toSorted((a, b) => b.length - a.length)
    return (text) => {
      const rest = secrets.reduce((left, secret) => left.replaceAll(secret, mask), text)
      // The text may also quote an earlier config, or what a config provider has filled in.
      return rest.replaceAll(inUrl, maskedMatch).replaceAll(inParameter, maskedMatch)
    }
  }

  changes(from: ConnectorConfig, to: ConnectorConfig): ConfigChange[] {
    const [before, after] = [new Map(Object.entries(from)), new Map(Object.entries(to))]
    return [...new Set([...before.keys(), ...after.keys()])]
      .toSorted()
      .filter((key) => before.get(key) !== after.get(key))
      .map((key) => ({
        key,
        from: this.#shown(key, before.get(key) ?? null),
        to: this.#shown(key, after.get(key) ?? null),
      }))
  }

  #shown(key: string, value: string | null): string | null {
    return value !== null && this.#isSecret(key, value) ? mask : value
  }

  #isSecret(key: string, value: string): boolean {
    if (value === '' || placeholder.test(value)) return false
    if (this.#passwordKeys.has(key) || secretKey.test(key)) return true
    return value.includes('PRIVATE KEY-----') || embeddedIn(value).length > 0
  }
}

function maskedMatch(match: string, secret: string): string {
  const start = match.lastIndexOf(secret)
  return match.slice(0, start) + mask + match.slice(start + secret.length)
}

function embeddedIn(value: string): string[] {
  return [...value.matchAll(inUrl), ...value.matchAll(inParameter)]
    .map(([, secret = '']) => secret)
    .filter((secret) => !placeholder.test(secret))
}

/** A masked value stands for the present value of the same key, and never for that of another. */
export function unmasked(edited: ConnectorConfig, present: ConnectorConfig): ConnectorConfig {
  const known = new Map(Object.entries(present))
  return Object.fromEntries(
    Object.entries(edited).map(([key, value]) => {
      if (value === null || !value.includes(mask) || value === known.get(key)) return [key, value]
      if (value === mask && known.has(key)) return [key, known.get(key) ?? null]
      throw new HttpError(400, `${key} has the mask ${mask} in it: type its whole value`)
    }),
  )
}
