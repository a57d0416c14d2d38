// Identifies requests that wait for a response from a shard.

declare const answeredWith: unique symbol

/** Identifies a waiting request; LedShard maps it to the caller. */
export type Token<Response> = number & { readonly [answeredWith]?: (response: Response) => void }
