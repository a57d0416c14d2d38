// The events of the audit log. Fields are text for readers and never contain secrets.

import type { auditKinds } from '../../config/tables/samsa.ts'

export type AuditKind = (typeof auditKinds)[number]

export interface AuditEvent {
  readonly event: AuditKind
  /** For a failed log-in, the user name that the client claimed. */
  readonly principal: string
  readonly host: string
  readonly listener: string
  /** For log-ins only. */
  readonly mechanism?: string
  /** The request, by Kafka's name. */
  readonly api?: string
  /** The operation checked by the authorizer. */
  readonly operation?: string
  /** `TOPIC:orders` */
  readonly resource?: string
  readonly change?: string
  /** Kafka's name of the error in the response to a change. */
  readonly error?: string
  /** Why a log-in failed, or which limit refused a connection. */
  readonly reason?: string
}

/** An event, and how often it occurred since it was last logged. */
export interface AuditLine extends AuditEvent {
  readonly count: number
}

/** A TLS connection that was refused for its certificate, or failed in its handshake. */
export function refusedCertificate(
  refusal: Required<Pick<AuditEvent, 'host' | 'listener' | 'reason'>>,
): AuditEvent {
  return { event: 'failed-log-in', principal: '', ...refusal, mechanism: 'SSL' }
}
