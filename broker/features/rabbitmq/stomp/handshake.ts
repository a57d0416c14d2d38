// What a CONNECT frame settles: the version, heartbeats, the user and the vhost.

import { type Frame, type Headers, StompError } from '@samsa/proto/stomp/frame'
import type { Admission } from '../../../access/security/admissions.ts'
import { guest, type PasswordLogIn } from '../../../access/security/password/log-in.ts'
import type { Peer } from '../../../network/protocol-server.ts'
import type { Heartbeats } from '../../../network/push-connection.ts'
import type { Client } from '../session/types.ts'
import { invalidHeader, short } from './headers.ts'

/** As in RabbitMQ; the largest is AMQP's. */
const heartbeatMinMs = 1_000
const heartbeatMaxMs = 65_535_000
export const versions = ['1.0', '1.1', '1.2']
const lineEnd = Buffer.from('\n')

export interface Handshake {
  readonly client: Client
  readonly admission: Admission
  readonly heartbeats: Heartbeats
  /** Headers of CONNECTED. */
  readonly response: Readonly<Record<string, string>>
}

export async function handshake(
  { command, headers }: Frame,
  peer: Peer,
  logIn: PasswordLogIn,
): Promise<Handshake> {
  if (command !== 'CONNECT' && command !== 'STOMP') {
    throw new StompError('Illegal command', 'You must log in using CONNECT first')
  }
  const accepted = (headers.get('accept-version') ?? '1.0').split(',').map((one) => one.trim())
  const version = versions.findLast((one) => accepted.includes(one))
  if (version === undefined) {
    throw new StompError('Version mismatch', `Supported versions are ${versions.join(',')}`)
  }
  const [receiveMs = 0, sendMs = 0] = intervalsOf(headers)
  const { admission, ...user } = await userOf(headers, peer, logIn)
  return {
    admission,
    client: {
      ...user,
      protocol: `STOMP ${version}`,
      peer,
      vhost: short('host', headers.get('host') ?? '/'),
      heartbeatSeconds: Math.ceil(receiveMs / 1000),
      properties: { product: 'STOMP client' },
    },
    heartbeats: { frame: lineEnd, sendMs, silenceMs: 2 * receiveMs },
    response: { server: 'Samsa', version, 'heart-beat': `${sendMs},${receiveMs}` },
  }
}

function intervalsOf(headers: Headers): number[] {
  const provided = /^ ?(\d+), ?(\d+)$/.exec(headers.get('heart-beat') ?? '0,0')
  if (provided === null) throw invalidHeader('heart-beat', 'must be like 10000,10000')
  const bounded = (ms: number) => (ms > heartbeatMaxMs ? 0 : ms && Math.max(ms, heartbeatMinMs))
  return provided.slice(1).map(Number).map(bounded)
}

/** A client that names nobody is the user of its certificate, or else guest. */
async function userOf(headers: Headers, peer: Peer, logIn: PasswordLogIn) {
  const isCertified = !headers.has('login') && logIn.takesCertificate(peer)
  const mechanism = isCertified ? 'EXTERNAL' : 'PLAIN'
  const user = headers.get('login') ?? guest
  const password = headers.get('passcode') ?? (headers.has('login') ? '' : guest)
  const outcome = await (isCertified
    ? logIn.byCertificate(peer)
    : logIn.byPassword(peer, { mechanism, user, password }))
  if (outcome.type === 'accepted') {
    return {
      user: outcome.user,
      principal: outcome.principal,
      admission: outcome.admission,
      mechanism,
    }
  }
  if (outcome.type === 'busy') throw new StompError('Busy', 'Too many log-ins wait: try again')
  throw new StompError('Bad CONNECT', `Access refused for user '${user}'`)
}
