// The admin operations of the console's search. Both need the right to read the topic.

import { type FindMessages, type ReadMessage, searchOperations } from '@samsa/proto/message-search'
import type { NamedOperation } from '../../../protocols/kafka/admin/operation.ts'
import type { Identity } from '../../../protocols/shared/rules/caller.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import type { RocketMqService } from '../service.ts'

type Check = (value: unknown) => boolean
type Responses = typeof import('./responses.ts')

const isText: Check = (value) => typeof value === 'string'
const isWhole: Check = Number.isSafeInteger
const isPair: Check = (value) => Array.isArray(value) && value.length === 2 && value.every(isWhole)
const arePairs: Check = (value) => Array.isArray(value) && value.every(isPair)

function operation<Request>(
  name: string,
  checks: Readonly<Record<keyof Request, Check>>,
  run: (
    responses: Responses,
    service: RocketMqService,
    request: Request,
    who: Identity,
  ) => Promise<unknown>,
): NamedOperation<RocketMqService, Request> {
  return {
    name,
    read(json) {
      const request = Object(json)
      for (const [field, isValid] of Object.entries<Check>(checks)) {
        if (!isValid(request[field]))
          throw new BrokerError('INVALID_REQUEST', `${field} is invalid`)
      }
      return request
    },
    right: () => null,
    changes: () => [],
    run: async (...given) => run(await import('./responses.ts'), ...given),
  }
}

export const adminOperations = [
  operation<FindMessages>(
    searchOperations.find,
    {
      topic: isText,
      text: isText,
      beginMs: isWhole,
      endMs: isWhole,
      limit: isWhole,
      before: arePairs,
    },
    async ({ findMessages }, service, ...asked) => findMessages(await service.open(), ...asked),
  ),
  operation<ReadMessage>(
    searchOperations.read,
    { topic: isText, partition: isWhole, offset: isWhole },
    async ({ readMessage }, service, ...asked) => readMessage(await service.open(), ...asked),
  ),
]
