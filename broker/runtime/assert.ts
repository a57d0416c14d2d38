// Assertions that stay on in production: a broken invariant stops the process before it can spread.

export class AssertionError extends Error {
  override readonly name = 'AssertionError'
}

/** On hot paths a message with values is a function, so that it is only built for a failure. */
export function assert(condition: boolean, message: string | (() => string)): asserts condition {
  if (!condition) throw new AssertionError(typeof message === 'string' ? message : message())
}

/** For the default case of a switch over all values of a union. */
export function assertNever(value: never): never {
  throw new AssertionError(`unexpected value ${JSON.stringify(value)}`)
}
