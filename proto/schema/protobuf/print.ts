// Prints a linked file as .proto text without comments, in the layout of Confluent's registry.
// Messages are never sorted: records name them by position (indexes.ts).

import {
  entriesIn,
  inlineTypeOf,
  inOrderOf,
  isPlaceholder,
  type Statement,
  typesIn,
  withPlaceholders,
} from './indexes.ts'
import { enumNumberMax, fieldNumberMax } from './limits.ts'
import type { Element, Enum, Field, File, Message, Named, Range, Service, Value } from './model.ts'
import { camelCase, oneofOf, sortedBy } from './model.ts'
import { quote } from './scalars.ts'
import { identifier } from './tokens.ts'

type Form =
  | 'written'
  /** With full names, and sorted where there is no order. */
  | 'normal'
  /** As 'normal', whatever the places of maps and groups. Only for comparisons. */
  | 'meaning'
  /** As 'written', but declared entries of maps give up their indexes. */
  | 'folded'
  /** As 'written', with all entries of maps declared. */
  | 'spelled'

export function printFile(file: File, form: Form): string {
  return new Printer(file, form).file()
}

class Printer {
  readonly #file: File
  readonly #form: Form
  readonly #isNormal: boolean

  constructor(file: File, form: Form) {
    this.#file = file
    this.#form = form
    this.#isNormal = form === 'normal' || form === 'meaning'
  }

  file(): string {
    const file = this.#file
    const version =
      file.syntax === 'editions'
        ? `edition = "${String(file.edition).replace('EDITION_', '')}";`
        : `syntax = ${quote(file.syntax)};`
    const imports = file.imports.map((one) => words('import', one.modifier, `${quote(one.name)};`))
    return `${paragraphs([
      file.package ? [version, `package ${file.package};`] : [version],
      // `import option` must come last.
      this.#sorted([...new Set(imports)], (line) => line.replace(/^import option/, '~')),
      this.#statements(file),
      ...this.#body(file, [], []),
      file.service.map((service) => this.#service(service)),
    ])}\n`
  }

