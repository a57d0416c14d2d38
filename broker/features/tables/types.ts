// What the parts of the feature share. Types only.

/** A topic has a table of its rows, and one of the records that could not be decoded. */
export type TablePart = 'rows' | 'errors'

/** The tables of the brokers' own catalog. */
export interface CatalogSource {
  /** Of the rows; the errors are in `NAMESPACE_errors`. */
  namespace(): string
  /** The topics, also deleted ones, that have such a table. */
  list(part: TablePart): string[]
  /** Null if there is no such table. Rejects while the store is down. */
  load(topic: string, part: TablePart): Promise<LoadedTable | null>
}

export interface LoadedTable {
  readonly metadataLocation: string
  /** The text of that file. */
  readonly metadata: string
  /** Tells readers where the store is, as in `s3.endpoint`. Never has credentials. */
  readonly config: Readonly<Record<string, string>>
}
