// What a broker tells others of its work on tables.

import { array, boolean, number, object, service, string } from '../../peer/gateway/shapes.ts'

export const calls = {
  work: service('tables-work', {
    request: object({ topics: array(string), flushes: boolean }),
    response: object({
      tables: array(
        object({
          topic: string,
          /** Empty unless the last attempt has failed. */
          problem: string,
          lagMs: number,
          /** Those that it leads. */
          partitions: array(object({ index: number, endOffset: number })),
        }),
      ),
    }),
  }),
}
