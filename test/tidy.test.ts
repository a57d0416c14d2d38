// Checks every file against the rules of docs/internals/style.md for files, lines, headers and
// imports. Exceptions are listed in support/tidy/exceptions.ts.

import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { compatibilityPage } from '../scripts/gen-compatibility.ts'
import { configurationPage } from '../scripts/gen-configuration.ts'
import { grpcFiles } from '../scripts/gen-grpc.ts'
import { versionedFiles } from '../scripts/gen-version.ts'
import { rooms } from './support/tidy/broker-layers.ts'
import { importCycle } from './support/tidy/cycles.ts'
import { type Exception, exceptions } from './support/tidy/exceptions.ts'
import { forbidden } from './support/tidy/forbidden-imports.ts'
import { layers } from './support/tidy/import-rules.ts'
import {
  isTest,
  productFolders,
  readSourceFiles,
  repositoryDir,
} from './support/tidy/source-files.ts'

const fileLinesMax = 500
const functionLinesMax = 70
const lineColumnsMax = 100
const headerLinesMax = 6
/** A handler's header also lists its differences from Kafka, the source of COMPATIBILITY.md. */
const handlerHeaderLinesMax = 10

const files = readSourceFiles()
const paths = new Set(files.map(({ path }) => path))
const used = new Set<Exception>()

/** Findings as 'path: what', without the exceptions to the rule. */
function unexcused(rule: Exception['rule'], findings: readonly (readonly [string, string])[]) {
  return findings
    .filter(([path]) => {
      const excuse = exceptions.find((one) => one.rule === rule && one.path === path)
      if (excuse !== undefined) used.add(excuse)
      return excuse === undefined
    })
    .map(([path, what]) => `${path}${what}`)
}

/** Every match of a pattern, line by line. */
function matches(pattern: RegExp, where: (path: string) => boolean = () => true) {
  return files
    .filter(({ path }) => where(path))
    .flatMap(({ path, lines }) =>
      lines.flatMap((line, index) =>
        pattern.test(line) ? [[path, `:${index + 1}: ${line.trim()}`] as const] : [],
      ),
    )
}

function readText(path: string): string {
  return readFileSync(join(repositoryDir, path), 'utf8')
}

/** Fails with a message that lists every finding. */
function expectNone(found: readonly unknown[]): void {
  expect(found, `\n${found.map(String).join('\n')}\n`).toHaveLength(0)
}

