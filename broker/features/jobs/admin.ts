// The admin operations on jobs, for the commands and the console. jobs.ts checks rights and records
// changes.

import { objectOf, type Shape, text, wholeNumber } from '@samsa/base/json-shape'
import { jobOperations } from '@samsa/proto/jobs'
import type { NamedOperation } from '../../protocols/kafka/admin/operation.ts'
import type { Caller } from '../../protocols/shared/rules/caller.ts'
import type { Jobs } from './jobs.ts'
import type { JobsService } from './service.ts'

function operation<Request>(
  name: string,
  takes: Shape<Request>,
  run: (jobs: Jobs, caller: Caller, request: Request) => Promise<unknown>,
): NamedOperation<JobsService, Request> {
  return {
    name,
    takes,
    right: () => null,
    changes: () => [],
    run: async (service, request, who) => run(await service.open(), service.caller(who), request),
  }
}

const listRequest = objectOf({ queue: text, state: text, limit: wholeNumber, cursor: text })
const changeRequest = objectOf({ queue: text, id: text, change: text })

export const adminOperations = [
  operation(jobOperations.get, objectOf({ queue: text, id: text }), (jobs, caller, { queue, id }) =>
    jobs.get(caller, { queue, ids: [id], withoutValues: false }),
  ),
  operation(jobOperations.list, listRequest, (jobs, ...asked) => jobs.list(...asked)),
  operation(jobOperations.change, changeRequest, (jobs, ...asked) => jobs.change(...asked)),
]
