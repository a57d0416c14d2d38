// The broker's interface to an object store. Keys are relative to the configured prefix, and have
// letters, digits, `-`, `_` and `/`. A key is never written with two different contents. Every call
// ends in bounded time; a write that failed may still arrive later.

export interface Listing {
  /** In ascending order. */
  readonly keys: readonly string[]
  readonly isLast: boolean
}

export interface Bucket {
  /**
   * Resolves once the store has confirmed that it keeps exactly these bytes. The memory of a large
   * part may move to another thread, so the caller must not use it afterwards. The result
   * is the id of the key that has encrypted them, if any.
   */
  put(key: string, parts: readonly Buffer[]): Promise<string | void>
  /** Null only if the store says that there is no such object. Rejects if it is damaged. */
  get(key: string): Promise<Buffer | null>
  /** Some of the keys that begin with `prefix` and come after `after`; none only if `isLast`. */
  list(prefix: string, after: string): Promise<Listing>
  /** Succeeds for keys that do not exist. */
  remove(keys: readonly string[]): Promise<void>
  close(): Promise<void>
}

/** Goes by the key file as it is now, as a restore would. `get` also knows keys that have left it. */
export interface Verifier {
  /** Reads an object as `get` does. Resolves with the id of its key, which is empty without one. */
  verify(key: string): Promise<string | null>
  /** The first one encrypts new objects. */
  keyIds(): Promise<readonly string[]>
}

/** The message names the fix where one is known, and never has a secret. */
export class BucketError extends Error {
  override readonly name = 'BucketError'
}

export type Defect = 'missing' | 'damaged' | 'archived' | 'key'

/** One object is at fault, not the store, so another attempt will not help. */
export class ObjectError extends BucketError {
  readonly key: string
  readonly defect: Defect

  constructor(message: string, { key, defect }: { key: string; defect: Defect }) {
    super(message)
    this.key = key
    this.defect = defect
  }
}

/** Yields a page at a time. */
export async function* pagesOf(bucket: Pick<Bucket, 'list'>, prefix: string) {
  for (let after = ''; ;) {
    const { keys, isLast } = await bucket.list(prefix, after)
    yield keys
    if (isLast) return
    after = keys.at(-1) ?? after
  }
}

/** For prefixes with few objects. */
export async function keysOf(bucket: Pick<Bucket, 'list'>, prefix: string): Promise<string[]> {
  const all: string[] = []
  for await (const keys of pagesOf(bucket, prefix)) all.push(...keys)
  return all
}
