// For tests that expect a property to fail, as with a planted mistake.

import * as fc from 'fast-check'

/** What the predicate threw for its counterexample; null if the property holds. */
export function failureOf<Values>(property: fc.Property<Values>, options: fc.Parameters<Values>) {
  return fc.assert(property, options).then(
    () => null,
    (error: Error) => error.cause,
  )
}
