// Decodes what follows the fixed header of a client's packet, and checks all that the standards
// demand of a single packet. Throws only MqttError.

import { type FieldReader, malformed, protocolError } from './fields.ts'
import { filtersPerPacketMax, levelsMax } from './limits.ts'
import {
  neverExpires,
  noProperties,
  type Qos,
  type Subscription,
  type Version,
  type Will,
} from './message.ts'
import { isValidFilter, isValidName, sharedOf } from './names.ts'
import {
  type Ack,
  type Connect,
  type Disconnect,
  type Packet,
  type Publish,
  packetTypes,
} from './packets.ts'
import { type Properties, type PropertyContext, readProperties } from './properties.ts'
import { isFailure, MqttError, publishReasons, reasons } from './reasons.ts'

const typeNames = Object.keys(packetTypes) as (keyof typeof packetTypes)[]
const releaseReasons = [0x00, 0x92]

type Protocol = Pick<Connect, 'version' | 'isBridge'>

/** The start of CONNECT. */
export function readProtocol(reader: FieldReader): Protocol {
  const name = reader.utf8()
  const byte = reader.uint8()
  const isBridge = byte === 0x83 || byte === 0x84
  const level = isBridge ? byte - 0x80 : byte
  if (name !== 'MQTT' && name !== 'MQIsdp') throw protocolError('the protocol is not MQTT')
  if (name === 'MQTT' ? level === 4 || level === 5 : level === 3) {
    return { version: level as Version, isBridge }
  }
  throw new MqttError(reasons.unsupportedProtocolVersion, 'use MQTT 3.1, 3.1.1 or 5.0')
}

/** The rest of it. */
export function readConnect(reader: FieldReader, { version, isBridge }: Protocol): Connect {
  const flags = reader.uint8()
  const cleanStart = (flags & 0x02) !== 0
  const [hasWill, hasPassword, hasUser] = [flags & 0x04, flags & 0x40, flags & 0x80]
  // In MQTT 3.1 these flags are merely unused.
  if (version > 3 && flags & 0x01) throw malformed('the reserved flag of CONNECT is set')
  if (version > 3 && !hasWill && flags & 0x38) {
    throw malformed('QoS and retain of a will need a will')
  }
  if (version < 5 && hasPassword && !hasUser) throw malformed('a password needs a user name')
  const keepAliveSeconds = reader.uint16()
  const properties = propertiesOf(reader, version, 'connect')
  if (properties.receiveMaximum === 0 || properties.maximumPacketSize === 0) {
    throw protocolError('Receive Maximum and Maximum Packet Size must not be 0')
  }
  if (properties.authenticationMethod !== undefined) {
    throw new MqttError(reasons.badAuthenticationMethod, 'log in by password or certificate')
  }
  if (properties.authenticationData) throw protocolError('Authentication Data needs a method')
  const clientId = reader.utf8()
  const isKept = version < 5 && !cleanStart
  if (clientId === '' && (isKept || version === 3)) {
    throw new MqttError(reasons.clientIdentifierNotValid, 'give the client an id')
  }
  // MQTT 3.1 lets the packet end before fields that its flags announce.
  const follows = (flag: number) => flag !== 0 && (version > 3 || reader.remaining > 0)
  return {
    type: 'connect',
    version,
    isBridge,
    clientId,
    cleanStart,
    sessionExpirySeconds: isKept ? neverExpires : (properties.sessionExpirySeconds ?? 0),
    keepAliveSeconds,
    will: hasWill ? readWill(reader, version, flags) : null,
    user: follows(hasUser) ? reader.utf8() : '',
    password: follows(hasPassword) ? reader.binary().toString() : '',
    receiveMax: properties.receiveMaximum ?? 0xffff,
    packetBytesMax: properties.maximumPacketSize ?? 0,
    wantsReasonStrings: properties.requestProblemInformation !== 0,
  }
}

function readWill(reader: FieldReader, version: Version, flags: number): Will {
  const { willDelaySeconds = 0, ...properties } = propertiesOf(reader, version, 'will')
  return {
    name: checkedName(reader.utf8()),
    payload: reader.binary(),
    qos: qosOf(flags >> 3),
    retain: (flags & 0x20) !== 0,
    properties,
    delaySeconds: willDelaySeconds,
  }
}

/** Any packet after CONNECT. `first` is its first byte. */
export function readPacket(reader: FieldReader, version: Version, first: number): Packet {
  const type = typeNames[(first >> 4) - 1]
  if (type === 'publish') return readPublish(reader, version, first)
  const flags = type === 'pubrel' || type === 'subscribe' || type === 'unsubscribe' ? 2 : 0
  // In MQTT 3.1 they are unused, or mark a repetition.
  if (version > 3 && (first & 0x0f) !== flags) throw malformed('the reserved flags are wrong')
  switch (type) {
    case 'puback':
    case 'pubrec':
    case 'pubrel':
    case 'pubcomp':
      return readAck(reader, version, type)
    case 'subscribe':
      return {
        type,
        packetId: reader.packetId(),
        subscriptions: readSubscriptions(reader, version),
      }
    case 'unsubscribe': {
      const packetId = reader.packetId()
      propertiesOf(reader, version, type)
      return { type, packetId, filters: readFilters(reader, (filter) => filter) }
    }
    case 'pingreq':
      return { type }
    case 'disconnect':
      return readDisconnect(reader, version)
    default:
      throw protocolError(`a connected client cannot send a packet of type ${first >> 4}`)
  }
}

