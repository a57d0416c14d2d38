// Settings for TLS and log-in of the client's connections. cli/command/client-config.ts reads them
// from a file.

import type { ConnectionOptions } from 'node:tls'

export const clientMechanisms = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512', 'OAUTHBEARER'] as const
export type ClientMechanism = (typeof clientMechanisms)[number]

export type ClientLogIn = PasswordLogIn | BearerLogIn

export interface PasswordLogIn {
  readonly mechanism: Exclude<ClientMechanism, 'OAUTHBEARER'>
  readonly username: string
  readonly password: string
  /** Whether the user is a delegation token's id and the password its HMAC (KIP-48). */
  readonly isToken: boolean
}

export interface BearerLogIn {
  readonly mechanism: 'OAUTHBEARER'
  /** Resolves with a token that stays valid for a while. */
  readonly token: () => Promise<string>
  /** Where the tokens come from, unless that is a file. */
  readonly issuer?: TokenEndpoint
  /** Sent with each token (KIP-342). */
  readonly extensions?: readonly Extension[]
}

export interface TokenEndpoint {
  /** https:, or http: on this machine only. */
  readonly url: URL
  readonly clientId: string
  readonly clientSecret: string
  readonly scope: string | null
  readonly tls: ConnectionOptions
}

export interface Extension {
  readonly name: string
  readonly value: string
}

export interface ClientSecurity {
  /** TLS options for node:tls; null for unencrypted connections. */
  readonly tls: ConnectionOptions | null
  /** Null without a log-in. */
  readonly logIn: ClientLogIn | null
}

export const noSecurity: ClientSecurity = { tls: null, logIn: null }
