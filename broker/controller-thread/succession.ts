// Moves a controller from one quorum to the next: it founds a recovered or imported one, or leaves
// one that was replaced. The decision is one file, which each start carries out until it is done.
// The former log is kept in a folder of its own.

import { join } from 'node:path'
import type { Logger } from '@samsa/base/logger'
import { emptyImage } from '@samsa/controller/image/draft'
import { seedLog } from '@samsa/controller/quorum/stored-log'
import { copyOf, type MetadataCopy } from '@samsa/controller/recovery/copy'
import {
  parseQuorumId,
  type QuorumIdentity,
  quorumId,
  replaces,
} from '@samsa/controller/recovery/quorum-id'
import type { VoterId } from '@samsa/raft/core/types'
import { NodeRaftDirectory } from '@samsa/raft/driver/node-directory'
import { readFileIfExists, replaceFile } from '../disk/atomic-file.ts'
import { nodeDisk as disk } from '../disk/node-disk.ts'
import {
  importedFile,
  nextQuorumFile,
  readCopyFile,
  replacedQuorumFile,
  writeCopyFile,
} from '../recovery/copy-file.ts'
import { systemClock } from '../runtime/system-time.ts'
import { acceptEmptyLog } from './voter-mark.ts'

/** Has the quorum's id, which an empty log could not tell. */
const quorumFile = 'quorum'
/** Leases, the voter's mark, earlier logs and the decision itself. */
const staying = /^(\.|voter\.|former-|next-quorum$)/

export class Succession {
  readonly #folder: string
  readonly #voter: VoterId
  readonly #logger: Logger
  #quorum: QuorumIdentity | null = null
  #imported: MetadataCopy | null = null

  constructor(folder: string, voter: VoterId, logger: Logger) {
    this.#folder = folder
    this.#voter = voter
    this.#logger = logger
  }

  /** The only quorum that this controller may be in; null if its log decides. */
  get quorum(): QuorumIdentity | null {
    return this.#quorum ?? this.#imported?.header ?? null
  }

  get imported(): MetadataCopy | null {
    return this.#imported
  }

  /**
   * Call before `open`. A recovery gives way to one that its plan has not seen and that runs
   * already, because clients may have used that for long.
   */
  async yieldProcessor(
    directoryId: string,
    queryQuorums: () => Promise<readonly QuorumIdentity[]>,
  ): Promise<void> {
    const replaced = await readFileIfExists(disk, this.#path(replacedQuorumFile))
    const next = replaced && (await readCopyFile(disk, this.#path(nextQuorumFile)))
    if (next === null || next.header.offset < 0) return
    const { clusterId, recoveredAtMs: own } = next.header
    const rival = (await queryQuorums()).find(
      (one) =>
        replaces(one, { clusterId, recoveredAtMs: Number(String(replaced)) }) &&
        one.recoveredAtMs !== own,
    )
    if (rival === undefined) return
    this.#logger.warn(rival, 'another recovery has founded a quorum first, so this one is dropped')
    await acceptEmptyLog(disk, this.#folder, directoryId)
    await this.leaveFor(rival)
  }

  /** Call with the folder locked, before its log is opened. */
  async open(): Promise<void> {
    const next = await readCopyFile(disk, this.#path(nextQuorumFile))
    if (next !== null) await this.#begin(next)
    const id = await readFileIfExists(disk, this.#path(quorumFile))
    this.#quorum = id === null ? null : parseQuorumId(id.toString())
    this.#imported = await readCopyFile(disk, this.#path(importedFile))
  }

  /** Before the log is opened. */
  async found(copy: MetadataCopy): Promise<void> {
    await writeCopyFile(disk, this.#path(nextQuorumFile), copy)
    await this.open()
  }

  /** From the next start on, this controller has an empty log and belongs to that quorum. */
  async leaveFor(quorum: QuorumIdentity): Promise<void> {
    await writeCopyFile(disk, this.#path(nextQuorumFile), copyOf(emptyImage, quorum))
  }

  /** The log has metadata: no quorum may be founded from the import any more. */
  async forgetImport(): Promise<void> {
    if (this.#imported === null) return
    this.#imported = null
    await this.#remove(importedFile)
  }

  async #begin({ header, records }: MetadataCopy): Promise<void> {
    const former = await this.#setAside()
    const { offset, epoch } = header
    const isFounder = offset >= 0
    const directory = new NodeRaftDirectory(this.#folder)
    if (isFounder) await seedLog(directory, this.#voter, { offset, epoch, records })
    const quorum = quorumId(header)
    await replaceFile(disk, this.#path(quorumFile), Buffer.from(quorum), 'durable')
    await this.#remove(nextQuorumFile)
    const what = isFounder
      ? 'founds a quorum from a copy of the metadata'
      : 'joins a recovered quorum'
    this.#logger.info({ quorum, former }, `this controller ${what}`)
  }

  /** Returns the folder with the former files; null if there were none. */
  async #setAside(): Promise<string | null> {
    const names = (await disk.list(this.#folder)).filter((name) => !staying.test(name))
    if (names.length === 0) return null
    const former = this.#path(`former-${systemClock.nowMs()}`)
    await disk.makeDirectory(former)
    for (const name of names) await disk.rename(this.#path(name), join(former, name))
    await disk.syncDirectory(former)
    await disk.syncDirectory(this.#folder)
    return former
  }

  async #remove(name: string): Promise<void> {
    await disk.remove(this.#path(name))
    await disk.syncDirectory(this.#folder)
  }

  #path(name: string): string {
    return join(this.#folder, name)
  }
}
