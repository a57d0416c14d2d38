// Runs the suites on a real Kubernetes: `node scripts/with-kube.ts vitest run ... FOLDER [NAME...]`
// runs the named suites, or all in the folder. Uses the cluster in KUBECONFIG, whose nodes must
// have the images; otherwise starts three nodes with test/kube, builds and loads the images, and
// removes it all at the end. SAMSA_KUBE_IP=ipv6 or dual chooses their IP families;
// SAMSA_KUBE_IMAGES=kept reuses the images of the previous run.

import { existsSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { exitOf, start } from '../test/support/conformance/processes.ts'
import { releasedCommits } from '../test/support/month/program.ts'

const root = fileURLToPath(new URL('..', import.meta.url))
const imagesDir = join(root, '.cache/kube-images')
const folder = 'test/conformance/kube'
const [command = '', ...args] = process.argv.slice(2)
const named = args.slice(args.indexOf(folder) + 1).filter((name) => /^[a-z-]+$/.test(name))

/**
 * Run only when named or with SAMSA_KUBE_SCENARIOS=all; without them a run takes twenty minutes.
 */
const furtherSuites = [
  'brokers-per-pod',
  'chart',
  'given-certificates',
  'protocols',
  'ip-families',
  'many-topics',
  'operator-kills',
  'random-spec',
  'released',
  'renewal',
  'shop',
]
/** These suites manipulate the Kubernetes nodes, so they need the nodes of test/kube. */
const ownSuites = [
  'install',
  'ip-families',
  'listeners',
  'nodes',
  'frozen-node',
  'full-volume',
  'restore',
  'gitops',
  'shop',
  'drains',
  'api-server',
  'blocked',
  'machines',
  'operator',
  'operator-kills',
  'released',
]

async function runTool(program: string, toolArgs: readonly string[], env = {}): Promise<number> {
  const child = start(program, toolArgs, { env })
  child.stdout?.pipe(process.stdout)
  child.stderr?.pipe(process.stderr)
  child.stdin?.end()
  return (await exitOf(child)).code ?? 1
}

async function step(what: string, tool: string, ...toolArgs: readonly string[]): Promise<void> {
  const startMs = performance.now()
  console.log(`kube: ${what}`)
  const code = await runTool(join(root, 'test/kube', tool), toolArgs)
  const seconds = ((performance.now() - startMs) / 1000).toFixed(0)
  if (code !== 0) throw new Error(`kube: ${what}: failed after ${seconds} s`)
  console.log(`kube: ${what}: done in ${seconds} s`)
}

/**
 * Raises the priority of the suites' clients, which measure latencies and simulate separate
 * machines: at normal priority they would measure their wait for the CPU that test/kube gives to
 * the nodes. Nice levels apply to whole sessions (sched(7)), so they get their own session.
 */
const first = ['setsid', '--wait', 'sh', '-c', 'echo -20 >/proc/self/autogroup; exec "$@"', 'first']

/** No names: all suites but those that are left out. */
interface Choice {
  readonly names: readonly string[]
  readonly leftOut: readonly string[]
}

function runSuites(
  { names, leftOut }: Choice,
  env: Readonly<Record<string, string>>,
  before: readonly string[] = [],
) {
  if (leftOut.length > 0) console.log(`kube: LEFT OUT: ${leftOut.join(', ')}`)
  const excluded = leftOut.map((name) => `--exclude=${folder}/${name}.test.ts`)
  const others = args.filter((one) => one !== folder && !named.includes(one))
  const files = names.length === 0 ? [folder] : names.map((name) => `${folder}/${name}.test.ts`)
  const vitest = [join(root, 'node_modules/.bin', command), ...others, ...files, ...excluded]
  const [program = '', ...programArgs] = [...before, ...vitest]
  return runTool(program, programArgs, env)
}

async function runOnOwnNodes(choice: Choice): Promise<number> {
  const bin = process.env['KUBE_BIN'] ?? join(homedir(), '.cache/kube-bin')
  const state = process.env['KUBE_STATE'] ?? '/var/tmp/kube'
  try {
    await step(
      'starting three nodes (without micromamba, Kubernetes is built first, once, in 10 min)',
      'kube',
      'up',
      '3',
    )
    const archives = ['samsa', 'kcat']
    const pathOf = (name: string) => join(imagesDir, `${name}.tar`)
    const areKept =
      process.env['SAMSA_KUBE_IMAGES'] === 'kept' && archives.map(pathOf).every(existsSync)
    if (!areKept) await step('building the images', 'images', imagesDir)
    const runs = (name: string) => (choice.names.length === 0 ? isAll : choice.names.includes(name))
    if (runs('shop')) await step('building Flux (once, in 5 min)', 'flux')
    if (runs('released')) {
      for (const commit of releasedCommits) {
        archives.push(commit)
        // A release does not change, and its charts are written after its image.
        if (existsSync(join(imagesDir, commit))) continue
        await step(`building that of release ${commit}`, 'images', imagesDir, commit)
      }
    }
    await step('loading them into the nodes', 'kube', 'load', ...archives.map(pathOf))
    const env = {
      KUBECONFIG: join(state, 'kubeconfig'),
      PATH: `${bin}:${process.env['PATH'] ?? ''}`,
      SAMSA_KUBE_IMAGE: 'samsa:test',
      SAMSA_KUBE_KCAT_IMAGE: 'samsa-kcat:test',
      SAMSA_KUBE_RELEASED_CHARTS: imagesDir,
      SAMSA_KUBE_FLUX: join(bin, 'flux'),
    }
    return await runSuites(choice, env, first)
  } finally {
    await step('taking the nodes down', 'kube', 'down')
  }
}

/** Each IP family needs its own nodes. */
async function runOnOtherFamilies(): Promise<number> {
  process.env['SAMSA_KUBE_IMAGES'] = 'kept'
  let worst = 0
  for (const family of ['ipv6', 'dual']) {
    console.log(`kube: SAMSA_KUBE_IP=${family}`)
    process.env['SAMSA_KUBE_IP'] = family
    worst = Math.max(worst, await runOnOwnNodes({ names: ['ip-families'], leftOut: [] }))
  }
  return worst
}

const isAll = process.env['SAMSA_KUBE_SCENARIOS'] === 'all'
const leftOut = isAll || named.length > 0 ? [] : furtherSuites
if (process.env['KUBECONFIG'] === undefined) {
  const hasFamilies = isAll && named.length === 0 && process.env['SAMSA_KUBE_IP'] === undefined
  const code = await runOnOwnNodes({ names: named, leftOut })
  process.exitCode = Math.max(code, hasFamilies ? await runOnOtherFamilies() : 0)
} else {
  process.exitCode = await runSuites({ names: named, leftOut: [...leftOut, ...ownSuites] }, {})
}
