// Protobuf schemas as text and as descriptors: their printed forms, imports and errors.

import { builtIn } from '@samsa/proto/schema/protobuf/built-in'
import { expect, it } from 'vitest'
import { parseProto, proto3, protoSamples } from '../../../../support/protobuf-samples.ts'

it.each(Object.entries(protoSamples))('has one meaning for all forms of %s', (_, text) => {
  const schema = parseProto(text)
  const windows = `\uFEFF${text.replaceAll('\n', '\r\n')}`
  for (const form of [windows, schema.print(), schema.normalize(), schema.serialize()]) {
    expect(parseProto(form).meaning()).toBe(schema.meaning())
  }
  expect(parseProto(schema.print()).print()).toBe(schema.print())
  expect(parseProto(schema.print()).serialize()).toBe(schema.serialize())
})

it('prints names and order as written, and normalizes both', () => {
  const schema = proto3(`package p; option java_package='p'; option go_package='g'; // why
    message B { A a=2; oneof o { bool c=3; } int32 b=1 [(unknown)=9007199254740993]; } message A{}`)
  expect(schema.print()).toBe(`syntax = "proto3";
package p;

option java_package = "p";
option go_package = "g";

message B {
  A a = 2;
  int32 b = 1 [(unknown) = 9007199254740993];

  oneof o {
    bool c = 3;
  }
}
message A {}
`)
  expect(schema.normalize()).toMatch(/go_p.*java_p.*message B.*993.* \.p\.A a = 2.*message A/s)
})

it('takes a map that is spelled out as its entry, as older Java clients send it', () => {
  const spelled = proto3(`message A { repeated .A.MEntry m = 1;
    message MEntry { option map_entry = true; string key = 1; B value = 2; } message B {} }`)
  const usual = proto3('message A { message B {} map<string, B> m = 1 [json_name = "m"]; }')
  expect(spelled.meaning()).toBe(usual.meaning())
})

it("keeps Confluent's options in a descriptor, also without their import", () => {
  const schema = proto3('message A { string a = 1 [(confluent.field_meta).tags = "PII"]; }')
  expect(parseProto(schema.serialize()).print()).toMatch(/field_meta\) = {\s+tags: \[\s+"PII"/)
})

it('has the built-in imports, unless a reference has their name', () => {
  const imports = [...builtIn.keys()].map((name) => `import "${name}";`).join('')
  const text = `${imports} message A { confluent.type.Decimal a = 1; google.type.Date b = 2; }`
  expect(
    parseProto(proto3(text).serialize())
      .print()
      .match(/^import/gm),
  ).toHaveLength(35)
  expect(() => proto3(text, { 'google/type/date.proto': 'package x;' })).toThrow('Date is unknown')
})

it('sees only the types of direct and public imports, and refuses a cycle', () => {
  const text = 'import "b"; message A { C c = 1; }'
  const c = proto3('message C {}').serialize()
  expect(proto3(text, { b: 'import public "c";', c }).normalize()).toContain('.C c')
  expect(() => proto3(text, { b: 'import "c";', c })).toThrow('import its file')
  expect(() => proto3(text, {})).toThrow('A.c: the type C is unknown: add a reference for b')
  expect(() => proto3(text, { b: 'import "c";', c: 'import "b";' })).toThrow('b imports itself')
})

it.each([
  ['message A {\n int32 a = 1 }', "line 2: expected ';', but found '}'"],
  ['message A { int32 a = 1;', "expected '}', but found the end"],
  ['message A { int32 a = 1; bool b = 1; }', 'A.b: a has the same number'],
  ['message A { int32 a = 1; bool a = 2; }', 'A.a: the name is defined twice'],
  ['message A { int32 a = 0; }', 'its number must be from 1'],
  ['message A { int32 a = 19000; }', 'its number must be from 1'],
  ['message A { reserved 1 to 3; int32 a = 3; }', 'its number 3 is reserved'],
  ['message A { reserved "a"; int32 a = 3; }', 'its name is reserved'],
  ['message A { required int32 a = 1; }', 'cannot be required in proto3'],
  ['message A { int32 a = 1 [default = 1]; }', 'cannot have a default'],
  ['message A { map<float, A> a = 1; }', 'the key is an integer type'],
  ['message A { oneof o { repeated A a = 1; } }', 'cannot be repeated'],
  ['enum E { A = 1; }', 'the first value must be 0'],
  ['enum E { A = 0; B = 0; }', 'A has the same number'],
  ['option a = "\\d";', 'unknown escape'],
  ['message A {'.repeat(100), 'levels deep'],
  [`option a = ${'['.repeat(100)}`, 'levels deep'],
])('refuses invalid schema %#', (text, message) => {
  expect(() => proto3(text)).toThrow(message)
})

it.each([
  ['', 'expected the text of a .proto file'],
  ['invalid', 'neither .proto text nor a base64'],
  ['{"type":"string"}', "but found '{'"],
  ['message A { int32 a = 1; }', 'syntax = "proto3"'],
])('refuses the text %j', (text, message) => {
  expect(() => parseProto(text)).toThrow(message)
})
