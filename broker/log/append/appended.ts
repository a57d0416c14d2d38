// The result of an append: its offsets, and the write that it is part of.

import type { Append } from '../partition-log.ts'
import type { PendingWrite } from './pending-write.ts'

interface AppendedFields {
  readonly baseOffset: number
  readonly lastOffset: number
  readonly logAppendTimeMs: number
  readonly logStartOffset: number
  readonly duplicate: boolean
}

export class Appended implements Append {
  readonly write: PendingWrite
  readonly baseOffset: number
  readonly lastOffset: number
  readonly logAppendTimeMs: number
  readonly logStartOffset: number
  readonly duplicate: boolean

  constructor(write: PendingWrite, fields: AppendedFields) {
    this.write = write
    this.baseOffset = fields.baseOffset
    this.lastOffset = fields.lastOffset
    this.logAppendTimeMs = fields.logAppendTimeMs
    this.logStartOffset = fields.logStartOffset
    this.duplicate = fields.duplicate
  }

  get written(): Promise<void> {
    return this.write.promise
  }
}
