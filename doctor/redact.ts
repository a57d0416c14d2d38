// Removes secrets from what goes into a bundle. Brokers already withhold the configs that they know
// as sensitive; this is for those that they do not know as such. Pure.

import type { Config } from '@samsa/kafka-client/topics/configs'

export const hidden = '(hidden)'

const secretName =
  /password|passwd|passphrase|secret|token|credential|jaas|private|user\.info|(?:api|access|keystore)[._-]?key|scram$/i
/** Such as delegation.token.max.lifetime.ms: these help with a report, and hold no secret. */
const harmlessName = /\.(?:ms|seconds|bytes|enable|file|location|class|url)$/

export function redactConfig({
  name,
  value,
  isSensitive,
}: Pick<Config, 'name' | 'value' | 'isSensitive'>): string | null {
  if (isSensitive || (secretName.test(name) && !harmlessName.test(name))) return hidden
  return value === null ? null : redactText(value)
}

/** Hides private keys, the log-ins and queries of URLs, and values after words like `password=`. */
export function redactText(text: string): string {
  return text
    .replaceAll(/-----BEGIN [A-Z ]{0,30}PRIVATE KEY-----[^]*/g, hidden)
    .replaceAll(/:\/\/[^\s"]{1,2000}/g, redactUrl)
    .replaceAll(/(password|passwd|secret|token)=(?:"[^"]*"|'[^']*'|\S+)/gi, `$1=${hidden}`)
}

/** A password may contain any character, so all before the last `@` is hidden. */
function redactUrl(afterScheme: string): string {
  const at = afterScheme.lastIndexOf('@')
  const queryAt = afterScheme.search(/[?#]/)
  if (queryAt >= 0 && queryAt < at) return `://${hidden}`
  const rest = at < 0 ? afterScheme : `://${hidden}${afterScheme.slice(at)}`
  return rest.replace(/[?#].*/, `?${hidden}`)
}

/** Every text passes through `redactText`: errors, too, may quote a URL. */
export function redactedJson(value: unknown): string {
  const redact = (_: string, inner: unknown) =>
    typeof inner === 'string' ? redactText(inner) : inner
  return `${JSON.stringify(value, redact, 2)}\n`
}
