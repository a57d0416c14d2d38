// Identifies requests that wait for a response from a shard.

declare const respondedWith: unique symbol

/** Identifies a waiting request; LedShard maps it to the caller. */
export type Token<Response> = number & { readonly [respondedWith]?: (response: Response) => void }
