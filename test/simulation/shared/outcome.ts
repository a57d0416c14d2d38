// The outcome of one seed, and how to reproduce it if it broke an invariant.

export type Outcome<Report> =
  | { readonly type: 'held'; readonly report: Report }
  | { readonly type: 'broken'; readonly error: Error; readonly replay: string }

export function broken(seed: number, replay: string, cause: unknown): Outcome<never> {
  const error = new Error(`seed ${seed}: ${String(cause)}\nreplay: ${replay}`, { cause })
  return { type: 'broken', error, replay }
}
