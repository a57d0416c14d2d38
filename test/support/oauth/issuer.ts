// A token issuer for tests. Generates keys, serves them as a JWKS over https (with the certificate
// of test/support/tls) or http, signs tokens, and issues them to clients with the right secret.
// Counts its requests.

import { readFileSync } from 'node:fs'
import { createServer as createPlain, type ServerResponse } from 'node:http'
import { createServer as createSecure } from 'node:https'
import type { AddressInfo } from 'node:net'
import { exportJWK, generateKeyPair, SignJWT } from 'jose'
import { certificatePath } from '../tls/certificates.ts'

type Pair = Awaited<ReturnType<typeof generateKeyPair>>

export interface SigningKey {
  readonly kid: string
  readonly alg: string
  readonly pair: Pair
}

export async function signingKey(kid: string, alg = 'RS256'): Promise<SigningKey> {
  return { kid, alg, pair: await generateKeyPair(alg, { extractable: true }) }
}

export async function jwksOf(keys: readonly SigningKey[]): Promise<string> {
  const jwks = keys.map(async ({ kid, alg, pair }) => ({
    ...(await exportJWK(pair.publicKey)),
    kid,
    alg,
    use: 'sig',
  }))
  return JSON.stringify({ keys: await Promise.all(jwks) })
}

/** Signs a token. `claims` override the defaults: subject `alice`, valid for an hour. */
export function signed(
  { kid, alg, pair }: SigningKey,
  claims: Record<string, unknown> = {},
  header: object = {},
): Promise<string> {
  const nowSeconds = Math.floor(Date.now() / 1000)
  const all = { sub: 'alice', iat: nowSeconds, exp: nowSeconds + 3600, ...claims }
  return new SignJWT(all).setProtectedHeader({ alg, kid, ...header }).sign(pair.privateKey)
}

export interface Client {
  readonly id: string
  readonly secret: string
  readonly lifetimeSeconds: number
  readonly token: () => Promise<string>
}

export interface Issuer {
  readonly url: string
  readonly requests: number
  /** Sets the JWKS document to serve; null makes requests fail. */
  serve(document: string | null): void
  readonly tokenUrl: string
  readonly tokenRequests: number
  /** Registers a client for the client credentials grant (RFC 6749, section 4.4). */
  grant(client: Client): void
  close(): Promise<void>
}

export async function startIssuer(protocol: 'http' | 'https', first: string): Promise<Issuer> {
  let document: string | null = first
  let requests = 0
  let tokenRequests = 0
  const clients = new Map<string, Client>()
  const pem = readFileSync(certificatePath('server'))
  const server = protocol === 'https' ? createSecure({ key: pem, cert: pem }) : createPlain()
  server.on('request', (request, response) => {
    request.resume()
    if (request.method === 'POST') {
      tokenRequests++
      void respondToClient(clients.get(request.headers.authorization ?? ''), response)
      return
    }
    requests++
    if (document === null) response.statusCode = 503
    response.end(document ?? 'out of order')
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const { port } = server.address() as AddressInfo
  return {
    url: `${protocol}://localhost:${port}/keys`,
    get requests() {
      return requests
    },
    serve: (next) => {
      document = next
    },
    tokenUrl: `${protocol}://localhost:${port}/token`,
    get tokenRequests() {
      return tokenRequests
    },
    grant: (client) => {
      const shown = Buffer.from(`${client.id}:${client.secret}`).toString('base64')
      clients.set(`Basic ${shown}`, client)
    },
    close: () =>
      new Promise((resolve) => {
        server.closeAllConnections()
        server.close(() => resolve())
      }),
  }
}

async function respondToClient(
  client: Client | undefined,
  response: ServerResponse,
): Promise<void> {
  response.setHeader('content-type', 'application/json')
  if (client === undefined) {
    response.statusCode = 401
    response.end('{"error":"invalid_client"}')
    return
  }
  const reply = { access_token: await client.token(), expires_in: client.lifetimeSeconds }
  response.end(JSON.stringify({ ...reply, token_type: 'Bearer' }))
}
