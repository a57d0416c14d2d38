// Checks the fields of a request that a handler needs, and gives them their types.

import { checked, objectOf, type Shapes } from '@samsa/base/json-shape'
import { HttpError } from './errors.ts'

export type Fields = Readonly<Record<string, unknown>>

export function fieldsOf<Required extends Shapes, Optional = unknown>(
  value: unknown,
  required: Required,
  optional?: Optional & Shapes,
) {
  const refusal = (problem: string) => new HttpError(400, problem)
  return checked(objectOf<Required, Optional>(required, optional), value, 'the request', refusal)
}
