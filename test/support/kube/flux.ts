// Flux's kustomize-controller as a process beside the tests' Kubernetes (test/kube/flux builds it),
// with one Kustomization that prunes and waits. This file does the part of its source-controller:
// it serves each commit as an archive, and names that in the status of a GitRepository.

import type { ChildProcess } from 'node:child_process'
import { hash } from 'node:crypto'
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { expect } from 'vitest'
import { exitOf, run, start } from '../conformance/processes.ts'
import { kubectl, kubectlApply } from './kube.ts'

const programs = process.env['SAMSA_KUBE_FLUX'] ?? ''
const patiently = { timeout: 300_000, interval: 1_000 }

export class Flux {
  readonly #namespace: string
  readonly #dir: string
  /** By path. */
  readonly #archives = new Map<string, Buffer>()
  readonly #server = createServer(({ url = '' }, response) => response.end(this.#archives.get(url)))
  #controller: ChildProcess | undefined

  /** `dir` gets the files of commits. */
  constructor(namespace: string, dir: string) {
    this.#namespace = namespace
    this.#dir = join(dir, 'commit')
  }

  async start(): Promise<void> {
    mkdirSync(this.#dir)
    await once(this.#server.listen(0, '127.0.0.1'), 'listening')
    const definitions = ['-f', join(programs, 'crds')]
    await kubectl('apply', '--server-side', ...definitions)
    await kubectl('wait', '--for=condition=Established', ...definitions)
    const metadata = { name: 'folder' }
    const { code, text } = await kubectlApply(this.#namespace, [
      {
        apiVersion: 'source.toolkit.fluxcd.io/v1',
        kind: 'GitRepository',
        metadata,
        spec: { url: 'https://git.example.org/folder', interval: '1h' },
      },
      {
        apiVersion: 'kustomize.toolkit.fluxcd.io/v1',
        kind: 'Kustomization',
        metadata,
        spec: {
          sourceRef: { kind: 'GitRepository', ...metadata },
          targetNamespace: this.#namespace,
          prune: true,
          wait: true,
          interval: '1h',
          retryInterval: '2s',
          timeout: '30s',
        },
      },
    ])
    expect(code, text).toBe(0)
    const flags = ['--metrics-addr=0', '--health-addr=0', '--log-level=error']
    this.#controller = start(join(programs, 'kustomize-controller'), flags)
    this.#controller.stderr?.pipe(process.stderr)
  }

  /** Resolves when Flux has applied and pruned, and finds every resource healthy. */
  async commit(resources: readonly object[]): Promise<void> {
    const count = this.#archives.size + 1
    const text = resources.map((one) => `---\n${JSON.stringify(one)}\n`).join('')
    writeFileSync(join(this.#dir, 'all.yaml'), text)
    const { stdout: archive } = await run('tar', ['-cz', '-C', this.#dir, 'all.yaml'])
    const path = `/${count}.tar.gz`
    this.#archives.set(path, archive)
    const revision = `main@sha1:${hash('sha1', path)}`
    const artifact = {
      path,
      url: `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}${path}`,
      revision,
      digest: `sha256:${hash('sha256', archive)}`,
      lastUpdateTime: new Date().toISOString(),
    }
    const patch = ['--subresource=status', '--type=merge', '-p']
    await this.#here(
      'patch',
      'gitrepository/folder',
      ...patch,
      JSON.stringify({ status: { artifact } }),
    )
    const ready = 'jsonpath={.status.conditions[?(@.type=="Ready")].message}'
    await expect
      .poll(() => this.#here('get', 'kustomization/folder', '-o', ready), patiently)
      .toBe(`Applied revision: ${revision}`)
  }

  /** Prunes what the last commit has. */
  async close(): Promise<void> {
    if (this.#controller !== undefined) {
      await this.#here('delete', 'kustomization/folder')
      const exited = exitOf(this.#controller)
      this.#controller.kill()
      await exited
    }
    this.#server.close()
    await kubectl('delete', '--ignore-not-found', '-f', join(programs, 'crds'))
  }

  #here(...args: string[]): Promise<string> {
    return kubectl('-n', this.#namespace, ...args)
  }
}
