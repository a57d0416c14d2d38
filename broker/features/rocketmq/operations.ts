// The admin operations of the console's search and of `samsa import`. What runs them
// checks the rights, and is loaded on first use.

import {
  anyObject,
  flag,
  listOf,
  objectOf,
  type Shape,
  text,
  wholeNumber as whole,
} from '@samsa/base/json-shape'
import { type FindMessages, type ReadMessage, searchOperations } from '@samsa/proto/message-search'
import { type ImportGroup, type ImportTopic, importOperations } from '@samsa/proto/rocketmq-import'
import type { NamedOperation } from '../../protocols/kafka/admin/operation.ts'
import type { Identity } from '../../protocols/shared/rules/caller.ts'
import type { RocketMq } from './rocketmq.ts'
import type { RocketMqService } from './service.ts'

type Run<Request> = (rocketMq: RocketMq, request: Request, who: Identity) => Promise<unknown>

const pair = listOf(whole, 2, 2) as Shape<[number, number]>

function operation<Request>(
  name: string,
  fields: { readonly [Name in keyof Request]: Shape<Request[Name]> },
  load: () => Promise<Run<Request>>,
): NamedOperation<RocketMqService, Request> {
  return {
    name,
    takes: objectOf(fields) as Shape<Request>,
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
    { name: text, config: anyObject, execute: flag },
    async () => (await import('./admin/import.ts')).importGroup,
  ),
]
