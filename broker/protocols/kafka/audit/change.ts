// A change that a request has made, as the audit log names it.

export interface Change {
  /** `TOPIC:orders` */
  readonly resource: string
  readonly change?: string
  readonly errorCode: number
}

export const cluster = 'CLUSTER:kafka-cluster'
