// Dead letters read a queue and write elsewhere on behalf of the user who declared it. Puts that
// user into the queue's record, and lets them flow only while it has the rights that this needs.

import type { MetadataImage } from '@samsa/controller/image'
import type { RecordOf } from '@samsa/controller/records/record'
import { definitionKey } from '@samsa/controller/topology/definitions'
import { decodeTable } from '@samsa/proto/amqp/field-table'
import { textOf } from '@samsa/proto/amqp/field-values'
import { MessagingError } from '../errors.ts'
import type { Rights } from '../rights.ts'
import type { Catalog } from './catalog.ts'
import type { Actor, Queue } from './model.ts'

type QueueRecord = RecordOf<'queue'>

export interface DeclarersOptions {
  readonly catalog: Catalog
  readonly rights: Rights
  readonly image: () => MetadataImage
}

export class Declarers {
  readonly #options: DeclarersOptions
  /** What each declarer lacks, for as long as the ACLs and the stored queues stay the same. */
  #missingRights = new WeakMap<QueueRecord, string | null>()
  #checkedBy: Pick<MetadataImage, 'accessControlEntries' | 'queuesByGroup'> | null = null

  constructor(options: DeclarersOptions) {
    this.#options = options
  }

  /** Throws unless the actor may declare it. As with policies, an administrator is not recorded. */
  withDeclarer(actor: Actor, record: QueueRecord, api: string): QueueRecord {
    const isNeeded = this.#check(actor, record, api) && !this.#options.rights.isAdministrator(actor)
    const { principal, host } = isNeeded ? actor : { principal: '', host: '' }
    return { ...record, declarer: principal, declarerHost: host }
  }

  /** Null if they need not. */
  whyDeadLettersWait(queue: Queue): string | null {
    const record = queue.deadLetters && this.#recordOf(queue)
    const missingRight = record && this.#missingRightOf(record)
    if (!missingRight) return null
    const fix = 'Grant that, or declare the queue again as a user who has the rights'
    return `the user who declared the queue has lost a right: ${missingRight}. ${fix}`
  }

  /** The record by which the actor replaces a declarer who has lost a right; else null. */
  takenOver(actor: Actor, queue: Queue, api: string): QueueRecord | null {
    const record = this.#recordOf(queue)
    if (record === undefined || record.topic === '' || this.#missingRightOf(record) === null)
      return null
    return this.#missingRightFor(actor, record) === null
      ? this.withDeclarer(actor, record, api)
      : null
  }

  /** The catalog keeps the first record of an id, and alone has those of queues in memory. */
  #recordOf({ vhost, name }: Queue): QueueRecord | undefined {
    const { catalog, image } = this.#options
    const record =
      image().definitions.get(definitionKey({ type: 'queue', vhost, name })) ??
      catalog.definition('queue', vhost, name)
    return record?.type === 'queue' ? record : undefined
  }

  #missingRightOf(record: QueueRecord): string | null {
    const { declarer: principal, declarerHost: host, vhost } = record
    // No right was needed, or the queue was stored up to format 8, which has no declarer.
    if (principal === '') return null
    // A new queue on an existing topic is not open to everybody who may write to queues.
    const { accessControlEntries, queuesByGroup } = this.#options.image()
    const before = this.#checkedBy
    if (
      accessControlEntries !== before?.accessControlEntries ||
      queuesByGroup !== before.queuesByGroup
    ) {
      this.#missingRights = new WeakMap()
      this.#checkedBy = { accessControlEntries, queuesByGroup }
    }
    if (!this.#missingRights.has(record)) {
      this.#missingRights.set(
        record,
        this.#missingRightFor({ principal, host, listener: '', vhost }, record),
      )
    }
    return this.#missingRights.get(record) ?? null
  }

  #missingRightFor(actor: Actor, record: QueueRecord): string | null {
    try {
      this.#check(actor, record, 'dead letters')
      return null
    } catch (error) {
      if (error instanceof MessagingError) return error.reason
      throw error
    }
  }

  /** Returns whether a right is needed. A policy may give dead letters to any adopted topic. */
  #check(actor: Actor, record: QueueRecord, api: string): boolean {
    const { catalog, rights } = this.#options
    const table = decodeTable(record.arguments)
    const exchange = textOf(table.get('x-dead-letter-exchange'))
    const key = textOf(table.get('x-dead-letter-routing-key'))
    if (exchange === null && !record.isAdopted) return false
    rights.check(actor, 'read', { ...record, kind: 'queue' }, api)
    if (exchange === '' && key !== null) {
      const named = { kind: 'queue', vhost: actor.vhost, name: key } as const
      rights.check(actor, 'write', catalog.queue(actor.vhost, key) ?? named, api)
    } else if (exchange !== null) rights.checkForwarding(actor, exchange, catalog, api)
    return true
  }
}
