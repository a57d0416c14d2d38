// What one file or folder may import: a row of the table in import-rules.ts.

export interface Layer {
  readonly path: string
  /** Paths that it may import at run time, besides its own. */
  readonly values?: readonly string[]
  /** Paths that it may import types from, besides `values`. */
  readonly types?: readonly string[]
  /** Node modules and packages that it may import. */
  readonly packages?: readonly string[]
}
