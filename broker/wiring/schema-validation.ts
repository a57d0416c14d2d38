// Loads the validation of records for the first batch of a topic that demands schemas. It has its
// own threads, so that no request to the registry delays producers.

import type { SchemaThreads } from '../features/schemas/thread/schema-threads.ts'
import type { Validator, ValidatorOptions } from '../features/schemas/validation/validator.ts'

export function makeSchemaValidation(options: Omit<ValidatorOptions, 'threads'>) {
  let loaded: Promise<{ validator: Validator; threads: SchemaThreads }> | undefined
  const load = async () => {
    const { SchemaThreads } = await import('../features/schemas/thread/schema-threads.ts')
    const { Validator } = await import('../features/schemas/validation/validator.ts')
    const threads = new SchemaThreads(options.timers)
    return { threads, validator: new Validator({ ...options, threads }) }
  }
  const check: Validator['check'] = async (log, batch) => {
    loaded ??= load()
    return (await loaded).validator.check(log, batch)
  }
  return { check, close: async () => (await loaded)?.threads.close() }
}
