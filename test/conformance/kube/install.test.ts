// Follows docs/start/kubernetes.md from nothing to a topic in the console, with the commands of the
// page, for each way to bring an image to the nodes.

import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { version } from '@samsa/kafka-client/version'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { exitOf, run, start } from '../../support/conformance/processes.ts'
import { waitFor } from '../../support/conformance/wait.ts'
import { codeBlocksOf } from '../../support/docs/code-blocks.ts'
import { dropNamespace, kubectl } from '../../support/kube/kube.ts'
import { type Registry, startRegistry } from '../../support/kube/registry.ts'
import { helmInstall, helmUninstall, releaseNamespace } from '../../support/kube/release.ts'

const root = new URL('../../..', import.meta.url).pathname
const kube = join(root, 'test/kube/kube')
const work = mkdtempSync(join(tmpdir(), 'samsa-walk-'))
const pushed = join(work, 'pushed')
const image = `samsa:${version()}`
/** The first node's address, reachable from pods on all nodes. */
const registryHost = process.env['SAMSA_KUBE_IP'] === 'ipv6' ? 'fd89::1' : '10.89.0.1'

let registry: Registry

const page = codeBlocksOf('docs/start/kubernetes.md').filter(({ language }) => language === 'sh')

/** The page's command block that starts with `beginning`. */
function commands(beginning: string): string {
  const found = page.find(({ text }) => text.startsWith(beginning))
  if (found === undefined) throw new Error(`the page has no block that begins with ${beginning}`)
  return found.text
}

async function walk(given: string): Promise<string> {
  const env = { PATH: `${work}/bin:${process.env['PATH'] ?? ''}`, SAMSA_PUSHED: pushed }
  // Keep the values file that the page has users write out of the checkout.
  const text = given.replaceAll('my-values.yaml', join(work, 'my-values.yaml'))
  const { stdout } = await run('bash', ['-euxo', 'pipefail', '-c', text], { env, cwd: root })
  return stdout.toString()
}

beforeAll(async () => {
  await helmUninstall()
  mkdirSync(join(work, 'bin'))
  const standIn = join(root, 'test/kube/stand-in')
  chmodSync(standIn, 0o755)
  for (const name of ['docker', 'kind', 'k3s', 'sudo'])
    symlinkSync(standIn, join(work, 'bin', name))
  const login = { username: 'me', password: 'secret' }
  registry = await startRegistry({ host: registryHost, port: 21_510, layout: pushed, ...login })
  await run(kube, ['registry', 'registry.example.org', registry.url])
})
afterAll(async () => {
  await registry.close()
  rmSync(work, { recursive: true })
  await helmInstall()
})

/** The topics that the console serves while the block's last command runs. */
async function topicsInConsole(): Promise<unknown> {
  const [printPassword = '', forward = ''] = commands('kubectl get secret alice').split('\n')
  const password = await walk(printPassword)
  const url = /http:[\d./:]+\d/.exec(
    readFileSync(join(root, 'docs/start/kubernetes.md'), 'utf8'),
  )?.[0]
  const [program = '', ...args] = forward.split(' ')
  const forwarding = start(program, args)
  try {
    const logIn = () =>
      fetch(`${url}/api/session`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ user: 'alice', password }),
      }).catch(() => undefined)
    const session = await waitFor(logIn, { what: 'the console to answer', timeoutMs: 30_000 })
    const cookie = session.headers.get('set-cookie')?.split(';')[0] ?? ''
    return await (await fetch(`${url}/api/topics`, { headers: { cookie } })).json()
  } finally {
    forwarding.kill()
    await exitOf(forwarding)
  }
}

async function runByDigest(): Promise<void> {
  const pods = ['get', 'pods', '-l', 'app.kubernetes.io/name=samsa', '-o']
  const [{ digest }] = JSON.parse(readFileSync(join(pushed, 'index.json'), 'utf8')).manifests
  const spec = { image: `registry.example.org/samsa@${digest}` }
  const [cluster = ''] = (await kubectl('get', 'kafkaclusters', '-o', 'name')).split('\n')
  await kubectl('patch', cluster, '--type=merge', '-p', JSON.stringify({ spec }))
  const images = async () =>
    new Set((await kubectl(...pods, 'jsonpath={..spec.containers[*].image}')).split(' '))
  await expect.poll(images, { timeout: 180_000, interval: 1_000 }).toEqual(new Set([spec.image]))
  await kubectl('wait', cluster, '--for=condition=Ready', '--timeout=120s')
}

describe('docs/start/kubernetes.md leads from nothing to the first record', () => {
  const ways = {
    kind: 'kind load',
    k3s: 'docker save',
    'a registry of your own': 'docker tag',
  }

  it.each(Object.entries(ways))('with %s', async (_way, beginning) => {
    await walk(commands('docker build'))
    await walk(commands(beginning))
    const isByRegistry = beginning === 'docker tag'
    const added = `--wait --values my-values.yaml\n`
    const install = commands('helm install')
    expect(install).toContain('--wait\n')
    await walk(isByRegistry ? install.replace('--wait\n', added) : install)
    const examples = join(root, 'examples/kubernetes')
    const files = readdirSync(examples).flatMap((name) => ['-f', join(examples, name)])
    await kubectl('apply', '--dry-run=server', ...files)
    await walk(commands('kubectl apply'))
    const printed = await walk(commands('echo hello'))
    expect(printed.trimEnd().split('\n').at(-1)).toBe('hello')
    await walk(commands('kubectl patch kafkatopic'))
    // The console's list is that of its last look at the cluster.
    await expect
      .poll(topicsInConsole, { timeout: 60_000, interval: 1_000 })
      .toContainEqual(expect.objectContaining({ name: 'orders', partitions: 6 }))
    const repository = isByRegistry ? 'registry.example.org/samsa' : 'samsa'
    const ours = ['-A', '-l', 'app.kubernetes.io/name in (samsa, samsa-console, samsa-operator)']
    const images = ['-o', 'jsonpath={..spec.containers[*].image}']
    const used = new Set((await kubectl('get', 'pods', ...ours, ...images)).split(' '))
    expect(used).toEqual(new Set([`${repository}:${version()}`]))
    expect(registry.pulled.size > 0).toBe(isByRegistry)
    if (isByRegistry) await runByDigest()
    await walk(commands('kubectl delete'))
    await dropNamespace(releaseNamespace)
    if (!isByRegistry) await run(kube, ['unload', `docker.io/library/${image}`])
  })
})
