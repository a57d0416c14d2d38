// MQTT's rows of the table of calls between brokers (see peer/calls.ts).
// A node loads this file for any call, so it imports only types of the feature.

import type { MqttPage, SessionInfo } from '@samsa/proto/kafka/mqtt-admin'
import {
  array,
  boolean,
  buffer,
  nullable,
  number,
  object,
  objectOf,
  oneOf,
  optional,
  record,
  service,
  string,
  tuple,
  variantsOf,
} from '../../peer/gateway/shapes.ts'
import type { Query } from './admin/types.ts'
import type { NeedsCall } from './coordinator/needs.ts'
import type { Span } from './feed/naming.ts'
import type { RetainedQuery } from './feed/types.ts'
import type { RoomResponse } from './retained/admission.ts'
import type { EncodedPage } from './retained/messages.ts'
import type { EndCall, Envelope, Head, ToNode, ToShard } from './session/protocol.ts'
import type { Requested } from './session/subscriptions.ts'

const qos = oneOf(0, 1, 2)

const subscription = objectOf<Requested>({
  filter: string,
  qos,
  noLocal: boolean,
  retainAsPublished: boolean,
  retainHandling: oneOf(0, 1, 2),
  identifier: number,
  block: optional(number),
})

const item = variantsOf<ToShard | ToNode>({
  attach: {
    actor: objectOf({
      principal: string,
      host: string,
      listener: string,
      clientId: string,
      isStoredUser: optional(boolean),
    }),
    share: nullable(subscription),
    epoch: number,
    mode: oneOf('clean', 'resume', 'reattach', 'reregister'),
    expirySeconds: number,
    receiveMax: number,
    willDelaySeconds: number,
    progress: objectOf({
      count: number,
      unacked: array(tuple(number, oneOf('sent', 'received', 'released'))),
    }),
  },
  request: {
    serial: number,
    request: variantsOf({
      subscribe: { subscriptions: array(subscription) },
      unsubscribe: { filters: array(string) },
      publish: { packetId: number },
      release: { packetId: number },
      close: { sendsWill: boolean, expirySeconds: number },
    }),
  },
  received: { packetId: number },
  done: { packetId: number },
  credit: { bytes: number },
  accepted: { epoch: number, isPresent: boolean, isHosted: boolean, shares: array(subscription) },
  answer: { serial: number, reasons: array(number), text: optional(string) },
  deliver: { qos, retain: boolean, dup: boolean, packetId: number, identifiers: array(number) },
  release: { packetId: number },
  end: { reason: number, text: string },
})

const head = objectOf<Head>({
  name: string,
  qos,
  retain: boolean,
  properties: optional(
    objectOf({
      payloadFormat: optional(number),
      expirySeconds: optional(number),
      contentType: optional(string),
      responseTopic: optional(string),
      userProperties: optional(array(tuple(string, string))),
    }),
  ),
  correlation: optional(string),
})

const round = { shard: number, round: number }

const session = objectOf<SessionInfo>({
  clientId: string,
  principal: string,
  connection: nullable(object({ nodeId: number, host: string })),
  expirySeconds: number,
  offlineMs: nullable(number),
  subscriptions: array(object({ filter: string, qos: number })),
  inFlight: number,
  queued: number,
  queuedByTopicId: optional(record(number)),
})

const span = objectOf<Span>({
  filter: string,
  from: number,
  removedAtMs: optional(number),
  to: optional(number),
})

export const calls = {
  /** See session/protocol.ts. */
  sessions: service('mqtt-sessions', {
    message: variantsOf<Envelope>({
      open: { ...round, incarnationId: string },
      opened: round,
      closed: round,
      batch: {
        ...round,
        items: array(tuple(number, item, number)),
        heads: array(head),
        bytes: array(buffer),
      },
    }),
    request: objectOf<EndCall>({
      key: string,
      member: optional(objectOf({ clientId: string, epoch: number })),
      condition: optional(
        objectOf({ principal: optional(string), offlineMsMin: optional(number) }),
      ),
    }),
    response: object({ wasFound: boolean }),
  }),
  /** See retention.ts. */
  needs: service('mqtt-needs', {
    request: objectOf<NeedsCall>({ shard: number, source: string, start: number, cutAt: number }),
    response: object({ neededFrom: nullable(number) }),
  }),
  sessionList: service('mqtt-admin', {
    request: objectOf<Query>({ about: string, after: string }),
    response: objectOf<MqttPage<SessionInfo>>({ items: array(session), next: nullable(string) }),
  }),
  retained: service('mqtt-retained', {
    request: objectOf<RetainedQuery>({
      filter: string,
      after: string,
      positions: record(number),
      withLater: optional(boolean),
    }),
    response: objectOf<EncodedPage>({ bytes: optional(array(buffer)), next: nullable(string) }),
  }),
  retainedRoom: service('mqtt-retained-room', {
    request: object({ name: string }),
    response: objectOf<RoomResponse>({ isFull: boolean, hasName: boolean }),
  }),
  namings: service('mqtt-origins', {
    request: object({
      source: string,
      /** Of the metadata that the answer must know. */
      metadataOffset: number,
    }),
    response: object({ origin: number, spans: array(span) }),
  }),
  sysStats: service('mqtt-figures', { request: object({}), response: record(number) }),
}
