// Installs the foreign clients that the conformance suites drive and that npm does not bring: kcat,
// HAProxy and Chromium (Debian's packages), confluent-kafka and grpcio (a Python environment in
// .cache/venv), franz-go (test/go), grpcurl and the S3 server MinIO (.cache/bin).
// Idempotent: leaves alone what is there. Nothing that ships needs any of it.

import { spawnSync } from 'node:child_process'
import { copyFileSync, existsSync, mkdirSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { aptGet, installFromCondaForge, installFromDebian, must, works } from './setup-commands.ts'
import { setUpPrometheus } from './setup-prometheus.ts'

const root = dirname(dirname(fileURLToPath(import.meta.url)))
const venvDir = join(root, '.cache/venv')
const python = join(venvDir, 'bin/python')
const pythonPackages = ['confluent-kafka==2.16.2', 'grpcio==1.86.1', 'grpcio-tools==1.86.1']
const binDir = join(root, '.cache/bin')
const grpcurl = 'github.com/fullstorydev/grpcurl/cmd/grpcurl@v1.9.3'
const minio = 'minio-server=2025.01.20.14.49.07'

function main(): void {
  setUpPackageIndex()
  setUpPackage('kcat', ['-V'])
  setUpPackage('haproxy', ['-v'])
  setUpPackage('chromium', ['--version'])
  // Without it, the cluster suite and chaos leave out the faults of networks and disks.
  setUpPackage('nftables', ['--version'], 'nft')
  setUpPython()
  setUpGo()
  setUpGrpcurl()
  setUpMinio()
  setUpPrometheus()
}

/** The suites use apt's package index as real input; it exists once the lists are downloaded. */
function setUpPackageIndex(): void {
  const stats = spawnSync('apt-cache', ['stats'], { encoding: 'utf8' })
  if (/Normal packages: [1-9]\d{4}/.test(stats.stdout ?? ''))
    return report('package index', 'there')
  must('flock', [...aptGet, 'update', '--quiet'])
  report('package index', 'updated')
}

function setUpPackage(name: string, shows: readonly string[], program = name): void {
  if (works(program, [...shows])) return report(name, 'there')
  installFromDebian(name)
  report(name, 'installed')
}

function setUpPython(): void {
  if (!existsSync(python)) must('python3', ['-m', 'venv', venvDir])
  for (const wanted of pythonPackages) {
    const [name, version] = wanted.split('==')
    const shown = spawnSync(python, ['-m', 'pip', 'show', name ?? ''], { encoding: 'utf8' })
    if (shown.stdout.includes(`Version: ${version}\n`)) report(name ?? '', 'there')
    else {
      must(python, ['-m', 'pip', 'install', '--quiet', wanted])
      report(name ?? '', 'installed')
    }
  }
}

function setUpGo(): void {
  must('go', ['mod', 'download'], join(root, 'test/go'))
  report('franz-go', 'downloaded')
}

function setUpGrpcurl(): void {
  if (works(join(binDir, 'grpcurl'), ['-version'])) return report('grpcurl', 'there')
  must('go', ['install', grpcurl], root, { GOBIN: binDir })
  report('grpcurl', 'installed')
}

function setUpMinio(): void {
  const program = join(binDir, 'minio')
  if (works(program, ['--version'])) return report('minio', 'there')
  if (!works('micromamba', ['--version'])) {
    return report('minio', `NOT installed: install micromamba, or put MinIO at ${program}`)
  }
  const env = join(root, '.cache/minio')
  rmSync(env, { recursive: true, force: true })
  installFromCondaForge(env, minio)
  mkdirSync(binDir, { recursive: true })
  rmSync(program, { force: true })
  // The program needs nothing else of its environment.
  copyFileSync(join(env, 'bin/minio'), program)
  rmSync(env, { recursive: true })
  report('minio', 'installed')
}

function report(what: string, state: string): void {
  console.log(`setup clients: ${what}: ${state}`)
}

main()
