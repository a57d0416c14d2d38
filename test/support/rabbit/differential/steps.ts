// The steps of a differential test, as plain data: they can be printed, shrunk and pasted into a
// test. `q0`, `x0` and `p0` stand for a queue, an exchange and a policy with a name of their own.

export type Table = Record<string, unknown>
/** Those of amqplib's method. */
type Options = Table | undefined

/** Channels. `a` and `b` have confirms and a connection each; `tx` is on the connection of `b`. */
export type Client = 'a' | 'b' | 'tx'

export type Outcome = 'ack' | 'requeue' | 'reject'

export type AmqpStep = { readonly by?: Client } & (
  | { do: 'queue'; queue: string; options?: Options }
  | { do: 'deleteQueue'; queue: string; options?: Options }
  | { do: 'checkQueue' | 'purge'; queue: string }
  | { do: 'exchange'; exchange: string; type: string; options?: Options }
  | { do: 'deleteExchange'; exchange: string; options?: Options }
  | { do: 'checkExchange'; exchange: string }
  | { do: 'bind' | 'unbind'; exchange: string; to: string; key: string; arguments?: Options }
  | { do: 'publish'; exchange: string; key: string; body: string; options?: Options }
  | { do: 'get'; queue: string; options?: Options }
  | { do: 'consume'; queue: string; tag: string; options?: Options }
  | { do: 'cancel'; tag: string }
  | { do: 'prefetch'; count: number; isGlobal?: true | undefined }
  /** `index` counts round the unacknowledged messages. */
  | { do: 'settle'; index: number; outcome: Outcome; isMultiple?: true | undefined }
  | { do: 'recover' | 'commit' | 'rollback' | 'close' | 'disconnect' }
)

export type StompStep =
  | { do: 'SEND'; destination: string; body: string; headers?: Record<string, string> }
  | { do: 'SUBSCRIBE'; destination: string; id: string; headers?: Record<string, string> }
  | { do: 'UNSUBSCRIBE'; id: string }
  | { do: 'ACK' | 'NACK'; index: number; headers?: Record<string, string> }
  | { do: 'BEGIN' | 'COMMIT' | 'ABORT' | 'DISCONNECT' }

/** `V` in the request stands for the vhost. */
export interface HttpStep {
  do: 'http'
  request: string
  body?: Table | undefined
}

export type Step = AmqpStep | StompStep | HttpStep

export const queueNames = ['q0', 'q1', 'q2']
export const exchangeNames = ['x0', 'x1']
export const policyNames = ['p0', 'p1']

/** A time to live that has passed before the next step. Longer ones never pass. */
export const shortTtlMs = 150

export function isStomp(step: Step): step is StompStep {
  return step.do === step.do.toUpperCase()
}

export function withOwnNames<T>(value: T, suffix: string): T {
  return JSON.parse(JSON.stringify(value).replace(/\b[qxp]\d\b/g, `$&-${suffix}`)) as T
}

export function withPlainNames<T>(value: T, suffix: string): T {
  return JSON.parse(JSON.stringify(value).replaceAll(`-${suffix}`, '')) as T
}
