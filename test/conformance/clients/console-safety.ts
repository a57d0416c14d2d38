// The console refuses cross-origin requests, inline scripts, framing, changes in read-only mode,
// and listening on a non-local address without a log-in.

import { expect, it } from 'vitest'
import { routes } from '../../../console/routes.ts'
import { runSamsa } from '../../support/cli/run-cli.ts'
import { hasQueues } from '../../support/console/contents.ts'
import { eventually, type Stage } from '../../support/console/stage.ts'

const json = { 'content-type': 'application/json' }

async function tokenOf(url: string): Promise<{ 'x-samsa-token': string }> {
  const { token } = (await (await fetch(new URL('/api/session', url))).json()) as { token: string }
  return { 'x-samsa-token': token }
}

export function safetyTests(stage: Stage): void {
  it('refuses changes without the session token, and cross-site requests', async () => {
    const url = new URL('/api/groups/billing/moves', stage.url)
    const post = async (headers: Record<string, string>) => {
      const body = '{"to":"earliest"}'
      return (await fetch(url, { method: 'POST', headers: { ...json, ...headers }, body })).status
    }
    const token = await tokenOf(stage.url)
    expect(await post(token)).toBe(200)
    expect(await post({})).toBe(403)
    expect(await post({ ...token, origin: 'https://other.example' })).toBe(403)
    expect(await post({ ...token, 'sec-fetch-site': 'cross-site' })).toBe(403)
    expect(await post({ ...token, 'content-type': 'text/plain' })).toBe(415)
  })

  it.each([
    '/',
    '/app/style.css',
    '/api/overview',
    '/api/nothing',
    '/api/topics/hostile/download?partition=0&offset=0&part=value',
  ])('forbids foreign content, framing and sniffing in the answer to %s', async (path) => {
    const response = await fetch(new URL(path, stage.url))
    await response.arrayBuffer()
    const headers = Object.fromEntries(response.headers)
    expect(headers).toMatchObject({
      'x-frame-options': 'DENY',
      'x-content-type-options': 'nosniff',
    })
    expect(headers['content-security-policy']?.split('; ')).toEqual(
      expect.arrayContaining(["default-src 'none'", "script-src 'self'", "frame-ancestors 'none'"]),
    )
  })

  it('makes the browser reject a string assigned to innerHTML', async () => {
    const page = await stage.open('/nowhere')
    const assigned = page.evaluate('document.body.innerHTML = "<b id=injected>"')
    await expect(assigned).rejects.toThrow('TrustedHTML')
    await eventually(() => stage.browser.faults.splice(0).join()).toContain('TrustedHTML')
  })

  it('with --read-only shows no change button and refuses every changing request', async () => {
    const { browser } = stage
    const url = await stage.serve('-b', stage.cluster.bootstrap, '--read-only')
    const changes =
      /^(Create|Add |Delete|Produce |Change|Edit|Reset|Abort|Set |Cancel |Purge|Redrive)/
    for (const [path, text] of Object.entries({
      '/topics': 'topic-0',
      '/topics/orders?record=0-0': 'shop',
      '/topics/orders/settings': 'retention.ms',
      '/groups/billing': 'Committed',
      '/transactions': '1 hanging transaction',
      '/access': 'allow Read',
      '/access/users': 'SCRAM-SHA-512',
      '/access/quotas': '1 MB/s',
      '/nodes/1/settings': 'log.retention.ms',
      ...(hasQueues && { '/topics/mails.later/held': 'not delivered yet' }),
    })) {
      const page = await browser.open(new URL(path, url))
      await browser.shows(text)
      await browser.shows('Read-only')
      await browser.settled()
      expect(await page.getByRole('button', { name: changes }).allTextContents()).toEqual([])
    }
    const headers = { ...json, ...(await tokenOf(url)) }
    const changing = routes.filter((route) => route.changes)
    expect(changing).not.toEqual([])
    for (const { method, path } of changing) {
      const target = new URL(path.replaceAll(/:\w+/g, 'orders'), url)
      const response = await fetch(target, { method, headers, body: '{}' })
      const reply = [path, response.status, await response.text()]
      expect(reply).toEqual([path, 403, expect.stringContaining('read-only')])
    }
  })

  it.each(['0.0.0.0', '[::]'])('does not listen on %s without --log-in', async (host) => {
    // The port is in use and the signal already aborted, so nothing listens even if this fails.
    const listen = `${host}:${new URL(stage.url).port}`
    const args = ['console', '-b', stage.cluster.bootstrap, '--listen', listen]
    const { code, stdout, stderr } = await runSamsa(args, { signal: AbortSignal.abort() })
    expect({ code, stdout }).toEqual({ code: 2, stdout: '' })
    expect(stderr).toContain('add --log-in')
  })
}
