// The error that a checker throws when an invariant is violated.

export class Violation extends Error {
  override readonly name = 'Violation'
}

/** The invariant numbers are listed in the headers of the checkers. */
export function violated(invariant: number, what: string): never {
  throw new Violation(`invariant ${invariant}: ${what}`)
}
