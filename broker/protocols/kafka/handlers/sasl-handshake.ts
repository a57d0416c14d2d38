// SaslHandshake (key 17), versions 0-1: selects the SASL mechanism of the log-in (KIP-43). After
// version 1 the tokens are sent by SaslAuthenticate, after version 0 as bare frames (KIP-152).
// Differs from Kafka: nothing known.

import { errorCodes } from '@samsa/proto/kafka/errors'
import type { Handler } from './handler.ts'

export const saslHandshake: Handler<'saslHandshake'> = ({ mechanism }, services, context) => {
  const session = services.logIn.sessionOf(context.connection)
  const result = session?.handshake(mechanism, context.apiVersion)
  if (session === undefined || result === undefined || result.type === 'illegal-state') {
    return { errorCode: errorCodes.ILLEGAL_SASL_STATE, mechanisms: [] }
  }
  if (result.type === 'agreed') {
    return { errorCode: errorCodes.NONE, mechanisms: [...session.mechanisms()] }
  }
  // The response lists the mechanisms; the client must reconnect to use one.
  context.connection.drain()
  return {
    errorCode: errorCodes.UNSUPPORTED_SASL_MECHANISM,
    mechanisms: [...session.mechanisms()],
  }
}
