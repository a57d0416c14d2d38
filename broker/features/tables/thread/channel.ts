// Calls between the broker and the tables' thread, in both directions.

export interface Port {
  postMessage(message: unknown, moved: ArrayBuffer[]): void
  on(event: 'message', listener: (message: Message) => void): unknown
}

type Call = { readonly id: number; readonly method: string; readonly args: readonly unknown[] }
type Message =
  | Call
  | { readonly id: number; readonly result: unknown }
  | { readonly id: number; readonly failure: string }

type Methods<Api> = { [Name in keyof Api]: (...args: never[]) => Promise<unknown> }

export class Channel<Remote extends Methods<Remote>> {
  readonly #port: Port
  readonly #pending = new Map<number, PromiseWithResolvers<unknown>>()
  #nextId = 0

  /** `own` serves the calls of the other end. */
  constructor(port: Port, own: () => Promise<object> | object) {
    this.#port = port
    port.on('message', (message) => {
      // `serve` responds with its errors.
      if ('method' in message) return void this.#serve(message, own)
      const pending = this.#pending.get(message.id)
      this.#pending.delete(message.id)
      if ('failure' in message) pending?.reject(new Error(message.failure))
      else pending?.resolve(message.result)
    })
  }

  call<Name extends keyof Remote & string>(method: Name, ...args: Parameters<Remote[Name]>) {
    const [id, pending] = [this.#nextId++, Promise.withResolvers<unknown>()]
    this.#pending.set(id, pending)
    this.#port.postMessage({ id, method, args }, [])
    return pending.promise as ReturnType<Remote[Name]>
  }

  failAll(reason: string): void {
    for (const { reject } of this.#pending.values()) reject(new Error(reason))
    this.#pending.clear()
  }

  async #serve({ id, method, args }: Call, own: () => Promise<object> | object) {
    try {
      const api = (await own()) as Record<string, (...args: readonly unknown[]) => Promise<unknown>>
      const result = await api[method]?.(...args)
      const records = (result as { records?: Uint8Array<ArrayBuffer> } | null)?.records
      this.#port.postMessage({ id, result }, records ? [records.buffer] : [])
    } catch (error) {
      const failure = error instanceof Error ? error.message : String(error)
      this.#port.postMessage({ id, failure }, [])
    }
  }
}
