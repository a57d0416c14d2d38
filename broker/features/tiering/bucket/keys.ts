// The form of keys. A name of another form belongs to someone else, and is never listed or touched.

import { BucketError } from './bucket.ts'

/** Keys in one listing and in one removal: the limit of S3. */
export const pageKeysMax = 1000

export function isKey(text: string): boolean {
  return /^[\w-]+(?:\/[\w-]+)*$/.test(text)
}

export function checkKey(key: string): void {
  if (!isKey(key)) throw new BucketError(`${JSON.stringify(key)} is not a valid key`)
}

export function checkPrefix(prefix: string): void {
  if (!isKey(`${prefix}_`)) throw new BucketError(`${JSON.stringify(prefix)} is not a valid prefix`)
}
