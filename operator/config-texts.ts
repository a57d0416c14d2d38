// Turns a `config` of a resource into the texts that Kafka takes. The API server admits any value
// there, because a definition cannot ask for "a string, a number or a boolean". Pure.

export type SpecConfigs = Readonly<Record<string, unknown>>

const longMax = 2n ** 63n - 1n

/** A key without a value is left out, as Kubernetes does with other fields. */
export function configTexts(config: SpecConfigs = {}): Record<string, string> {
  const configured = Object.entries(config).filter(([, value]) => value !== null)
  return Object.fromEntries(configured.map(([key, value]) => [key, textOf(value)]))
}

function textOf(value: unknown): string {
  if (typeof value === 'string') return value
  if (Array.isArray(value)) return value.map(textOf).join(',')
  // Kafka's word for "never", which JavaScript has rounded up.
  if (value === Number(longMax)) return String(longMax)
  return JSON.stringify(value)
}
