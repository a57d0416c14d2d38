// What the bucket's thread needs of a store: the calls of `Bucket`, on bytes that it does not
// interpret, with keys that are already checked.

import type { Bucket } from './bucket.ts'

/** `put` no longer uses its parts when it ends, and the result of `get` is the caller's. */
export type Store = Omit<Bucket, 'close'>
