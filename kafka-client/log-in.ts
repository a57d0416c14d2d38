// The client side of SASL: PLAIN (RFC 4616), SCRAM (RFC 5802) for users and delegation tokens, and
// OAUTHBEARER (RFC 7628). The caller transports the messages; errors contain no secrets.

import { createHash, createHmac, pbkdf2, randomBytes, timingSafeEqual } from 'node:crypto'
import { promisify } from 'node:util'
import { AuthenticationError } from './errors.ts'
import type { BearerLogIn, ClientLogIn, PasswordLogIn } from './security.ts'

/** Sends a SASL message to the broker and resolves with its response. */
export type SendMessage = (token: Buffer) => Promise<Buffer>

const derive = promisify(pbkdf2)
const nonceBytes = 24
/**
 * With fewer iterations an eavesdropper could find the password; more would only keep the client
 * busy.
 */
const iterationsMin = 4096
const iterationsMax = 1_000_000

export async function logIn(user: ClientLogIn, send: SendMessage): Promise<void> {
  if (user.mechanism === 'OAUTHBEARER') return await logInByToken(user, send)
  if (user.mechanism === 'PLAIN') {
    await send(Buffer.from(`\0${user.username}\0${user.password}`))
    return
  }
  await logInByScram(user, user.mechanism === 'SCRAM-SHA-256' ? 'sha256' : 'sha512', send)
}

async function logInByToken({ token, extensions = [] }: BearerLogIn, send: SendMessage) {
  const more = extensions.map(({ name, value }) => `${name}=${value}\x01`).join('')
  const status = await send(Buffer.from(`n,,\x01auth=Bearer ${await token()}\x01${more}\x01`))
  if (status.length === 0) return
  // After an error status the client must send this message to end the exchange.
  await send(Buffer.from([1]))
  throw new AuthenticationError(`the broker does not take the token: ${status.toString('utf8')}`)
}

async function logInByScram(
  { username, password, isToken }: PasswordLogIn,
  hash: 'sha256' | 'sha512',
  send: SendMessage,
): Promise<void> {
  const hmac = (key: Buffer, text: string) => createHmac(hash, key).update(text).digest()
  const nonce = randomBytes(nonceBytes).toString('base64url')
  const name = username.replace(/=/g, '=3D').replace(/,/g, '=2C')
  const bare = `n=${name},r=${nonce}${isToken ? ',tokenauth=true' : ''}`
  const serverFirst = (await send(Buffer.from(`n,,${bare}`))).toString('utf8')
  const match = /^r=([^,]+),s=([^,]+),i=(\d+)/.exec(serverFirst)
  const [, both = '', salt = '', count = ''] = match ?? []
  const iterations = Number(count)
  const isValid = iterations >= iterationsMin && iterations <= iterationsMax
  if (!both.startsWith(nonce) || both === nonce || !isValid) {
    throw new AuthenticationError('the broker does not log in by SCRAM as it should')
  }
  const length = hash === 'sha256' ? 32 : 64
  const salted = await derive(password, Buffer.from(salt, 'base64'), iterations, length, hash)
  const clientKey = hmac(salted, 'Client Key')
  const withoutProof = `c=biws,r=${both}`
  const message = `${bare},${serverFirst},${withoutProof}`
  const signature = hmac(createHash(hash).update(clientKey).digest(), message)
  const proof = Buffer.from(clientKey.map((byte, index) => byte ^ (signature[index] ?? 0)))
  const final = await send(Buffer.from(`${withoutProof},p=${proof.toString('base64')}`))
  // Proves that the broker knows the password, too, and is no impostor.
  const shown = Buffer.from(/^v=([^,]+)/.exec(final.toString('utf8'))?.[1] ?? '', 'base64')
  const expected = hmac(hmac(salted, 'Server Key'), message)
  if (shown.length !== expected.length || !timingSafeEqual(shown, expected)) {
    throw new AuthenticationError('the broker does not know the password: it may be another')
  }
}
