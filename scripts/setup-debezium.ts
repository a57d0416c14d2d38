// Last part of `npm run setup -- java`: installs what examples/debezium needs. The example's own
// pom downloads its jars, into .cache/java/debezium; PostgreSQL is Debian's package. Idempotent.

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { postgresBinDir } from '../test/support/conformance/postgres.ts'
import { repositoryDir } from '../test/support/conformance/target.ts'
import { installFromDebian, installParts, must, works } from './setup-commands.ts'

function installJars(dir: string, pom: string): void {
  mkdirSync(dir, { recursive: true })
  writeFileSync(join(dir, 'pom.xml'), pom)
  must('mvn', ['--batch-mode', '--quiet', 'package'], dir)
}

function setUpPostgres(): string {
  if (postgresBinDir() !== undefined) return 'there'
  // The other jars are useful without it, so this is no failure.
  if (process.getuid?.() !== 0 || !works('apt-get', ['--version'])) {
    return 'NOT installed: install PostgreSQL, and put its programs on the PATH'
  }
  installFromDebian('postgresql')
  return 'installed'
}

const pom = readFileSync(join(repositoryDir, 'examples/debezium/pom.xml'), 'utf8')
installParts([['debezium', pom, installJars]], [])
console.log(`setup java: postgres: ${setUpPostgres()}`)
