// The calls between a node's supervisor and one of its brokers, over a child process's channel.

import type { ConfigLayers } from '@samsa/broker/config/layers'
import type { NodeFacts } from '@samsa/broker/wiring/node'
import type { BrokerReport } from '@samsa/broker/wiring/node-status'

/** The broker does not read the node's file: it may have changed since the others started. */
export interface Assignment extends Omit<ConfigLayers, 'catalog' | `dynamic${string}`> {
  readonly clusterId: string | undefined
  readonly restarts: number
}

export interface SupervisorCalls {
  assignment(): Assignment
  started(facts: NodeFacts): void
  /** Of all brokers but the first. */
  others(withMetrics: boolean): Promise<BrokerReport[]>
}

export interface BrokerCalls {
  report(withMetrics: boolean): Promise<BrokerReport>
  /** Not a signal: systemd sends one to every process, and a second one ends a process at once. */
  stop(): void
}

type Calls<T> = Record<keyof T, (argument: never) => unknown>

type Message =
  | { readonly id: number; readonly name: string; readonly argument: unknown }
  | { readonly id: number; readonly result: unknown; readonly error?: Error }

/** Either end of a channel with `serialization: 'advanced'`. */
interface End {
  send?(message: Message, onSent: (error: Error | null) => void): boolean
  on(event: 'message', listener: (message: Message) => void): unknown
  on(event: 'disconnect', listener: () => void): unknown
}

export class Channel<Theirs extends Calls<Theirs>> {
  readonly #end: End
  readonly #waiting = new Map<number, PromiseWithResolvers<unknown>>()
  #calls = 0

  constructor(end: End, own: SupervisorCalls | BrokerCalls) {
    this.#end = end
    end.on('message', (message) => {
      const { id } = message
      if (!('name' in message)) return this.#settle(id, message)
      // The other end learns of a closed channel by itself.
      const reply = (answer: Message) => void end.send?.(answer, () => {})
      Promise.try(Reflect.get(own, message.name), message.argument).then(
        (result) => reply({ id, result }),
        (error: Error) => reply({ id, result: undefined, error }),
      )
    })
    end.on('disconnect', () => {
      for (const id of this.#waiting.keys()) this.#settle(id, { error: new Error('it has ended') })
    })
  }

  call<Name extends keyof Theirs & string>(
    name: Name,
    ...[argument]: Parameters<Theirs[Name]>
  ): Promise<Awaited<ReturnType<Theirs[Name]>>> {
    const id = ++this.#calls
    const answer = Promise.withResolvers<unknown>()
    this.#waiting.set(id, answer)
    this.#end.send?.({ id, name, argument }, (error) => error && this.#settle(id, { error }))
    return answer.promise as Promise<Awaited<ReturnType<Theirs[Name]>>>
  }

  #settle(id: number, { result, error }: { result?: unknown; error?: Error }): void {
    const answer = this.#waiting.get(id)
    this.#waiting.delete(id)
    if (error === undefined) answer?.resolve(result)
    else answer?.reject(error)
  }
}
