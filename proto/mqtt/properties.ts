// The properties of MQTT 5.0 (section 2.2.2): one table, for reading and writing.

import { type FieldReader, malformed, noBytes, protocolError } from './fields.ts'
import { userPropertiesMax } from './limits.ts'
import { noProperties, type UserProperty } from './message.ts'

/** Id, type, and where a client may send it. User properties may be everywhere. */
const table = {
  payloadFormat: [0x01, 'flag', 'publish', 'will'],
  expirySeconds: [0x02, 'uint32', 'publish', 'will'],
  contentType: [0x03, 'utf8', 'publish', 'will'],
  responseTopic: [0x08, 'utf8', 'publish', 'will'],
  correlationData: [0x09, 'binary', 'publish', 'will'],
  subscriptionIdentifier: [0x0b, 'variableInteger', 'subscribe'],
  sessionExpirySeconds: [0x11, 'uint32', 'connect', 'disconnect'],
  assignedClientId: [0x12, 'utf8'],
  authenticationMethod: [0x15, 'utf8', 'connect'],
  authenticationData: [0x16, 'binary', 'connect'],
  requestProblemInformation: [0x17, 'flag', 'connect'],
  willDelaySeconds: [0x18, 'uint32', 'will'],
  requestResponseInformation: [0x19, 'flag', 'connect'],
  serverReference: [0x1c, 'utf8', 'disconnect'],
  reasonString: [0x1f, 'utf8', 'ack', 'disconnect'],
  receiveMaximum: [0x21, 'uint16', 'connect'],
  topicAliasMaximum: [0x22, 'uint16', 'connect'],
  topicAlias: [0x23, 'uint16', 'publish'],
  maximumPacketSize: [0x27, 'uint32', 'connect'],
} as const
const userPropertyId = 0x26
export const subscriptionIdentifierId = table.subscriptionIdentifier[0]

type Name = keyof typeof table
type ValueOf<Type> = Type extends 'utf8' ? string : Type extends 'binary' ? Buffer : number
export type PropertyContext =
  'connect' | 'will' | 'publish' | 'ack' | `${'' | 'un'}subscribe` | 'disconnect'
export type Properties = { readonly [N in Name]?: ValueOf<(typeof table)[N][1]> | undefined } & {
  readonly userProperties?: readonly UserProperty[] | undefined
}

interface Row {
  readonly name: Name
  readonly id: number
  readonly type: (typeof table)[Name][1]
  readonly places: readonly PropertyContext[]
}

const rows = Object.entries(table).map(([name, [id, type, ...contexts]]): Row => {
  return { name: name as Name, id, type, places: contexts }
})
const rowsById = new Map(rows.map((row) => [row.id, row]))
const integerBytes = { flag: 1, uint16: 2, uint32: 4 }

export function readProperties(reader: FieldReader, context: PropertyContext): Properties {
  const length = reader.variableInteger()
  if (length === 0) return noProperties
  const end = reader.position + length
  const found: Partial<Record<Name, unknown>> & { userProperties?: UserProperty[] } = {}
  while (reader.position < end) {
    const id = reader.uint8()
    if (id === userPropertyId) {
      found.userProperties ??= []
      if (found.userProperties.push([reader.utf8(), reader.utf8()]) <= userPropertiesMax) continue
      throw malformed(`a packet may have ${userPropertiesMax} user properties`)
    }
    // A client that passes a message on often leaves them in. Mosquitto ignores them, too.
    if (id === subscriptionIdentifierId && context === 'publish') {
      reader.variableInteger()
      continue
    }
    const row = rowsById.get(id)
    if (row === undefined) throw malformed(`a client cannot send the property ${id}`)
    const { name, type, places: contexts } = row
    if (!contexts.includes(context)) throw protocolError(`${name} is not allowed in ${context}`)
    if (name in found) throw protocolError(`${name} is repeated`)
    found[name] = type === 'flag' ? reader.uint8() : reader[type]()
    if (type === 'flag' && Number(found[name]) > 1) throw protocolError(`${name} must be 0 or 1`)
  }
  if (reader.position > end) throw malformed('the properties are longer than announced')
  return found as Properties
}

/** Without their length. Subscription identifiers are left to the encoder of PUBLISH. */
export function encodeProperties(properties: Properties): Buffer {
  if (properties === noProperties) return noBytes
  const parts: Buffer[] = []
  for (const { name, id, type } of rows) {
    const value = properties[name]
    if (value === undefined || type === 'variableInteger') continue
    parts.push(integer(id, 1))
    if (type === 'utf8' || type === 'binary') parts.push(...sized(value as string | Buffer))
    else parts.push(integer(value as number, integerBytes[type]))
  }
  for (const [name, value] of properties.userProperties ?? []) {
    parts.push(integer(userPropertyId, 1), ...sized(name), ...sized(value))
  }
  return parts.length === 0 ? noBytes : Buffer.concat(parts)
}

function integer(value: number, bytes: number): Buffer {
  const buffer = Buffer.allocUnsafe(bytes)
  buffer.writeUIntBE(value, 0, bytes)
  return buffer
}

function sized(value: string | Buffer): Buffer[] {
  const bytes = typeof value === 'string' ? Buffer.from(value) : value
  return [integer(bytes.length, 2), bytes]
}
