// The admin operations of the console's search and of `samsa import`. Checks their JSON; what runs
// them checks the rights, and is loaded on first use.

import { type FindMessages, type ReadMessage, searchOperations } from '@samsa/proto/message-search'
import { type ImportGroup, type ImportTopic, importOperations } from '@samsa/proto/rocketmq-import'
import type { NamedOperation } from '../../protocols/kafka/admin/operation.ts'
import type { Identity } from '../../protocols/shared/rules/caller.ts'
import { BrokerError } from '../../runtime/errors.ts'
import type { RocketMq } from './rocketmq.ts'
import type { RocketMqService } from './service.ts'

type Check = (value: unknown) => boolean
type Run<Request> = (rocketMq: RocketMq, request: Request, who: Identity) => Promise<unknown>

const text: Check = (value) => typeof value === 'string'
const whole: Check = Number.isSafeInteger
const flag: Check = (value) => typeof value === 'boolean'
const fields: Check = (value) => typeof value === 'object' && value !== null
const pair: Check = (value) => Array.isArray(value) && value.length === 2 && value.every(whole)
const listOf = (check: Check) => (value: unknown) => Array.isArray(value) && value.every(check)

function operation<Request>(
  name: string,
  checks: Readonly<Record<keyof Request, Check>>,
  load: () => Promise<Run<Request>>,
): NamedOperation<RocketMqService, Request> {
  return {
    name,
    read(json) {
      const request = Object(json)
      for (const [field, isValid] of Object.entries<Check>(checks)) {
        if (isValid(request[field])) continue
        throw new BrokerError('INVALID_REQUEST', `${field} is missing, or has the wrong type`)
      }
      return request
    },
    right: () => null,
    changes: () => [],
    run: async (service, request, who) => (await load())(await service.open(), request, who),
  }
}

export const adminOperations = [
  operation<FindMessages>(
    searchOperations.find,
    { topic: text, text, beginMs: whole, endMs: whole, limit: whole, before: listOf(pair) },
    async () => (await import('./search/responses.ts')).findMessages,
  ),
  operation<ReadMessage>(
    searchOperations.read,
    { topic: text, partition: whole, offset: whole },
    async () => (await import('./search/responses.ts')).readMessage,
  ),
  operation<ImportTopic>(
    importOperations.topic,
    { name: text, queues: whole, perm: whole, attributes: listOf(text), execute: flag },
    async () => (await import('./admin/import.ts')).importTopic,
  ),
  operation<ImportGroup>(
    importOperations.group,
    { name: text, config: fields, execute: flag },
    async () => (await import('./admin/import.ts')).importGroup,
  ),
]
