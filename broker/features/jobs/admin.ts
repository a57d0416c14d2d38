// The admin operations on jobs, for the commands and the console. jobs.ts checks rights and records
// changes.

import { jobOperations } from '@samsa/proto/jobs'
import type { NamedOperation } from '../../protocols/kafka/admin/operation.ts'
import type { Caller } from '../../protocols/shared/rules/caller.ts'
import { BrokerError } from '../../runtime/errors.ts'
import type { Jobs } from './jobs.ts'
import type { JobsService } from './service.ts'

/** `fields` has a value of each field's type. */
function operation<Request extends Record<string, string | number>>(
  name: string,
  fields: Request,
  run: (jobs: Jobs, caller: Caller, request: Request) => Promise<unknown>,
): NamedOperation<JobsService, Request> {
  return {
    name,
    read(json) {
      const request = Object(json)
      for (const [field, value] of Object.entries(fields)) {
        if (typeof request[field] === typeof value) continue
        throw new BrokerError('INVALID_REQUEST', `${field} must be a ${typeof value}`)
      }
      return request
    },
    right: () => null,
    changes: () => [],
    run: async (service, request, who) => run(await service.open(), service.caller(who), request),
  }
}

export const adminOperations = [
  operation(jobOperations.get, { queue: '', id: '' }, (jobs, caller, { queue, id }) =>
    jobs.get(caller, { queue, ids: [id], withoutValues: false }),
  ),
  operation(jobOperations.list, { queue: '', state: '', limit: 0, cursor: '' }, (jobs, ...asked) =>
    jobs.list(...asked),
  ),
  operation(jobOperations.change, { queue: '', id: '', change: '' }, (jobs, ...asked) =>
    jobs.change(...asked),
  ),
]
