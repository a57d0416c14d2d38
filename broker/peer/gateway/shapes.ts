// Shapes declare the JSON that nodes send each other. A shape gives the compiler a type, and checks
// a parsed value in place: it copies nothing, allocates only to name a mismatch, and ignores fields
// that it does not declare, which a newer node may send.

export interface Shape<T> {
  /** Null if the value fits. Otherwise the path of a field that does not, such as `.items.0.id`. */
  readonly mismatch: (value: unknown) => string | null
  /** Never set. As both parameter and result, `T` cannot be widened or narrowed. */
  readonly type?: (value: T) => T
}

type AnyShape = Pick<Shape<unknown>, 'mismatch'>
type Fields = Readonly<Record<string, AnyShape>>
type FieldsCheck = (value: Readonly<Record<string, unknown>>) => string | null

export type TypeOf<S> = S extends Shape<infer T> ? T : never

type IsOptional<T> = unknown extends T ? false : undefined extends T ? true : false
type OptionalKeys<F> = {
  [K in keyof F]: IsOptional<TypeOf<F[K]>> extends true ? K : never
}[keyof F]
type Typed<F> = { readonly [K in keyof F]: TypeOf<F[K]> }
type Flat<T> = { [K in keyof T]: T[K] }

export type ObjectOf<F> = Flat<
  Omit<Typed<F>, OptionalKeys<F>> & Partial<Pick<Typed<F>, OptionalKeys<F>>>
>
export type VariantsOf<V> = { [K in keyof V]: { readonly type: K } & ObjectOf<V[K]> }[keyof V]

/** A shape for every field of `T`, also for the optional ones. */
export type FieldsOf<T> = { readonly [K in keyof Required<T>]: Shape<T[K]> }
type Variant<T extends { type: string }, K> = T extends unknown
  ? K extends T['type']
    ? Omit<T, 'type'>
    : never
  : never

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

export const string: Shape<string> = {
  mismatch: (value) => (typeof value === 'string' ? null : ''),
}
export const boolean: Shape<boolean> = {
  mismatch: (value) => (typeof value === 'boolean' ? null : ''),
}
/** Null fits, too: JSON writes it for Infinity and NaN, which a sender's types cannot rule out. */
export const number: Shape<number> = {
  mismatch: (value) => (typeof value === 'number' || value === null ? null : ''),
}
/** Only within the field `bytes`, which travels beside the JSON. */
export const buffer: Shape<Buffer> = { mismatch: (value) => (Buffer.isBuffer(value) ? null : '') }

/** Any value that is present, for content whose format is not Samsa's to change. */
export function opaque<T>(): Shape<T> {
  return { mismatch: (value) => (value === undefined ? '' : null) }
}

export function oneOf<const T extends string | number>(...values: readonly T[]): Shape<NoInfer<T>> {
  return { mismatch: (value) => (values.includes(value as T) ? null : '') }
}

export function optional<T>({ mismatch }: Shape<T>): Shape<T | undefined> {
  return { mismatch: (value) => (value === undefined ? null : mismatch(value)) }
}

export function nullable<T>({ mismatch }: Shape<T>): Shape<T | null> {
  return { mismatch: (value) => (value === null ? null : mismatch(value)) }
}

/** For alternatives without a field `type`. A value that fits only the second costs a string. */
export function either<A, B>(first: Shape<A>, second: Shape<B>): Shape<A | B> {
  return { mismatch: (value) => (first.mismatch(value) === null ? null : second.mismatch(value)) }
}

export function array<T>({ mismatch }: Shape<T>): Shape<readonly T[]> {
  // Lists of offsets are long, and a call for each would box the large numbers.
  const isOfNumbers = mismatch === number.mismatch
  return {
    mismatch(value) {
      if (!Array.isArray(value)) return ''
      for (let index = 0; index < value.length; index++) {
        if (isOfNumbers && typeof value[index] === 'number') continue
        const path = mismatch(value[index])
        if (path !== null) return `.${index}${path}`
      }
      return null
    },
  }
}

