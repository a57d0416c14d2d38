// JSON Schema as a format of the registry. A record is JSON text already, so it can be shown even
// if its schema cannot be used: the keywords are read when they are first needed.

import { isUtf8 } from 'node:buffer'
import { parsePlainly } from '../exact-json.ts'
import { jacksonBytes, javaNumber } from '../java.ts'
import {
  type Json,
  parseJson,
  parseRecord,
  printJson,
  textAt,
  withSortedKeys,
} from '../ordered-json.ts'
import { messagesOf } from '../problems.ts'
import type { Row } from '../rows.ts'
import type { Dialect, ParsedSchema, RowOptions, Schema } from '../schema.ts'
import { SchemaError, withinStack } from '../schema-error.ts'
import { addDefaults, copyOf } from './as-proxy.ts'
import { compareRules } from './compatibility.ts'
import { draftOfRoot } from './documents.ts'
import { parseAsTarget, parseRules } from './parse.ts'
import { JsonRows } from './rows.ts'
import type { Rules } from './rules.ts'
import { type Validator, validatorOf } from './validator.ts'

export class JsonSchema implements ParsedSchema {
  readonly #json: Json
  readonly #references: Schema['references']
  readonly #hasDefaults: boolean
  #rules: Rules | undefined
  #rows: JsonRows | undefined
  /** Of the whole schema, and of the branches that may add defaults. */
  readonly #validators = new Map<Rules, Validator>()

  constructor({ text, references }: Schema) {
    this.#json = parseJson(text)
    this.#references = references
    this.#hasDefaults = [{ text }, ...references].some((one) => one.text.includes('"default"'))
  }

  print(): string {
    this.#validRules()
    return printJson(this.#json)
  }

  normalize(): string {
    this.#validRules()
    return printJson(withSortedKeys(this.#json))
  }

  incompatibilities(writer: this, isLenient = false): string[] {
    const problems = withinStack(() =>
      compareRules(this.#validRules(), writer.#validRules(), isLenient),
    )
    return messagesOf('$', problems)
  }

  check(payload: Buffer): void {
    if (!isUtf8(payload)) throw new SchemaError('it is not UTF-8')
    const fault = withinStack(() => this.#faultOf(this.#validRules(), payload.toString()))
    if (fault !== undefined) throw new SchemaError(fault)
  }

  recordName(): string | undefined {
    return textAt(this.#json, 'title')
  }

  row(payload: Buffer, options?: RowOptions): Row {
    return this.#rowReader().read(payload, options)
  }

  decode(payload: Buffer): string {
    const text = payload.toString()
    parsePlainly(text)
    return text
  }

  encode(json: string, dialect: Dialect = 'readable'): Buffer {
    const payload = Buffer.from(json)
    this.check(payload)
    return dialect === 'proxy' ? withinStack(() => jacksonBytes(this.#asProxy(json))) : payload
  }

  #asProxy(text: string): Json {
    const json = parseRecord(text, javaNumber)
    if (draftOfRoot(this.#json) > 7 || !(json instanceof Map || Array.isArray(json))) return json
    const fits = (rules: Rules, value: Json) => this.#faultOf(rules, printJson(value)) === undefined
    if (this.#hasDefaults) addDefaults(this.#validRules(), json, { fits, size: text.length })
    return copyOf(json)
  }

  #faultOf(rules: Rules, text: string): string | undefined {
    const validator = this.#validators.get(rules) ?? validatorOf(rules)
    this.#validators.set(rules, validator)
    return validator(parsePlainly(text), text.length)
  }

  #rowReader(): JsonRows {
    this.#rows ??= new JsonRows(() => parseAsTarget(this.#json, this.#references))
    return this.#rows
  }

  #validRules(): Rules {
    this.#rules ??= withinStack(() => parseRules(this.#json, this.#references))
    return this.#rules
  }
}
