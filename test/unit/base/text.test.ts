// Files as editors save them give the text of a clean file, or an error with the cause.

import { readFileSync } from 'node:fs'
import { fileText, pemText, propertiesText } from '@samsa/base/text'
import { describe, expect, it } from 'vitest'
import { certificatePath } from '../../support/tls/certificates.ts'

const clean = 'a=Café\nb=€\n'

describe('the text of a file', () => {
  it.each([
    ['a byte order mark', Buffer.from(`\uFEFF${clean}`)],
    ['marks of two joined files', Buffer.from('\uFEFFa=Café\n\uFEFFb=€\n')],
    ['CR LF', Buffer.from(clean.replaceAll('\n', '\r\n'))],
    ['UTF-16 LE', Buffer.from(`\uFEFF${clean}`, 'utf16le')],
    ['UTF-16 BE', Buffer.from(`\uFEFF${clean}`, 'utf16le').swap16()],
  ])('is the same with %s', (_, content) => {
    expect([fileText(content), propertiesText(content)]).toEqual([clean, clean])
  })

  it.each([
    [Buffer.from('a\nCafé', 'latin1'), 'line 2 is not UTF-8'],
    [Buffer.from('a=b', 'utf16le'), 'line 1 is not UTF-8'],
    [Buffer.from([0xff, 0xfe, 0x61]), 'begins as UTF-16, but is not'],
    [Buffer.from([0xff, 0xfe, 0, 0, 0x61, 0, 0, 0]), 'begins as UTF-16, but is not'],
  ])('is refused rather than changed: %#', (content, cause) => {
    expect(() => fileText(content)).toThrow(cause)
  })

  it('of properties may be ISO 8859-1, and anything in comments', () => {
    expect(propertiesText(Buffer.from('# \x96\na=Café', 'latin1'))).toContain('\na=Café')
    expect(() => propertiesText(Buffer.from('a=\x80', 'latin1'))).toThrow('line 1 is neither')
  })

  it('in PEM form may be indented, or on one line', () => {
    const pem = readFileSync(certificatePath('ca'), 'utf8').trimEnd()
    for (const saved of [pem.replace(/^/gm, '  '), pem.replaceAll('\n', ' ')]) {
      expect(pemText(Buffer.from(saved))).toBe(`${pem}\n`)
    }
  })
})