  /** The paragraphs with types: `members` and `ranges`, messages and enums, and extensions. */
  #body(parent: File | Message, members: Statement[][], ranges: string[]): string[][] {
    const extensions = this.#extensions(parent)
    const inline = new Set([...members.flat(), ...extensions].flatMap(({ types }) => types))
    const ordered = this.#orderedTypes(parent, inline)
    const messages = ordered
      .filter((one) => !inline.has(one))
      .map((one) => ({ text: this.#message(one), types: [one] }))
    const enums = this.#sorted(parent.enumType, ({ name }) => name).map((one) => this.#enum(one))
    const plain = (texts: string[]) => texts.map((text) => ({ text, types: [] }))
    const types = [...messages, ...plain(enums)]
    return inOrderOf(ordered, [...members, plain(ranges), types, extensions])
  }

  #orderedTypes(parent: File | Message, inline: ReadonlySet<Message>): Message[] {
    const types = typesIn(parent)
    if (this.#form === 'spelled') return types
    if (this.#form === 'meaning')
      return types.filter((one) => !inline.has(one) && !isPlaceholder(one))
    if (this.#form !== 'folded') return withPlaceholders(parent)
    const entries = entriesIn(parent)
    return types.filter((one) => one.isImplied || !entries.has(one))
  }

  #message(message: Message, head = headOf('message', message)): string {
    const byOneof = Map.groupBy(this.#byNumber(message.field), (field) => oneofOf(message, field))
    const fields = (byOneof.get(undefined) ?? []).map((field) => ({
      text: this.#field(field),
      types: this.#inlineTypes([field]),
    }))
    const oneofs = [...byOneof].flatMap(([oneof, members]) => {
      if (oneof === undefined) return []
      const lines = members.map((field) => this.#field(field))
      const text = block(`oneof ${oneof.name}`, [this.#statements(oneof), lines])
      return { text, types: this.#inlineTypes(members) }
    })
    const ranges = this.#ranges('extensions', message, message.extensionRange)
    return block(head, [
      this.#reserved(message),
      this.#statements(message),
      ...this.#body(message, [fields, oneofs], ranges),
    ])
  }

  /** The groups of a oneof cannot be moved one by one, so they keep their order. */
  #byNumber(fields: Field[]): Field[] {
    const isBound = (one: Field) => one.type === 'group' && one.oneofIndex !== undefined
    if (this.#form !== 'meaning' && fields.some(isBound)) return fields
    return this.#sorted(fields, ({ number }) => number)
  }

  #inlineTypes(fields: readonly Field[]): Message[] {
    const inline = fields.filter(({ type }) => this.#form !== 'spelled' || type === 'group')
    return inline.flatMap((field) => inlineTypeOf(field) ?? [])
  }

  #field(field: Field): string {
    const { name, label, defaultValue, jsonName = '' } = field
    const options = this.#options(field)
    if (jsonName !== camelCase(name)) options.push(`json_name = ${quote(jsonName)}`)
    if (defaultValue !== undefined) {
      const literal = field.type === 'bytes' ? `"${defaultValue}"` : defaultValue
      options.push(`default = ${field.type === 'string' ? quote(literal) : literal}`)
    }
    const tail = `= ${field.number}${inBrackets(options)}`
    const needsLabel = this.#file.syntax === 'proto2' && field.oneofIndex === undefined
    const shown = needsLabel || field.proto3Optional || label !== 'optional' ? label : undefined
    const [own] = this.#inlineTypes([field])
    if (own === undefined) return `${words(shown, this.#typeOf(field), name, tail)};`
    if (field.type === 'group') return this.#message(own, words(shown, 'group', own.name, tail))
    return `map<${own.field.map((one) => this.#typeOf(one)).join(', ')}> ${name} ${tail};`
  }

  #typeOf(field: Field): string | undefined {
    const { type, typeName, writtenType } = field
    // The text has no name for the entry of a map.
    const isFull = this.#isNormal || inlineTypeOf(field) !== undefined
    return writtenType && isFull ? typeName : (writtenType ?? type)
  }

  #enum(type: Enum): string {
    // The first value is the default.
    const rest = this.#sorted(type.value.slice(1), ({ number }) => number)
    const values = [...type.value.slice(0, 1), ...rest].map(
      (one) => `${one.name} = ${one.number}${inBrackets(this.#options(one))};`,
    )
    return block(headOf('enum', type), [this.#reserved(type), this.#statements(type), values])
  }

  /** Each group has a block of its own, which can be moved to the group's index. */
  #extensions({ extension }: File | Message): Statement[] {
    const sorted = this.#sorted(extension, ({ number }) => number)
    const blocks = Map.groupBy(sorted, (one) => (one.type === 'group' ? one : one.extendee))
    const extendeeOf = ([first]: Field[]) => first?.extendee ?? ''
    return this.#sorted([...blocks.values()], extendeeOf).map((fields) => ({
      text: block(`extend ${extendeeOf(fields)}`, [fields.map((field) => this.#field(field))]),
      types: this.#inlineTypes(fields),
    }))
  }

  #service(service: Service): string {
    const methods = service.method.map((method) => {
      const input = words(method.clientStreaming && 'stream', method.inputType)
      const output = words(method.serverStreaming && 'stream', method.outputType)
      const head = `rpc ${method.name} (${input}) returns (${output})`
      const options = this.#statements(method)
      return options.length === 0 ? `${head};` : block(head, [options])
    })
    return block(`service ${service.name}`, [this.#statements(service), methods])
  }

  #reserved(type: Message | Enum): string[] {
    const isBare = (name: string) => this.#file.syntax === 'editions' && identifier.test(name)
    const names = type.reservedName.map((name) => `reserved ${isBare(name) ? name : quote(name)};`)
    return [...this.#ranges('reserved', type, type.reservedRange), ...this.#sorted(names, String)]
  }

  #ranges(keyword: string, type: Message | Enum, ranges: Range[]): string[] {
    return this.#sorted(ranges, ({ start }) => start).map((range) => {
      const [last, max] =
        'value' in type ? [range.end, enumNumberMax] : [range.end - 1, fieldNumberMax]
      const to = last <= range.start ? '' : ` to ${last >= max ? 'max' : last}`
      return `${keyword} ${range.start}${to}${inBrackets(this.#options(range))};`
    })
  }

  #statements(element: Element): string[] {
    return this.#options(element).map((option) => `option ${option};`)
  }

  #options({ options = [], normalOptions = [] }: Element): string[] {
    const chosen = this.#isNormal ? normalOptions : options
    return chosen.map(({ path, value }) => `${path.join('.')} = ${valueText(value)}`)
  }

  #sorted<T>(items: T[], keyOf: (item: T) => string | number): T[] {
    return this.#isNormal ? sortedBy(items, keyOf) : items
  }
}

function headOf(keyword: string, { visibility, name }: Named): string {
  return words(visibility !== 'unset' && visibility, keyword, name)
}

function valueText(value: Value): string {
  if (typeof value === 'string') return value
  if (Array.isArray(value)) return `[${indented(value.map(valueText).join(',\n'))}]`
  const fields = value.fields.map((one) => `${one.path.join()}: ${valueText(one.value)}`)
  return `{${indented(fields.join(',\n'))}}`
}

function inBrackets(options: readonly string[]): string {
  if (options.length === 0) return ''
  return ` [${options.length === 1 ? options[0] : indented(options.join(',\n'))}]`
}

function block(head: string, parts: readonly string[][]): string {
  return `${head} {${indented(paragraphs(parts))}}`
}

function paragraphs(parts: readonly string[][]): string {
  return parts.flatMap((lines) => (lines.length > 0 ? lines.join('\n') : [])).join('\n\n')
}

function indented(text: string): string {
  return text === '' ? '' : `\n  ${text.replace(/\n(?!\n)/g, '\n  ')}\n`
}

function words(...parts: (string | false | undefined)[]): string {
  return parts.filter(Boolean).join(' ')
}
