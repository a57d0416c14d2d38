// The settings of a node as text, while they are gathered from their sources.

import type { Findings } from '../findings.ts'
import { parseProperties } from '../properties.ts'

export interface Setting {
  readonly text: string
  readonly line?: number
  /** The environment variable that it comes from. */
  readonly variable?: string
  /** A config provider has filled in some of the text. */
  readonly isProvided?: boolean
}

export class Settings {
  readonly findings: Findings
  /** Whether a key is the name of a config. Any other may be a line of a secret. */
  readonly isKnown: (key: string) => boolean
  readonly #settings = new Map<string, Setting>()
  readonly #refused = new Set<string>()

  constructor(findings: Findings, isKnown: Settings['isKnown']) {
    this.isKnown = isKnown
    this.findings = findings
  }

  addProperties(text: string): void {
    for (const { key, value, line } of parseProperties(text)) {
      if (this.#settings.has(key) && this.isKnown(key)) {
        this.findings.add(key, 'warning', `${key} is given again on line ${line}, which wins`)
      }
      this.set(key, { text: value, line })
    }
  }

  addOverrides(overrides: readonly string[]): void {
    for (const override of overrides) {
      const at = override.indexOf('=')
      if (at < 1) this.findings.add(null, 'refused', `Expected key=value, but found ${override}`)
      else this.set(override.slice(0, at).trim(), { text: override.slice(at + 1) })
    }
  }

  set(key: string, setting: Setting): void {
    this.#settings.set(key, setting)
  }

  setDefault(key: string, text: string | undefined): void {
    if (text !== undefined && !this.#settings.has(key)) this.set(key, { text })
  }

  get(key: string): string | undefined {
    return this.#settings.get(key)?.text.trim()
  }

  variableOf(key: string): string | undefined {
    return this.#settings.get(key)?.variable
  }

  list(key: string): string[] {
    const entries = (this.get(key) ?? '').split(',').map((entry) => entry.trim())
    return entries.filter((entry) => entry !== '')
  }

  delete(key: string): void {
    this.#settings.delete(key)
  }

  refuse(key: string): void {
    this.delete(key)
    this.#refused.add(key)
  }

  isRefused(key: string): boolean {
    return this.#refused.has(key)
  }

  entries(): [key: string, setting: Setting][] {
    return [...this.#settings]
  }

  texts(): Map<string, string> {
    return new Map(this.entries().map(([key, { text }]) => [key, text]))
  }
}
