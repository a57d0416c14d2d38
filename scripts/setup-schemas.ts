// Installs into .cache/schemas what `npm run suite -- schemas` needs: Confluent's serializers for
// Python, and the tests of its client for Go. Arguments choose parts. Idempotent: leaves alone what
// is there. Nothing that ships needs any of it.

import { globSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { copyGoModule, installParts, installPython, must } from './setup-commands.ts'

const pythonPackages = ['confluent-kafka[avro,json,protobuf]==2.16.2', 'grpcio-tools==1.86.1']

/** These tests and imports bring in the key services of clouds. */
const encryption = /^func Test\w*Encryption[\s\S]*?^}\n|^.*\/rules\/encryption.*\n/gm

/** Points the tests at REGISTRY_URL instead of a mock. */
function installGoTests(dir: string, wanted: string): void {
  copyGoModule(dir, wanted)
  const root = join(dir, 'schemaregistry')
  for (const file of globSync(`${root}/{schemaregistry_client,serde/*/*}_test.go`)) {
    const text = readFileSync(file, 'utf8')
    if (!text.includes('"mock://"')) continue
    const changed = text
      .replace(encryption, '')
      .replaceAll('"mock://"', 'os.Getenv("REGISTRY_URL")')
      .replace(/^import \(/m, '$&\n"os"')
    writeFileSync(file, changed)
  }
  // Downloads only the modules that these tests import.
  must('go', ['list', '-deps', '-test', '-f', '{{""}}', '.', './serde/...'], root)
}

installParts(
  [
    ['serializers', pythonPackages.join(' '), (dir) => installPython(dir, pythonPackages, [])],
    ['confluent-kafka-go', 'github.com/confluentinc/confluent-kafka-go/v2@v2.14.1', installGoTests],
  ],
  process.argv.slice(2),
)