function readPublish(reader: FieldReader, version: Version, first: number): Publish {
  const bytes = reader.remaining
  const qos = qosOf(first >> 1)
  if (qos === 0 && first & 0x08) throw malformed('DUP must be 0 at QoS 0')
  const name = reader.utf8()
  const packetId = qos === 0 ? 0 : reader.packetId()
  let properties = propertiesOf(reader, version, 'publish')
  if (properties.topicAlias === 0) {
    throw new MqttError(reasons.topicAliasInvalid, 'a topic alias must not be 0')
  }
  const alias = properties.topicAlias ?? 0
  if (alias > 0) properties = { ...properties, topicAlias: undefined }
  if (name !== '' || alias === 0) checkedName(name)
  const payload = reader.buffer.subarray(reader.take(reader.remaining), reader.end)
  const retain = (first & 0x01) !== 0
  return { type: 'publish', name, payload, qos, retain, properties, packetId, alias, bytes }
}

function readAck(reader: FieldReader, version: Version, type: Ack['type']): Ack {
  const packetId = reader.packetId()
  if (version < 5 || reader.remaining === 0) return { type, packetId, reason: reasons.success }
  const reason = reader.uint8()
  const known = type === 'puback' || type === 'pubrec' ? publishReasons : releaseReasons
  if (!known.includes(reason)) throw protocolError(`${type} has no reason code ${reason}`)
  if (reader.remaining > 0) readProperties(reader, 'ack')
  return { type, packetId, reason }
}

function readSubscriptions(reader: FieldReader, version: Version): Subscription[] {
  const { subscriptionIdentifier } = propertiesOf(reader, version, 'subscribe')
  if (subscriptionIdentifier === 0) throw protocolError('a subscription identifier must not be 0')
  return readFilters(reader, (filter) => {
    const options = reader.uint8()
    if (options & (version === 5 ? 0xc0 : 0xfc)) throw malformed('reserved options are set')
    if (options >> 4 === 3) throw protocolError('Retain Handling must be 0, 1 or 2')
    const noLocal = (options & 0x04) !== 0
    if (noLocal && sharedOf(filter)) throw protocolError('No Local is not allowed with $share')
    return {
      filter,
      qos: qosOf(options),
      noLocal,
      retainAsPublished: (options & 0x08) !== 0,
      retainHandling: (options >> 4) as 0 | 1 | 2,
      identifier: subscriptionIdentifier ?? 0,
    }
  })
}

function readFilters<Entry>(reader: FieldReader, complete: (filter: string) => Entry): Entry[] {
  if (reader.remaining === 0) throw protocolError('the packet has no filter')
  const entries: Entry[] = []
  while (reader.remaining > 0) {
    const filter = reader.utf8()
    if (!isValidFilter(filter)) {
      throw malformed(
        `write a filter like a/+/b/# or $share/NAME/a/#, of up to ${levelsMax} levels`,
      )
    }
    if (entries.push(complete(filter)) > filtersPerPacketMax) {
      throw new MqttError(reasons.quotaExceeded, `a packet may have ${filtersPerPacketMax} filters`)
    }
  }
  return entries
}

function readDisconnect(reader: FieldReader, version: Version): Disconnect {
  const reason = version === 5 && reader.remaining > 0 ? reader.uint8() : reasons.success
  if (reason !== reasons.success && reason !== reasons.disconnectWithWill && !isFailure(reason)) {
    throw protocolError(`disconnect has no reason code ${reason}`)
  }
  const properties = reader.remaining > 0 ? propertiesOf(reader, version, 'disconnect') : null
  return { type: 'disconnect', reason, sessionExpirySeconds: properties?.sessionExpirySeconds }
}

function propertiesOf(reader: FieldReader, version: Version, context: PropertyContext): Properties {
  if (version < 5) return noProperties
  const properties = readProperties(reader, context)
  if (properties.responseTopic !== undefined) checkedName(properties.responseTopic)
  return properties
}

function checkedName(name: string): string {
  if (isValidName(name)) return name
  if (name === '') throw protocolError('a topic name must not be empty')
  throw malformed(`a topic name may have ${levelsMax} levels, and neither + nor #`)
}

function qosOf(bits: number): Qos {
  if ((bits & 3) === 3) throw malformed('QoS must be 0, 1 or 2')
  return (bits & 3) as Qos
}
