// `npm run gen -- manifests`: renders the chart for `kubectl apply -f`. manifests/samsa.yaml is the
// whole chart in the namespace samsa-system; manifests/definitions.yaml is the part that an
// administrator installs for single-namespace operators. Needs helm; both files are committed, and
// the chart suite checks that they match the chart.

import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'

const root = dirname(dirname(fileURLToPath(import.meta.url)))
const folder = join(root, 'manifests')

const namespace = 'samsa-system'
/** A helm built from its Go module has no usable default Kubernetes version. */
export const kubeVersion = ['--kube-version', 'v1.34.1'] as const
const head = `# Made by npm run gen -- manifests from charts/samsa: the operator and its resources.
#   kubectl apply --server-side -f manifests/samsa.yaml
apiVersion: v1
kind: Namespace
metadata:
  name: ${namespace}
  labels:
    pod-security.kubernetes.io/enforce: restricted
`

const definitionsHead = `\
# Made by npm run gen -- manifests from charts/samsa: resource definitions and user roles.
#   kubectl apply --server-side -f manifests/definitions.yaml
`

/** Runs helm: the one in SAMSA_HELM, the one built by test/kube, or the one on the PATH. */
export function helm(args: readonly string[]): { status: number; stdout: string; stderr: string } {
  const built = join(homedir(), '.cache/kube-bin/helm')
  const program = process.env['SAMSA_HELM'] ?? (existsSync(built) ? built : 'helm')
  const run = spawnSync(program, [...args], { encoding: 'utf8', cwd: root })
  if (run.error !== undefined) throw new Error(`helm cannot be run: ${run.error.message}`)
  return { status: run.status ?? 1, stdout: run.stdout, stderr: run.stderr }
}

export function manifests(): { readonly path: string; readonly text: string }[] {
  const definitions = ['--set', 'createAggregateRoles=true,clusterWide=false']
  for (const template of ['crds/*', 'people', 'rollback-guard']) {
    definitions.push('--show-only', `templates/${template}.yaml`)
  }
  return [
    { path: join(folder, 'samsa.yaml'), text: `${head}${rendered()}` },
    { path: join(folder, 'definitions.yaml'), text: `${definitionsHead}${rendered(definitions)}` },
  ]
}

function rendered(more: readonly string[] = []): string {
  const args = ['template', 'samsa', 'charts/samsa', '--namespace', namespace, ...kubeVersion]
  const { status, stdout, stderr } = helm([...args, ...more])
  if (status !== 0) throw new Error(`helm template failed: ${stderr}`)
  // There is no Helm release here, so remove Helm's label and its annotations.
  const text = stdout
    .replaceAll('app.kubernetes.io/managed-by: Helm', 'app.kubernetes.io/managed-by: kubectl')
    .replaceAll(/^ +annotations:\n +helm\.sh\/(?:resource-policy|hook): .*\n/gm, '')
    .replaceAll(/^ +helm\.sh\/chart: .*\n/gm, '')
  return `${text.trimEnd()}\n`
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  mkdirSync(folder, { recursive: true })
  for (const { path, text } of manifests()) {
    writeFileSync(path, text)
    console.log(`gen: ${path}`)
  }
}
