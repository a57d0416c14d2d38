// Our descriptors and printed texts of Protobuf schemas, compared with what protoc makes of them.

import { builtIn } from '@samsa/proto/schema/protobuf/built-in'
import { expect, it } from 'vitest'
import { Random } from '../../simulation/shared/random.ts'
import { run } from '../../support/conformance/processes.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { pythonPath } from '../../support/conformance/target.ts'
import { freshSeed } from '../../support/fresh-seed.ts'
import { parseProto, protoImports, protoSamples } from '../../support/protobuf-samples.ts'
import { declaredIndexes, randomProto } from '../../support/schemas/protobuf.ts'

/** Prints protoc's descriptor of the text, and all descriptors with their options decoded. */
const script = `
import base64, json, pathlib, sys, tempfile
from grpc_tools import protoc
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory
given = json.loads(sys.argv[1])

def compiled(text):
    with tempfile.TemporaryDirectory() as folder:
        for name, source in {**given["imports"], "default": text}.items():
            path = pathlib.Path(folder, name)
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(source, "utf-8")
        own, out = pathlib.Path(protoc.__file__).with_name("_proto"), pathlib.Path(folder, "out")
        flags = [f"-I{own}", f"-I{folder}", "--include_imports", f"-o{out}"]
        assert protoc.main(["", *flags, "google/protobuf/descriptor.proto", "default"]) == 0
        return [f.SerializeToString()
                for f in descriptor_pb2.FileDescriptorSet.FromString(out.read_bytes()).file]

*imports, theirs = compiled(given["text"])
compiled(given["normalized"])

def shown(descriptor):
    pool = descriptor_pool.DescriptorPool()
    for one in [*imports, descriptor]: pool.AddSerializedFile(one)
    kind = pool.FindMessageTypeByName("google.protobuf.FileDescriptorProto")
    return str(message_factory.GetMessageClass(kind).FromString(descriptor)).splitlines()

print(json.dumps({"base64": base64.b64encode(theirs).decode(), "theirs": shown(theirs),
    "ours": shown(base64.b64decode(given["serialized"])),
    "printed": shown(compiled(given["printed"])[-1])}))`

/** For each text: protoc's descriptor, and the indexes of its messages by their names. */
const indexesScript = `
import base64, json, pathlib, sys, tempfile
from grpc_tools import protoc
from google.protobuf import descriptor_pb2

def indexes(messages, path):
    for at, one in enumerate(messages):
        if not one.options.map_entry: yield one.name, path + [at]
        yield from indexes(one.nested_type, path + [at])

def compiled(text, folder):
    pathlib.Path(folder, "default").write_text(text)
    assert protoc.main(["", f"-I{folder}", f"-o{folder}/out", "default"]) == 0, text
    out = pathlib.Path(folder, "out").read_bytes()
    [file] = descriptor_pb2.FileDescriptorSet.FromString(out).file
    return {"base64": base64.b64encode(file.SerializeToString()).decode(),
        "indexes": dict(indexes(file.message_type, []))}

with tempfile.TemporaryDirectory() as folder:
    print(json.dumps([compiled(text, folder) for text in json.load(sys.stdin)]))`

async function compiled(texts: string[]): Promise<{ base64: string; indexes: object }[]> {
  const { stdout } = await run(pythonPath, ['-c', indexesScript], { input: JSON.stringify(texts) })
  return JSON.parse(stdout.toString())
}

conformanceSuite('protoc', ['python'], () => {
  it.each(Object.entries(protoSamples))('makes the same of %s', async (_, text) => {
    const schema = parseProto(text)
    const given = {
      text,
      imports: { ...Object.fromEntries(builtIn), ...protoImports },
      printed: schema.print(),
      normalized: schema.normalize(),
      serialized: schema.serialize(),
    }
    const { stdout } = await run(pythonPath, ['-c', script, JSON.stringify(given)])
    const { base64, theirs, ours, printed } = JSON.parse(stdout.toString())
    expect(ours).toEqual(theirs)
    expect(printed).toEqual(theirs)
    expect(parseProto(base64).meaning()).toBe(schema.meaning())
  })

  it('finds each message of generated files at the same indexes in what is printed', async () => {
    const random = new Random(freshSeed)
    const texts = Array.from({ length: 200 }, () => randomProto(random))
    const originals = await compiled(texts)
    const cases = originals.flatMap((original, at) =>
      [texts[at] ?? '', original.base64].flatMap((given) => {
        const schema = parseProto(given)
        return [schema.print(), schema.normalize()].map((text) => ({ original, given, text }))
      }),
    )
    const printed = await compiled(cases.map(({ text }) => text))
    for (const [at, { original, given, text }] of cases.entries()) {
      const what = `seed ${freshSeed}: ${given}\n${text}`
      expect(printed[at]?.indexes, what).toMatchObject(original.indexes)
      if (given !== original.base64)
        expect(declaredIndexes(text), what).toEqual(declaredIndexes(given))
      // Java's deserializer knows no groups.
      else if (!text.includes('group'))
        expect(declaredIndexes(text), what).toMatchObject(original.indexes)
    }
  })
})
