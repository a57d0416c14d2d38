// Parses the text of a .proto file: proto2, proto3 and editions. The parser of protobufjs loses too
// much to print a file again, such as the kinds of options' values and the digits of large numbers.

import { enumNumberMax, fieldNumberMax } from './limits.ts'
import type { Element, Enum, Field, File, Message, Method, Range, Service } from './model.ts'
import { emptyMessage, entryName } from './model.ts'
import { isScalar, scalarBytes, scalarLiteral } from './scalars.ts'
import { identifier, Tokens } from './tokens.ts'

export function parseFile(text: string): File {
  return new Parser(text).file()
}

class Parser extends Tokens {
  readonly #file: File = {
    syntax: 'proto2',
    imports: [],
    messageType: [],
    enumType: [],
    extension: [],
    service: [],
  }

  file(): File {
    const file = this.#file
    if (this.current === '') this.expected('the text of a .proto file')
    if (this.accept('syntax')) file.syntax = this.#version('proto2', 'proto3')
    else if (this.accept('edition')) {
      file.syntax = 'editions'
      file.edition = `EDITION_${this.#version('2023', '2024', '2026')}`
    }
    while (this.current !== '') this.#statement(file, () => this.#topLevel(file))
    return file
  }

  #version(...known: string[]): string {
    this.expect('=')
    const version = this.string().toString()
    if (!known.includes(version)) this.fail(`only ${known.join(', ')} are supported`)
    return this.#ended(version)
  }

  #topLevel(file: File): void {
    if (this.accept('import')) {
      const modifier = this.accept('public', 'weak', 'option')
      file.imports.push({ modifier, name: this.#ended(this.string().toString()) })
    } else if (file.package === undefined && this.accept('package')) {
      file.package = this.#ended(this.typeName())
    } else if (this.accept('service')) {
      const service: Service = { name: this.name(), method: [] }
      file.service.push(this.#block(service, () => service.method.push(this.#method())))
    } else if (!this.#definition(file, file.messageType)) {
      this.expected('message, enum, service, extend, import or option')
    }
  }

  /** What may stand both in a file and in a message. */
  #definition(parent: File | Message, types: Message[]): boolean {
    const isMarked = /^(export|local)$/.test(this.current) && /^(message|enum)$/.test(this.peek())
    const mark = isMarked && { visibility: this.take() }
    if (this.accept('message')) types.push({ ...this.#message(this.name()), ...mark })
    else if (this.accept('enum')) parent.enumType.push({ ...this.#enum(), ...mark })
    else if (this.accept('extend')) {
      const extendee = this.typeName()
      this.#block({}, () => parent.extension.push(this.#field(types, { extendee })))
    } else return false
    return true
  }

  #message(name: string): Message {
    const message = emptyMessage(name)
    const { field: fields, nestedType: types, oneofDecl: oneofs } = message
    this.#block(message, () => {
      if (this.accept('reserved')) this.#reserved(message)
      else if (this.accept('extensions')) {
        const ranges = this.list(() => this.#range(message))
        const options = this.#ended(this.optionsInBrackets())
        for (const range of ranges) message.extensionRange.push({ ...range, options })
      } else if (this.accept('oneof')) {
        const oneof = { name: this.name(), options: [] }
        const oneofIndex = oneofs.push(oneof) - 1
        this.#block(oneof, () => fields.push(this.#field(types, { oneofIndex })))
        if (fields.at(-1)?.oneofIndex !== oneofIndex) this.fail(`${oneof.name} needs a field`)
      } else if (!this.#definition(message, types)) fields.push(this.#field(types, {}))
    })
    addSyntheticOneofs(message)
    return message
  }

  /** A map or a group adds its message to `types`. */
  #field(types: Message[], place: Pick<Field, 'oneofIndex' | 'extendee'>): Field {
    const { syntax } = this.#file
    const isInOneof = place.oneofIndex !== undefined
    const label = this.accept('optional', 'required', 'repeated')
    const type = this.typeName()
    if (type === 'map' && this.current === '<') {
      if (!label && !isInOneof && !place.extendee) return this.#map(types)
      this.fail('a map cannot have a label, be in a oneof or be an extension')
    }
    if (label && isInOneof) this.fail(`a field of a oneof cannot be ${label}`)
    if (syntax === 'proto2') {
      if (!label && !isInOneof) this.fail('add a label such as optional, or syntax = "proto3";')
    } else if (label === 'required' || (label === 'optional' && syntax === 'editions')) {
      this.fail(`a field cannot be ${label} in ${syntax}`)
    }
    const field: Field = { ...this.#numbered(type), ...place, label: label ?? 'optional' }
    if (label === 'optional' && syntax === 'proto3') field.proto3Optional = true
    if (type !== 'group' || syntax !== 'proto2') return this.#ended(field)
    types.push({ ...this.#message(field.name), isImplied: true })
    return { ...field, type, typeName: field.name, name: field.name.toLowerCase() }
  }

  #map(types: Message[]): Field {
    const [key = '', value, more] = this.within('<>', () => this.list(() => this.typeName()))
    if (value === undefined || more || !isScalar(key) || /float|double|bytes/.test(key)) {
      this.fail('write map<KEY, VALUE>, where the key is an integer type, bool or string')
    }
    const field = this.#ended(this.#numbered('map'))
    const typeName = entryName(field.name)
    const options = field.options?.filter(({ path }) => path[0] === 'features') ?? []
    const members = [plainField(key, 'key', 1), plainField(value, 'value', 2)]
    types.push({
      ...emptyMessage(typeName),
      field: members.map((member) => ({ ...member, options })),
      options: [{ path: ['map_entry'], value: 'true' }],
      isImplied: true,
    })
    return { ...field, label: 'repeated', typeName }
  }

  /** `name = 1 [options]`. Two of the options are properties of a field's descriptor. */
  #numbered(type: string): Field {
    const name = this.name()
    this.expect('=')
    const field = plainField(type, name, this.integer())
    field.options = []
    for (const { path, value } of this.optionsInBrackets()) {
      const literal = typeof value === 'string' ? value : '{}'
      if (path[0] === 'default') field.defaultValue = this.#plain(type, literal)
      else if (path[0] === 'json_name') field.jsonName = this.#plain('string', literal)
      else field.options.push({ path, value })
    }
    return field
  }

  /** A literal as a descriptor has it. */
  #plain(type: string, literal: string): string {
    if (!isScalar(type)) return literal
    const bytes = scalarBytes(type, literal) ?? this.fail(`${literal} is not of the type ${type}`)
    return type === 'string' ? bytes.toString() : scalarLiteral(type, bytes).replace(/^"|"$/g, '')
  }

  #enum(): Enum {
    const type: Enum = { name: this.name(), value: [], reservedRange: [], reservedName: [] }
    return this.#block(type, () => {
      if (this.accept('reserved')) return this.#reserved(type)
      const name = this.name()
      this.expect('=')
      const value = { name, number: this.integer(), options: this.optionsInBrackets() }
      type.value.push(this.#ended(value))
    })
  }

  #reserved(type: Message | Enum): void {
    this.list(() => {
      if (this.isString()) type.reservedName.push(this.string().toString())
      else if (identifier.test(this.current)) type.reservedName.push(this.take())
      else type.reservedRange.push(this.#range(type))
    })
    this.expect(';')
  }

  #range(type: Message | Enum): Range {
    const isEnum = 'value' in type
    const max = isEnum ? enumNumberMax : fieldNumberMax
    const start = this.integer()
    let last = start
    if (this.accept('to')) last = this.accept('max') ? max : this.integer()
    if (start < (isEnum ? -max - 1 : 1) || start > last || last > enumNumberMax) {
      this.fail(`${start} to ${last} is not a valid range`)
    }
    return { start, end: isEnum ? last : Math.min(last + 1, enumNumberMax) }
  }

  #method(): Method {
    this.expect('rpc')
    const name = this.name()
    const side = () => ({ isStream: this.accept('stream'), type: this.typeName() })
    const input = this.within('()', side)
    this.expect('returns')
    const output = this.within('()', side)
    const method: Method = { name, inputType: input.type, outputType: output.type }
    if (input.isStream) method.clientStreaming = true
    if (output.isStream) method.serverStreaming = true
    return this.accept(';') ? method : this.#block(method, () => this.expected('option'))
  }

  #block<T extends Element>(element: T, readOther: () => void): T {
    this.expect('{')
    this.until('}', () => this.#statement(element, readOther))
    return element
  }

  #statement(element: Element, readOther: () => void): void {
    element.options ??= []
    if (this.accept('option')) element.options.push(this.#ended(this.option()))
    else if (!this.accept(';')) readOther()
  }

  #ended<T>(statement: T): T {
    this.expect(';')
    return statement
  }
}

/** A named type counts as a message until it is linked. */
function plainField(type: string, name: string, number: number): Field {
  const field = { name, number, label: 'optional' } as const
  return isScalar(type) ? { ...field, type } : { ...field, type: 'message', typeName: type }
}

/** A descriptor has a oneof for each `optional` field of proto3; the names are protoc's. */
function addSyntheticOneofs({ field: fields, oneofDecl: oneofs }: Message): void {
  const taken = new Set([...fields, ...oneofs].map(({ name }) => name))
  for (const field of fields.filter(({ proto3Optional }) => proto3Optional)) {
    let name = field.name.replace(/^_?/, '_')
    while (taken.has(name)) name = `X${name}`
    taken.add(name)
    field.oneofIndex = oneofs.push({ name }) - 1
  }
}
