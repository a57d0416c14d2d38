// Installs into .cache/tables what `npm run suite -- tables` needs: pyiceberg, DuckDB and Iceberg's
// Java library. Arguments choose parts. Idempotent: leaves alone what is there. Nothing that ships
// needs any of it.

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Part } from '../test/support/conformance/installed.ts'
import { repositoryDir } from '../test/support/conformance/target.ts'
import { copyDependencies, installParts, installPython, type Recipe } from './setup-commands.ts'

const pom = join(repositoryDir, 'test/java/tables/pom.xml')
const pyarrow = 'pyarrow==27.0.0'

/**
 * DuckDB's makers offer extensions only on their own server, and conda-forge lacks that for
 * Iceberg. These packages are a third party's, but DuckDB loads only what its makers have signed.
 * The version is the latest that has them.
 */
const duckdb = ['', '-cli', '-extension-avro', '-extension-httpfs', '-extension-iceberg'].map(
  (suffix) => `duckdb${suffix}==2.0.0`,
)

function python(part: Part, packages: readonly string[]): Recipe {
  return [part, packages.join(' '), (dir) => installPython(dir, packages, [])]
}

installParts(
  [
    python('pyiceberg', ['pyiceberg==0.12.0', pyarrow]),
    python('duckdb', [...duckdb, pyarrow]),
    ['iceberg-java', readFileSync(pom, 'utf8'), (dir) => copyDependencies(dir, pom)],
  ],
  process.argv.slice(2).map((name) => (name === 'java' ? 'iceberg-java' : name)),
)
