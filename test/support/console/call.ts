// Builds the argument of a route for tests; omitted fields are empty.

import { LimitedTasks } from '@samsa/base/limited-tasks'
import type { Call } from '@samsa/console/http/routes'
import { Seen } from '@samsa/console/people/seen'

export function callOf(given: Pick<Call, 'cluster'> & Partial<Call>): Call {
  return {
    request: undefined as never,
    user: null,
    seen: new Seen(given.cluster),
    reading: new LimitedTasks(1),
    schemas: null,
    watch: null,
    isOther: false,
    names: {},
    query: new URLSearchParams(),
    fields: {},
    ...given,
  }
}