export function tuple<S extends readonly AnyShape[]>(...items: S): Shape<Typed<S>> {
  return {
    mismatch(value) {
      if (!Array.isArray(value)) return ''
      for (let index = 0; index < items.length; index++) {
        const path = (items[index] as AnyShape).mismatch(value[index])
        if (path !== null) return `.${index}${path}`
      }
      return null
    },
  }
}

/** An object whose keys are data. */
export function record<T>({ mismatch }: Shape<T>): Shape<Readonly<Record<string, T>>> {
  return {
    mismatch(value) {
      if (!isObject(value)) return ''
      for (const key in value) {
        const path = mismatch(value[key])
        if (path !== null) return `.${key}${path}`
      }
      return null
    },
  }
}

/** An object whose type follows from its fields. */
export function object<F extends Fields>(fields: F): Shape<ObjectOf<F>> {
  let compiled: FieldsCheck | undefined
  return { mismatch: (value) => (isObject(value) ? (compiled ??= compile(fields))(value) : '') }
}

/**
 * Code of its own for each shape, made on first use: in a shared loop, V8 would look up each field
 * by its name, and inline no check.
 */
function compile(fields: Fields): FieldsCheck {
  const lines = Object.keys(fields).map((name, index) => {
    const [key, prefix] = [JSON.stringify(name), JSON.stringify(`.${name}`)]
    return `if ((path = check${index}(value[${key}])) !== null) return ${prefix} + path`
  })
  const checks = Object.values(fields).map(({ mismatch }) => mismatch)
  const body = `return (value) => { let path; ${lines.join(';')}; return null }`
  try {
    // oxlint-disable-next-line typescript/no-implied-eval -- made from the declaration alone
    return new Function(...checks.map((_, index) => `check${index}`), body)(...checks)
  } catch (error) {
    // The process runs with --disallow-code-generation-from-strings.
    if (error instanceof EvalError) return (value) => firstMismatch(fields, value)
    throw error
  }
}

function firstMismatch(fields: Fields, value: Readonly<Record<string, unknown>>): string | null {
  for (const name in fields) {
    const path = (fields[name] as AnyShape).mismatch(value[name])
    if (path !== null) return `.${name}${path}`
  }
  return null
}

/** An object of a type that is declared elsewhere; the compiler checks the fields against it. */
export function objectOf<T>(fields: NoInfer<FieldsOf<T>>): Shape<T> {
  return { mismatch: object(fields as Fields).mismatch }
}

/** Objects that differ by their field `type`: the other fields of each. */
export function variants<V extends Readonly<Record<string, Fields>>>(all: V): Shape<VariantsOf<V>> {
  const byType = new Map<unknown, AnyShape>()
  for (const [type, fields] of Object.entries(all)) byType.set(type, object(fields))
  return {
    mismatch(value) {
      if (!isObject(value)) return ''
      const shape = byType.get(value['type'])
      return shape === undefined ? '.type' : shape.mismatch(value)
    },
  }
}

/** As `objectOf`, for a union. */
export function variantsOf<T extends { type: string }>(
  all: NoInfer<{ readonly [K in T['type']]: FieldsOf<Variant<T, K>> }>,
): Shape<T> {
  return { mismatch: variants(all as Readonly<Record<string, Fields>>).mismatch }
}

/** An object that has the fields of both. */
export function both<A, B>(first: Shape<A>, second: Shape<B>): Shape<A & B> {
  return { mismatch: (value) => first.mismatch(value) ?? second.mismatch(value) }
}

/** A row of a table of calls: a service of the gateway, and what its links carry. */
export interface Declaration<Message, Request, Response> {
  /** Sent with each message, so it never changes. */
  readonly name: string
  readonly message: Shape<Message>
  readonly request: Shape<Request>
  readonly response: Shape<Response>
}

export function service<Message = never, Request = never, Response = never>(
  name: string,
  shapes: Partial<Omit<Declaration<Message, Request, Response>, 'name'>>,
): Declaration<Message, Request, Response> {
  const none = { mismatch: () => '' }
  return { name, message: none, request: none, response: none, ...shapes }
}
