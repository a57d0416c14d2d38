// What the shapes of the management API's bodies share. Each body is declared where it is read.

import {
  checked,
  listOf,
  loosened,
  mapOf,
  objectOf,
  refined,
  type Shape,
  text,
  wholeNumber,
} from '@samsa/base/json-shape'
import { shortStringBytesMax } from '@samsa/proto/amqp/limits'
import { ApiError } from './errors.ts'

/** As in RabbitMQ, numbers and booleans may be written as text, and null counts as absent. */
export function parsed<Value>(shape: Shape<Value>, json: unknown, what = 'the body'): Value {
  return checked(shape, loosened(shape, json), what, (problem) => new ApiError(400, problem))
}

/** What AMQP's frames can carry. */
export const shortText = refined(
  text,
  (one) =>
    typeof one === 'string' && one.isWellFormed() && Buffer.byteLength(one) <= shortStringBytesMax,
  `must be a string of at most ${shortStringBytesMax} bytes of UTF-8`,
)
export const base64 = refined(
  text,
  (one) => typeof one === 'string' && !/[^\w\s+/=-]/.test(one),
  'must be base64',
)

export const words: Shape<string[] | string> = {
  title: 'a list of strings, or a string with commas',
  anyOf: [listOf(text), text],
}

export function wordsOf(list: string[] | string = []): string[] {
  return (typeof list === 'string' ? list.split(/[, ]+/) : list).filter((word) => word !== '')
}

/** Of a vhost or a user. */
export const limitShape = objectOf({ value: wholeNumber })
export const limitsShape = mapOf(wholeNumber)
