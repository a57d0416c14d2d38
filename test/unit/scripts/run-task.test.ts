// `npm run suite`, `setup`, `bench` and `gen`: their help, their errors, how they start a task, and
// that the repository names only scripts and tasks that exist.

import { spawnSync } from 'node:child_process'
import { existsSync, globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { taskGroups } from '../../../scripts/tasks.ts'
import { codeFolders, repositoryDir } from '../../support/tidy/source-files.ts'

const read = (path: string) => readFileSync(join(repositoryDir, path), 'utf8')

function run(args: readonly string[], env: Readonly<Record<string, string>> = {}) {
  return spawnSync(process.execPath, ['scripts/run-task.ts', ...args], {
    cwd: repositoryDir,
    env,
    encoding: 'utf8',
  })
}

/** Prints how the task was started and exits with 7, before any code of the task runs. */
const probe = `if (!process.argv[1].endsWith('run-task.ts')) {
  const { pid, argv, env } = process
  console.log(JSON.stringify({ pid, args: argv.slice(1), env }))
  process.exit(7)
}`
const probed = { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(probe)}` }

function started(args: readonly string[], env: Readonly<Record<string, string>> = {}) {
  const { pid, stdout, status } = run(args, { ...probed, ...env })
  const task = JSON.parse(stdout) as { pid: number; args: string[]; env: Record<string, string> }
  expect({ pid: task.pid, status }).toEqual({ pid, status: 7 })
  return task
}

it('becomes the task, with its exit code and the arguments as they were given', () => {
  const { args } = started(['bench', 'rabbit', '--rows', 'one two', '--help'])
  expect(args).toEqual([join(repositoryDir, 'bench/rabbit.ts'), '--rows', 'one two', '--help'])
})

it('gives options without a name to the default task', () => {
  expect(started(['bench', '--page']).args).toEqual([join(repositoryDir, 'bench/run.ts'), '--page'])
})

it("sets a task's variables, unless the user has", () => {
  const { env } = started(['suite', 'exactly-once'], { SAMSA_KGO_RUNS: '2' })
  expect(env).toMatchObject({ SAMSA_KGO_RUNS: '2', SAMSA_KGO_RECORDS: '100000' })
})

it('lists the tasks for --help, and starts none that would ignore the option', () => {
  const { stdout, status } = run(['gen', 'manifests', '--help'], probed)
  expect(status).toBe(0)
  expect(stdout).toMatch(/^ {2}sources +pages.* \(default\)\n {2}manifests /m)
})

it('names the choices if the name is unknown or missing', () => {
  const choices = 'choose one of clients, java, rabbit, mqtt, rocketmq, rest, schemas, tables\n'
  expect(run(['setup', 'jav'])).toMatchObject({
    status: 2,
    stderr: `npm run setup -- NAME: 'jav' is unknown; ${choices}`,
  })
  expect(run(['setup'])).toMatchObject({
    status: 2,
    stderr: `npm run setup -- NAME: a name is missing; ${choices}`,
  })
})

it('has tasks whose files exist', () => {
  const tasks = Object.values(taskGroups).flatMap((group) => Object.values(group.tasks))
  const paths = tasks.flatMap(({ args }) => args).filter((arg) => arg.includes('/'))
  expect(paths.filter((path) => !existsSync(join(repositoryDir, path)))).toEqual([])
})

it('finds each script and task that code, pages and CI name', () => {
  const { scripts } = JSON.parse(read('package.json')) as { scripts: Record<string, string> }
  const code = `{${codeFolders.join(',')},docs}/**/*.{ts,md}`
  const paths = globSync([code, '*.md', 'Dockerfile', '.ci/*', '.github/workflows/*'], {
    cwd: repositoryDir,
    exclude: ['**/node_modules', '**/dist'],
  })
  const mention = /npm run (?:-s )?([a-z]+(?::[a-z-]+)?)(?: -- ([a-z][a-z-]*))?/g
  const unknown = paths.flatMap((path) =>
    [...read(path).matchAll(mention)]
      .filter(([, script = '', task]) => {
        const tasks = taskGroups[script]?.tasks
        return !(script in scripts) || (tasks !== undefined && task !== undefined && !tasks[task])
      })
      .map(([text]) => `${path}: ${text}`),
  )
  expect(unknown).toEqual([])
})
