// The pid file: its owner, and the lock beside it that shows whether a node is running.

import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { lockDirectory } from '@samsa/broker/disk/directory-lock'
import { refuseRunning, removePidFile, writePidFile } from '@samsa/cli/serve/pid-file'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'

let dir = ''
let file = ''
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'samsa-pid-'))
  file = join(dir, 'pid')
})
afterEach(() => rmSync(dir, { recursive: true }))

describe('pid file', () => {
  it('holds the id of this process, which can remove it', () => {
    writePidFile(file)
    expect(readFileSync(file, 'utf8')).toBe(`${process.pid}\n`)
    removePidFile(file)
    expect(existsSync(file)).toBe(false)
  })

  it('is not removed if it holds the id of another process', () => {
    writeFileSync(file, '1234567\n')
    removePidFile(file)
    expect(existsSync(file)).toBe(true)
  })

  it.each(['', 'x', '1', '999999999', `${process.ppid}`])(
    'holding %j keeps no node from starting',
    async (content) => {
      writeFileSync(file, content)
      await expect(refuseRunning(dir)).resolves.toBeUndefined()
      mkdirSync(join(dir, 'logs'))
      await expect(refuseRunning(dir)).resolves.toBeUndefined()
    },
  )

  it('names the process that holds the log directory', async () => {
    mkdirSync(join(dir, 'logs'))
    writeFileSync(file, '4711\n')
    const unlock = await lockDirectory(join(dir, 'logs'))
    await expect(refuseRunning(dir)).rejects.toThrow(/is running already, as process 4711/)
    await unlock()
  })
})
