// A part of one of Strimzi's resources that remembers which of its fields were read. Whatever the
// conversion does not read is reported, so no field is lost in silence, not even a future one.

export type PlainObject = Readonly<Record<string, unknown>>

/** `error` prevents any output; `less safe` does unless the user accepts it. */
export type Level = 'error' | 'less safe' | 'left out' | 'note'

export interface Finding {
  readonly level: Level
  /** Kind, namespace and name. */
  readonly resource: string
  readonly field: string
  /** Never has a value that may be secret. */
  readonly text: string
}

/** Fields that restrict access or protect records, with what to do without them. */
const protections: readonly (readonly [RegExp, string])[] = [
  [/oauth\.ssl\.truststore/, 'public authorities are trusted: set tlsTrustedCertificates'],
  [/\.auth/, 'check who can log in, and with which name and rights'],
  [/\.quotas\b/, 'set limits with samsa quota set'],
  [/\.maxConnection/, 'max.connections and max.connection.creation.rate in config limit a broker'],
  [/\.selector$|\.overrides$/, 'any volume of the class may be used'],
  [
    /\.configuration\b.*\.(class|labels|annotations|loadBalancerIP|perBroker\w+)$|\.template\.(external|perPod(Route|Ingress))/,
    'the listener may be reachable from other networks: check its annotations and sourceRanges',
  ],
]

export function isPlainObject(value: unknown): value is PlainObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

/** Without undefined values and empty lists; undefined if nothing is left. */
export function compact(fields: PlainObject): PlainObject | undefined {
  const kept = Object.entries(fields).filter(
    ([, value]) => value !== undefined && !(Array.isArray(value) && value.length === 0),
  )
  return kept.length === 0 ? undefined : Object.fromEntries(kept)
}

type Report = (finding: Omit<Finding, 'resource'>) => void

export class Fields {
  readonly #values: ReadonlyMap<string, unknown>
  readonly #path: string
  readonly #report: Report
  readonly #read = new Set<string>()
  readonly #parts = new Map<string, Fields>()

  constructor(value: unknown, report: Report, path = '') {
    this.#path = path
    this.#report = report
    const entries = isPlainObject(value) ? Object.entries(value) : []
    // Kubernetes drops a field that is null.
    this.#values = new Map(entries.filter(([, one]) => one !== null))
    if (value !== undefined && !isPlainObject(value)) this.report('error', '', 'must be a mapping')
  }

  get keys(): string[] {
    return [...this.#values.keys()]
  }

  has(key: string): boolean {
    return this.#values.has(key)
  }

  /** Unchecked: the result is checked against our schema. */
  take(key: string): unknown {
    this.#read.add(key)
    return this.#values.get(key)
  }

  /** Fields that keep their names and values. */
  copy(...keys: readonly string[]): PlainObject {
    return compact(Object.fromEntries(keys.map((key) => [key, this.take(key)]))) ?? {}
  }

  text(key: string): string | undefined {
    const value = this.take(key)
    if (value === undefined || typeof value === 'string') return value
    if (typeof value === 'number' || typeof value === 'boolean') return String(value)
    return this.report('error', key, 'must be a string')
  }

  list(key: string): readonly unknown[] {
    const value = this.take(key) ?? []
    return Array.isArray(value) ? value : (this.report('error', key, 'must be a list') ?? [])
  }

  texts(key: string): string[] {
    const all = this.list(key)
    const texts = all.filter((one) => typeof one === 'string')
    if (texts.length < all.length) this.report('error', key, 'must be a list of strings')
    return [...new Set(texts)]
  }

  /** Empty if it is absent. */
  part(key: string, value = this.take(key)): Fields {
    const part = this.#parts.get(key) ?? new Fields(value, this.#report, this.#pathOf(key))
    this.#parts.set(key, part)
    return part
  }

  parts(key: string): Fields[] {
    return this.list(key).map((item, index) => this.part(`${key}[${index}]`, item))
  }

  /** With an empty key, of this whole part. Returns undefined, as the value of what is left out. */
  report(level: Level, key: string, text: string): undefined {
    this.#read.add(key)
    this.#report({ level, field: this.#pathOf(key), text })
    return undefined
  }

  /** Reports a field, if it is there. */
  leave(key: string, text: string): void {
    if (this.has(key)) this.report('left out', key, text)
  }

  /** Its fields need no report of their own. */
  ignore(): void {
    for (const key of this.keys) this.#read.add(key)
    this.#parts.clear()
  }

  leaveAll(text: string): undefined {
    this.ignore()
    return this.report('left out', '', text)
  }

  reportUnread(): void {
    for (const key of this.keys.filter((one) => !this.#read.has(one))) {
      const advice = protections.find(([pattern]) => pattern.test(this.#pathOf(key)))?.[1]
      if (advice === undefined) this.report('left out', key, 'has no counterpart')
      else this.report('less safe', key, `has no counterpart; ${advice}`)
    }
    for (const part of this.#parts.values()) part.reportUnread()
  }

  #pathOf(key: string): string {
    return [this.#path, key].filter((one) => one !== '').join('.')
  }
}