describe('files', () => {
  it(`get a warning above ${fileLinesMax} lines, and functions above ${functionLinesMax}`, () => {
    const long = files.filter(({ lines }) => lines.length > fileLinesMax)
    const found = long.map(({ path, lines }) => `${path}: ${lines.length} lines`)
    const advice = [...found, ...longFunctions()]
    if (advice.length > 0) console.warn(`longer than most readers like:\n${advice.join('\n')}`)
  })

  it(`have lines of at most ${lineColumnsMax} columns, except lone strings, imports and titles`, () => {
    const title = /^\s*(?:it|describe)\((?:'|`).*(?:'|`), (?:async )?\(\) => \{$/
    const loneImport = /^import (?:type )?\{ \w+ \} from '/
    const loneText =
      /^\s*(?:[\w.]+\s*[:=(]\s*|return |throw )?[`'"/].*[`'"/][gimsuy]*[,;)]*(?: \+)?$/
    const found = files.flatMap(({ path, lines }) =>
      lines.flatMap((line, index) => {
        const isBreakable = ![loneText, title, loneImport].some((form) => form.test(line))
        const isLong = line.length > lineColumnsMax && isBreakable
        return isLong ? [[path, `:${index + 1}: ${line.length} columns`] as const] : []
      }),
    )
    expectNone(unexcused('line length', found))
  })

  it(`open with a header of one to ${headerLinesMax} lines`, () => {
    const found = files.flatMap(({ path, lines }) => {
      const size = headerLines(lines)
      const isHandler = path.startsWith('broker/protocols/kafka/handlers/')
      const sizeMax = isHandler ? handlerHeaderLinesMax : headerLinesMax
      return size < 1 || size > sizeMax ? [[path, `: ${size} header lines`] as const] : []
    })
    expectNone(unexcused('header', found))
  })

  it('have names in kebab-case', () => {
    const name = /(?:^|\/)[a-z0-9]+(?:-[a-z0-9]+)*(?:\.(?:test|bench|config))?\.(?:ts|js)$/
    const found = [...paths].filter((path) => !name.test(path)).map((path) => [path, ''] as const)
    expectNone(unexcused('file name', found))
  })

  it('have no default exports', () => {
    expectNone(unexcused('default export', matches(/^export default\b/)))
  })

  it('do not consist only of re-exports', () => {
    const barrels = files.filter(({ lines }) => {
      const code = lines.filter((line) => line.trim() !== '' && !line.startsWith('//'))
      return code.length > 0 && code.every((line) => /^export .* from '/.test(line))
    })
    expectNone(barrels.map(({ path }) => path))
  })

  it('compare secrets in constant time only (CVE-2021-38153)', () => {
    const secret = /(?:password|secret|hmac|digest|signature|proof|storedKey|serverKey|clientKey)/
    const patterns = [
      `${secret.source}\\b\\s*[!=]==\\s*(?!\\s|undefined|null|['\\d])`,
      `[!=]==\\s*[\\w.#?]*${secret.source}\\b(?!\\.length|\\()`,
      `${secret.source}\\.equals\\(`,
    ]
    const found = matches(new RegExp(patterns.join('|'), 'i'), (path) => path.startsWith('broker/'))
    expectNone(found.map(([path, where]) => `${path}${where}`))
  })

  it('read batches from a log only through partition/io, except for replication', () => {
    const readers =
      /^broker\/(?:log|partition\/io|features\/(?:mirrors|tiering\/log)|peer\/partition-channel)\b/
    const isOther = (path: string) => path.startsWith('broker/') && !readers.test(path)
    const found = matches(/(?:\blog|Log)\??\.(?:read|readTail|findRange)\(/, isOther)
    expectNone(found.map(([path, where]) => `${path}${where}`))
  })

  it('leave rights, the audit log, quotas and new topics to protocols/shared/rules', () => {
    // Kafka's fast paths neither refuse nor record: they leave that to the general path.
    const owners = /^broker\/protocols\/(?:shared\/rules\/|kafka\/request\/fast-path\/rights\.ts)/
    const isProtocol = (path: string) =>
      /^broker\/(?:protocols|features)\//.test(path) && !owners.test(path)
    const calls = [
      /\bauthorizer(?:\(\)(?!: )|\??\.(?!class|enable|ts))/,
      /\baudit\.record\(/,
      /\bquotas\.(?:enter\w+|spend|mutate|refund|leave|fetchBytesMax)\(/,
      /\bcontroller\.createTopics\(/,
    ]
    const code = new RegExp(
      `^(?!\\s*(?://|/?\\*)).*(?:${calls.map((one) => one.source).join('|')})`,
    )
    expectNone(matches(code, isProtocol).map(([path, where]) => `${path}${where}`))
  })

  it('contain no markers of unfinished work', () => {
    const unfinished = new RegExp(['\\bTO', 'DO\\b|\\bFIX', 'ME\\b|\\bXX', 'X\\b'].join(''))
    const notThere = new RegExp(['not (yet ', ')?implemented'].join(''), 'i')
    const found = [...matches(unfinished), ...matches(notThere)]
    expectNone(unexcused('unfinished', found))
  })

  it('of the product do not read process.env, apart from the listed exceptions', () => {
    expectNone(unexcused('environment', matches(/\bprocess\.env\b(?! *})/, isProduct)))
  })
})

describe('tests', () => {
  it('use no .only, .skip, .todo or .fails', () => {
    const pattern = /\b(?:it|test|describe|suite)\.(?:only|skip|todo|fails)\b/
    expectNone(unexcused('only or skip', matches(pattern, isTest)))
  })
})

describe('imports', () => {
  it('go from upper layers to lower ones', () => {
    const found = files.flatMap(({ path, imports }) =>
      imports.flatMap((imported) => {
        const why = forbidden(path, imported)
        return why === undefined ? [] : [`${path} imports ${imported.target}: ${why}`]
      }),
    )
    expectNone(found)
  })

  it('of project files resolve to existing files', () => {
    const found = files.flatMap(({ path, imports }) =>
      imports
        .filter(
          ({ target, isOwn }) => isOwn && !paths.has(target) && !/\/(gen|vectors)\//.test(target),
        )
        .map(({ target }) => `${path} imports ${target}`),
    )
    expectNone(found)
  })

  it('form no cycle', () => {
    expect(importCycle(files)).toBeUndefined()
  })

  it('have rules only for paths that exist', () => {
    const missing = layers.filter(
      ({ path }) => ![...paths].some((file) => file === path || file.startsWith(`${path}/`)),
    )
    expectNone(missing.map(({ path }) => path))
  })

  it('of packages in product code match the dependencies in package.json exactly', () => {
    const product = files.filter(({ path }) => isProduct(path))
    const imported = new Set(
      product
        .flatMap(({ imports }) =>
          imports.filter(({ isOwn, target }) => !isOwn && !target.startsWith('node:')),
        )
        .map(({ target }) => target),
    )
    expect([...imported].sort()).toEqual(Object.keys(dependencies()).sort())
  })
})

describe('rooms of the broker', () => {
  const within = files.flatMap(({ path, imports }) =>
    imports
      .filter(({ target }) => path.startsWith('broker/') && target.startsWith('broker/'))
      .map(({ target }) => ({ from: path.split('/'), to: target.split('/') })),
  )
  const named = (found: typeof within) =>
    found.map(({ from, to }) => `${from.join('/')} imports ${to.join('/')}`)

  it('are all that its folder has', () => {
    const names = [...paths].filter((path) => path.startsWith('broker/'))
    expect(new Set(names.map((path) => path.split('/')[1]))).toEqual(new Set(rooms))
  })

  it('import only the rooms below them, types included', () => {
    const floor = ([, room = '']: readonly string[]) => rooms.indexOf(room)
    expectNone(named(within.filter(({ from, to }) => floor(to) < floor(from))))
  })

  it('name no feature: outside features/ they import only the interface and the table', () => {
    const inward = within.filter(({ from, to }) => from[1] !== 'features' && to[1] === 'features')
    expectNone(named(inward.filter(({ to }) => to[2] !== 'feature.ts' && to[2] !== 'table.ts')))
  })

  it('have features that import only those before them in the table', () => {
    const table = files.find(({ path }) => path === 'broker/features/table.ts')?.text ?? ''
    const order = /features: .* = \[([^\]]*)\]/.exec(table)?.[1]?.match(/\w+/g) ?? ([] as string[])
    expect(order).toContain('mqtt')
    const place = (path: readonly string[]) =>
      path[1] === 'features' ? order.indexOf(path[2] ?? '') : -1
    expectNone(named(within.filter(({ from, to }) => place(from) >= 0 && place(to) > place(from))))
  })

  it('have protocols that do not import each other', () => {
    const between = within.filter(({ from, to }) => from[1] === 'protocols' && to[1] === from[1])
    expectNone(named(between.filter(({ from, to }) => to[2] !== from[2] && to[2] !== 'shared')))
  })
})

describe('kinds of groups', () => {
  const home = 'broker/coordinator/group/'
  const tables = [...paths].filter((path) => path.startsWith(home) && path.endsWith('/kind.ts'))
  const kinds = tables.map((path) => dirname(path.slice(home.length))).filter((at) => at !== '.')
  const isIn = (path: string, folders: readonly string[]) =>
    folders.some((folder) => path.startsWith(`${home}${folder}/`))
  const isShared = (path: string) => path.startsWith(home) && !isIn(path, kinds)

  it('are not told apart outside their folders', () => {
    expect(kinds).toContain('share')
    const name = `'(?:${kinds.join('|')})'`
    const pattern = new RegExp(`[!=]== ${name}|case ${name}|${name} (?:in|\\|) |\\| ${name}`)
    expectNone(unexcused('kind of group', matches(pattern, isShared)))
  })

  it('are imported only by the table and by the entry points of their own requests', () => {
    // The shard makes classic groups itself, for offsets that are committed without members.
    const others = kinds.filter((kind) => kind !== 'classic')
    const found = files
      .filter(({ path }) => isShared(path))
      .flatMap(({ path, imports }) =>
        imports
          .filter(({ target }) => isIn(target, others))
          .map(({ target }) => [path, ` imports ${target}`] as const),
      )
    expectNone(unexcused('import of a kind', found))
  })
})

describe('docs and generated files', () => {
  it('COMPATIBILITY.md matches what npm run gen generates from the handlers', () => {
    expect(readText('docs/reference/COMPATIBILITY.md')).toBe(compatibilityPage())
  })

  it('CONFIGURATION.md matches what npm run gen generates from the config tables', () => {
    expect(readText('docs/reference/CONFIGURATION.md')).toBe(configurationPage())
  })

  it('proto/grpc/gen matches what npm run gen generates from the .proto files', async () => {
    const made = await grpcFiles()
    const stale = made.filter(({ path, text }) => readFileSync(path, 'utf8') !== text)
    expectNone(stale.map(({ path }) => path))
    const names = readdirSync(join(repositoryDir, 'proto/grpc/gen'))
    expect(names.toSorted()).toEqual(made.map(({ path }) => basename(path)).toSorted())
  })

  it('packages, the chart and the pages have the version of package.json', () => {
    const stale = versionedFiles().filter(({ path, text }) => readFileSync(path, 'utf8') !== text)
    expectNone(stale.map(({ path }) => path))
  })

  it('hostile/README.md lists sixteen kinds of attack and links only to existing files', () => {
    const page = readText('test/conformance/hostile/README.md')
    const links = [...page.matchAll(/\]\(([^)]+)\)/g)].map(([, link = '']) => link)
    const missing = links.filter((link) => !paths.has(join('test/conformance/hostile', link)))
    expectNone(missing)
    expect(page.match(/^\| \d+ \|/gm)).toHaveLength(16)
  })

  it('internals/dependencies.md lists every runtime dependency with its version', () => {
    const page = readText('docs/internals/dependencies.md')
    const missing = Object.entries(dependencies()).filter(
      ([name, version]) => !page.includes(`| ${name} | ${version} |`),
    )
    expectNone(missing)
  })
})

describe('workspaces', () => {
  const { workspaces } = JSON.parse(readText('package.json')) as { workspaces: string[] }

  it('equal the product folders of this test and are all in tsconfig.build.json', () => {
    expect([...workspaces].sort()).toEqual([...productFolders].sort())
    const build = readText('tsconfig.build.json')
    expectNone(workspaces.filter((folder) => !build.includes(`"${folder}"`)))
  })

  it('are all copied into the Docker image', () => {
    const [dockerfile, dockerignore] = [readText('Dockerfile'), readText('.dockerignore')]
    const isThere = (folder: string) =>
      dockerfile.split(`COPY ${folder}/package.json ${folder}/\n`).length === 2 &&
      dockerignore.includes(`\n!${folder}\n`)
    expectNone(workspaces.filter((folder) => !isThere(folder)))
  })
})

describe('exceptions', () => {
  // Must run last, after every rule has recorded the exceptions that it used.
  it('are all needed', () => {
    const idle = exceptions.filter((exception) => !used.has(exception))
    expectNone(idle.map(({ rule, path }) => `${rule}: ${path}`))
  })
})

function isProduct(path: string): boolean {
  return productFolders.some((folder) => path.startsWith(`${folder}/`))
}

function dependencies(): Record<string, string> {
  const { dependencies: found } = JSON.parse(readText('package.json')) as {
    dependencies: Record<string, string>
  }
  return found
}

/** Counts the header's lines up to the first blank one; a drawing or table may follow it. */
function headerLines(lines: readonly string[]): number {
  const start = lines[0]?.startsWith('#!') === true ? 1 : 0
  let end = start
  while (/^\/\/ \S/.test(lines[end] ?? '')) end++
  return end - start
}

/** Uses oxlint, because finding the end of a function reliably needs a parser. */
function longFunctions(): string[] {
  const config = 'test/support/tidy/oxlint.json'
  const args = [
    '-c',
    config,
    '-f',
    'json',
    'proto',
    'controller',
    'broker',
    'cli',
    'scripts',
    'bench',
  ]
  const run = spawnSync('node_modules/.bin/oxlint', args, { cwd: repositoryDir, encoding: 'utf8' })
  const { diagnostics } = JSON.parse(run.stdout) as {
    diagnostics: { message: string; filename: string; labels: { span: { line: number } }[] }[]
  }
  const written = diagnostics.filter(({ filename }) => !filename.includes('/gen/'))
  return written.map(({ filename, message, labels }) => {
    return `${filename}:${labels[0]?.span.line ?? 0}: ${message}`
  })
}
