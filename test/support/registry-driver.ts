// The schema registry's core on a list of records, without nodes or threads.

import { type Basis, decide } from '@samsa/broker/features/schemas/core/decide'
import type { Change } from '@samsa/broker/features/schemas/core/records'
import { State } from '@samsa/broker/features/schemas/core/state'
import { refuse } from '@samsa/broker/features/schemas/errors'
import { SchemaThreads } from '@samsa/broker/features/schemas/thread/schema-threads'
import { Tasks } from '@samsa/broker/features/schemas/thread/tasks'
import type {
  NewSchema,
  OperationName,
  RequestOf,
  ResponseOf,
} from '@samsa/broker/features/schemas/types'
import { FakeTime } from './fake-time.ts'

export function inlineThreads(): SchemaThreads {
  const tasks = new Tasks()
  return new SchemaThreads(new FakeTime(), () => ({
    call: async (make) => tasks.respond(await make()),
    close: async () => {},
  }))
}

/** Any two are compatible. */
export function avroSchema(number: number) {
  const fields = [{ name: `f${number}`, type: 'int', default: 0 }]
  return { schema: JSON.stringify({ type: 'record', name: 'R', fields }) }
}

/** With the order of fields that early releases of Confluent's registry gave their keys. */
export function foreignVersion(subject: string, version: number, fields: object): Change {
  return {
    key: JSON.stringify({ subject, version, magic: 1, keytype: 'SCHEMA' }),
    value: JSON.stringify({ subject, version, deleted: false, ...fields }),
  }
}

export class RegistryDriver implements Basis {
  readonly threads = inlineThreads()
  readonly identities: Basis['identities'] = new WeakMap()
  readonly restoredTexts: Basis['restoredTexts'] = new WeakMap()
  readonly isMirror = false
  /** The topics that have a table. */
  principal = ''
  caller: Basis['caller'] = null
  bytesMax = 2 ** 30
  state = new State()
  log: Change[] = []

  constructor(records: readonly Change[] = []) {
    this.#append(records)
  }

  async call<Name extends OperationName>(name: Name, request: RequestOf<Name>) {
    const { reply, changes } = await decide(this, name, request)
    this.#append(changes)
    return 'answer' in reply
      ? (reply.answer as ResponseOf<Name>)
      : refuse(reply.refusal, reply.message)
  }

  register(subject: string, schema: NewSchema) {
    return this.call('register', { subject, schema })
  }

  /** Loads the state again, after compacting the first records and dropping their tombstones. */
  restart(compacted = this.log.length): void {
    const head = this.log.slice(0, compacted)
    const last = new Map(head.map(({ key }, at) => [key, at]))
    const kept = head.filter(({ key, value }, at) => value !== null && last.get(key) === at)
    this.state = new State()
    this.#append([...kept, ...this.log.splice(0).slice(compacted)])
  }

  #append(records: readonly Change[]): void {
    this.log.push(...records)
    for (const record of records) this.state.replay(record)
  }
}
