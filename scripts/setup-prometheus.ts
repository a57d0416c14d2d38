// Installs Prometheus and promtool into .cache/prometheus, for the tests of the alerts and the
// dashboard. Debian's package is only unpacked, because installing it would start a service.
// conda-forge's build has no promtool.

import { existsSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { prometheusDir } from '../test/support/conformance/target.ts'
import { must, works } from './setup-commands.ts'

export function setUpPrometheus(): void {
  const isThere = existsSync(prometheusDir)
  if (!isThere) install()
  console.log(`setup clients: prometheus: ${isThere ? 'there' : 'installed'}`)
}

function install(): void {
  const work = `${prometheusDir}.partial`
  rmSync(work, { recursive: true, force: true })
  mkdirSync(work, { recursive: true })
  must('apt-get', ['download', '--quiet', 'prometheus'], work)
  // Later releases of Debian have promtool in a package of its own.
  if (works('apt-cache', ['show', 'promtool'])) {
    must('apt-get', ['download', '--quiet', 'promtool'], work)
  }
  for (const archive of readdirSync(work)) must('dpkg-deb', ['--extract', archive, '.'], work)
  renameSync(join(work, 'usr/bin'), prometheusDir)
  rmSync(work, { recursive: true })
}
