// A Prometheus server on loopback with Samsa's rules, and its HTTP API.

import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { freePort } from '../conformance/ports.ts'
import { ServerProcess } from '../conformance/server-process.ts'
import { prometheusDir } from '../conformance/target.ts'
import { type Labels, type PrometheusConfig, rulesFile } from './files.ts'

interface Sample {
  readonly metric: Labels
  readonly value: readonly [seconds: number, value: string]
}

interface Alert {
  readonly labels: Labels
  readonly annotations: Labels
}

export class Prometheus {
  readonly #dir = mkdtempSync(join(tmpdir(), 'samsa-prometheus-'))
  readonly #address: string
  readonly #process: ServerProcess

  static async start(config: PrometheusConfig): Promise<Prometheus> {
    const prometheus = new Prometheus(config, await freePort())
    const isReady = () =>
      fetch(`http://${prometheus.#address}/-/ready`).then(
        ({ ok }) => ok,
        () => false,
      )
    await prometheus.#process.ready(isReady, { what: 'Prometheus', timeoutMs: 120_000 })
    return prometheus
  }

  private constructor(config: PrometheusConfig, port: number) {
    this.#address = `127.0.0.1:${port}`
    copyFileSync(rulesFile, join(this.#dir, basename(rulesFile)))
    const args = [
      `--config.file=${this.#write(config)}`,
      `--storage.tsdb.path=${join(this.#dir, 'data')}`,
      `--web.listen-address=${this.#address}`,
      '--web.enable-lifecycle',
    ]
    const log = join(this.#dir, 'prometheus.log')
    this.#process = new ServerProcess(join(prometheusDir, 'prometheus'), args, log)
  }

  /** Shortens the intervals, so that tests need not wait for minutes. */
  #write(config: PrometheusConfig): string {
    const path = join(this.#dir, 'prometheus.yml')
    const scrape_configs = config.scrape_configs.map((one) => ({ ...one, scrape_interval: '4s' }))
    const global = { evaluation_interval: '2s' }
    writeFileSync(path, JSON.stringify({ ...config, global, scrape_configs }))
    return path
  }

  async reload(config: PrometheusConfig): Promise<void> {
    this.#write(config)
    const response = await fetch(`http://${this.#address}/-/reload`, { method: 'POST' })
    if (!response.ok) throw new Error(await response.text())
  }

  async #get<T>(path: string): Promise<T> {
    const response = await fetch(`http://${this.#address}/api/v1/${path}`)
    if (!response.ok) throw new Error(`${decodeURIComponent(path)}: ${await response.text()}`)
    return ((await response.json()) as { data: T }).data
  }

  async query(expression: string): Promise<Sample[]> {
    const path = `query?query=${encodeURIComponent(expression)}`
    return (await this.#get<{ result: Sample[] }>(path)).result
  }

  /** The pending and the firing alerts. */
  async alerts(): Promise<Alert[]> {
    return (await this.#get<{ alerts: Alert[] }>('alerts')).alerts
  }

  /** The rules that failed or have not been evaluated yet. */
  async unhealthyRules(): Promise<object[]> {
    const { groups } = await this.#get<{ groups: { rules: { health: string }[] }[] }>('rules')
    return groups.flatMap(({ rules }) => rules).filter(({ health }) => health !== 'ok')
  }

  async close(): Promise<void> {
    await this.#process.kill9()
    rmSync(this.#dir, { recursive: true, force: true })
  }
}
