// pyiceberg, DuckDB and Iceberg's Java library, each as a process that responds to lines of JSON.
// They use only the catalog and the store that a test gives them, and download nothing.

import { globSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { installed } from '../conformance/installed.ts'
import { exitOf, start, tail } from '../conformance/processes.ts'
import { repositoryDir } from '../conformance/target.ts'
import { quickStart } from '../rocketmq/programs.ts'

export const engineNames = ['pyiceberg', 'duckdb', 'iceberg-java'] as const
export type EngineName = (typeof engineNames)[number]
export type Engine = ReturnType<typeof startEngine>

/** Has the values of `plainValue`, structs as objects, and maps as arrays of pairs. */
export type PlainRow = Record<string, unknown>

export interface TableAddress {
  readonly catalog: { readonly uri: string; readonly credential?: string }
  /** With its namespace. */
  readonly table: string
}

export interface Condition {
  readonly column: string
  readonly type: string
  readonly test: '<' | '=' | '>' | 'null' | 'not null' | 'nan'
  readonly value?: unknown
}

/** A primitive of proto/schema/rows.ts in a form that all engines can print exactly. */
export function plainValue(type: string, value: unknown): unknown {
  if (value === null || type === 'boolean' || type === 'string') return value
  if (Buffer.isBuffer(value)) return value.toString('hex')
  const number = value as number | bigint
  if ((type !== 'float' && type !== 'double') || Number.isNaN(number)) return String(number)
  const bits = Buffer.alloc(8)
  bits.writeDoubleBE(Number(number))
  return bits.toString('hex')
}

export function inLogOrder(rows: readonly PlainRow[]): PlainRow[] {
  const order = (row: PlainRow) =>
    Number(row['record_partition']) * 2 ** 32 + Number(row['record_offset'])
  return rows.toSorted((a, b) => order(a) - order(b))
}

/** The statements that make DuckDB use the installed extensions, and the store of `variables`. */
export function duckDbStart(variables: Readonly<Record<string, string>> = {}): string {
  const loads = ['httpfs', 'avro', 'iceberg'].map((name) => {
    const [path] = globSync(installed('duckdb', `lib/**/${name}.duckdb_extension`))
    return `LOAD '${path}';`
  })
  const { AWS_ENDPOINT_URL_S3: url, AWS_ACCESS_KEY_ID: id, AWS_SECRET_ACCESS_KEY: key } = variables
  const secret =
    url &&
    `SET s3_endpoint = '${new URL(url).host}'; SET s3_url_style = 'path';
    CREATE SECRET (TYPE s3, KEY_ID '${id}', SECRET '${key}', ENDPOINT '${new URL(url).host}',
      URL_STYLE 'path', USE_SSL false);`
  return ['SET autoinstall_known_extensions = false;', ...loads, secret].join('\n')
}

function commandOf(name: EngineName, home: string): [string, string[]] {
  const script = join(repositoryDir, 'test/support/conformance/python/read_tables.py')
  if (name !== 'iceberg-java') return [installed(name, 'bin/python'), [script, name]]
  const flags = [...quickStart, `-Duser.home=${home}`, `-Djava.io.tmpdir=${home}`]
  const source = join(repositoryDir, 'test/java/tables/Engine.java')
  return ['java', [...flags, '-cp', installed(name, '*'), source]]
}

/** `variables` are those of AWS, for a store that is no folder. */
export function startEngine(name: EngineName, variables: Readonly<Record<string, string>> = {}) {
  const home = mkdtempSync(join(tmpdir(), 'samsa-engine-'))
  const { AWS_PROFILE: _, AWS_SESSION_TOKEN: __, ...store } = variables
  const env = { ...store, HOME: home, AWS_EC2_METADATA_DISABLED: 'true' }
  const child = start(...commandOf(name, home), {
    env: name === 'duckdb' ? { ...env, DUCKDB_START: duckDbStart(variables) } : env,
    cwd: home,
  })
  const ended = exitOf(child)
  let printed = ''
  child.stderr?.on('data', (chunk) => (printed = tail(printed + chunk)))
  child.stdin?.on('error', (error) => (printed += error.message))
  const lines = createInterface(child.stdout as NodeJS.ReadableStream)[Symbol.asyncIterator]()

  /** One at a time. Besides `read` and `select`, each program has verbs that change a table. */
  async function call<Result>(verb: string, request: object): Promise<Result> {
    child.stdin?.write(`${JSON.stringify({ verb, ...request })}\n`)
    const line = await lines.next()
    if (line.done) throw new Error(`${name} has ended: ${printed}`)
    const { result, error } = JSON.parse(line.value) as { result: Result; error?: string }
    if (error !== undefined)
      throw new Error(`${name}: ${verb} ${JSON.stringify(request)}: ${error}`)
    return result
  }

  return {
    name,
    call,
    read: async (address: TableAddress) => inLogOrder(await call<PlainRow[]>('read', address)),
    /** For each condition the offsets of its rows, or an error. */
    select: (address: TableAddress, conditions: readonly Condition[]) =>
      call<(number[] | string)[]>('select', { ...address, conditions }),
    async [Symbol.asyncDispose]() {
      child.kill('SIGKILL')
      await ended
      rmSync(home, { recursive: true, force: true })
    },
  }
}
