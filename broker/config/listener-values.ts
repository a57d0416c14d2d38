// The configs of a listener: `listener.name.<name>.<key>` if set, otherwise the plain key.

import { coreConfigs } from './broker-configs.ts'
import type { BrokerValues } from './layers.ts'
import type { ConfigValue } from './value.ts'

export class ListenerValues {
  readonly #values: BrokerValues
  readonly #prefix: string

  constructor(values: BrokerValues, listener: string) {
    this.#values = values
    this.#prefix = `listener.name.${listener.toLowerCase()}.`
  }

  /** The key that the value comes from, for error messages. */
  keyOf(name: string): string {
    const own = this.#prefix + name
    return this.#values.isSet(own) ? own : name
  }

  get(name: string): ConfigValue {
    // Read even if overridden, so that a test can detect which plain keys are used.
    const shared = this.#values.get(name)
    const own = this.#prefix + name
    return this.#values.isSet(own) ? this.#values.read(coreConfigs.expect(name), own) : shared
  }

  string(name: string): string | null {
    const value = this.get(name)
    return value === null || value === '' ? null : String(value)
  }

  list(name: string): readonly string[] {
    const value = this.get(name)
    return value !== null && typeof value === 'object' ? value : []
  }

  number(name: string): number {
    return Number(this.get(name) ?? 0)
  }

  /** Like `get`, but `listener.name.<name>.<mechanism>.<key>` takes precedence. */
  forMechanism(name: string, mechanism: string): ConfigValue {
    const shared = this.get(name)
    const own = `${this.#prefix}${mechanism.toLowerCase()}.${name}`
    return this.#values.isSet(own) ? this.#values.read(coreConfigs.expect(name), own) : shared
  }
}
