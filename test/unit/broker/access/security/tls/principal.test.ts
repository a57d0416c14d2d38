// From a certificate's subject to a user, as Java and Kafka's SslPrincipalMapper do it.

import { X509Certificate } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { distinguishedName } from '@samsa/broker/access/security/tls/distinguished-name'
import { PrincipalRules } from '@samsa/broker/config/principal-rules'
import { describe, expect, it } from 'vitest'
import { certificatePath } from '../../../../../support/tls/certificates.ts'

/** In DER; nothing here is longer than 127 bytes. */
function value(tag: number, ...content: readonly (Buffer | string)[]): Buffer {
  const bytes = Buffer.concat(content.map((part) => Buffer.from(part)))
  return Buffer.concat([Buffer.from([tag, bytes.length]), bytes])
}

const sequence = 0x30
const set = 0x31
const utf8 = 0x0c
const printable = 0x13
const types = {
  commonName: '550403',
  serialNumber: '550405',
  country: '550406',
  street: '550409',
  organization: '55040a',
  unit: '55040b',
  email: '2a864886f70d010901',
  component: '0992268993f22c640119',
  uuid: `6983${'ff'.repeat(17)}7f`,
}

function attribute(type: keyof typeof types, tag: number, text: Buffer | string): Buffer {
  return value(sequence, value(0x06, Buffer.from(types[type], 'hex')), value(tag, text))
}

/** A certificate up to and including its subject, in version 1 or later. */
function certificateOf(subject: readonly Buffer[][], version = [value(0xa0, value(2, '\x02'))]) {
  const empty = value(sequence)
  const name = value(sequence, ...subject.map((attributes) => value(set, ...attributes)))
  return value(sequence, value(sequence, ...version, value(2, '\x01'), empty, empty, empty, name))
}

// The expected values are the output of Java 25 for the same subjects.
describe('distinguishedName', () => {
  it('has the most specific part first', () => {
    const { raw } = new X509Certificate(readFileSync(certificatePath('alice')))
    expect(distinguishedName(raw)).toBe('CN=alice,OU=Bugs,O=Samsa\\, Inc,C=DE')
  })

  it.each<[string, Buffer[][]]>([
    ['', []],
    ['CN=', [[attribute('commonName', utf8, '')]]],
    [
      'OU=a+CN=alice,STREET=b',
      [
        [attribute('street', utf8, 'b')],
        [attribute('unit', utf8, 'a'), attribute('commonName', utf8, 'alice')],
      ],
    ],
    ['2.5.4.5=#13023432', [[attribute('serialNumber', printable, '42')]]],
    ['1.2.840.113549.1.9.1=#16056140622e63', [[attribute('email', 0x16, 'a@b.c')]]],
    ['2.25.340282366920938463463374607431768211455=#0c0161', [[attribute('uuid', utf8, 'a')]]],
    ['CN=#020105', [[attribute('commonName', 2, '\x05')]]],
    [
      String.raw`CN=\ \#a\, \=\+\<\>\;\"\\/\00b\ \ `,
      [[attribute('commonName', utf8, ' #a, =+<>;"\\/\0b  ')]],
    ],
    ['CN=\\ \\\r', [[attribute('commonName', utf8, ' \r')]]],
    ['DC=é漢😀', [[attribute('component', utf8, 'é漢😀')]]],
    ['O=é', [[attribute('organization', 0x14, Buffer.from('é', 'latin1'))]]],
    ['C=é漢', [[attribute('country', 0x1e, Buffer.from('é漢', 'utf16le').swap16())]]],
  ])('is %s', (name, subject) => {
    expect(distinguishedName(certificateOf(subject))).toBe(name)
    expect(distinguishedName(certificateOf(subject, []))).toBe(name)
  })
})

describe('PrincipalRules', () => {
  const name = 'CN=kafka1,OU=SME,O=mycp,L=Fulton,ST=MD,C=US'

  it.each([
    ['DEFAULT', name],
    ['', name],
    ['RULE:^CN=(.*?),OU=(.*?),O=(.*?),L=(.*?),ST=(.*?),C=(.*?)$/$1@$2/L', 'kafka1@sme'],
    ['RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/,RULE:^CN=(.*?),OU=SME.*$/$1/U', 'KAFKA1'],
    ['RULE:^cn=nobody$/x/ , DEFAULT', name],
    ['RULE:^.*[Cc][Nn]=([a-zA-Z0-9.]*).*$/$1$/L', 'kafka1$'],
    ['RULE:^CN=.*$/$0/L', name.toLowerCase()],
    [String.raw`RULE:^CN=(.*?),.*$/\$1-$1/`, '$1-kafka1'],
    [String.raw`RULE:^CN\=([\w\_\-\@]+)\,OU=SME.*$/$1/`, 'kafka1'],
    // The users below are those of Kafka 4.3.1's SslPrincipalMapper.
    ['RULE:^CN=(?<user>[^,]*),.*$/${user}/', 'kafka1'],
    ['RULE:^CN=([^,]*),.*$/$01-$12-$4/', 'kafka1-kafka12-$4'],
    ['RULE:.*/all/', 'allall'],
    ['RULE:CN=(.*?)/$1/', name.slice(3)],
    ['RULE:(?i)^cn=([A-Z0-9]+),ou=[^a-d]*?,.*$/$1/', 'kafka1'],
    [String.raw`RULE:\A\QCN=\E(\p{Lower}+)\p{Digit},.*\z/$1/`, 'kafka'],
    // These are those of Java 17's patterns.
    ['RULE:(?is)^cn=([^,]++).*+$/$1/', 'kafka1'],
    [String.raw`RULE:^CN=(\w++)1.*$/$1/,RULE:^CN=(\w{1,5}+)1.*$/$1!/`, 'kafka!'],
    [String.raw`RULE:(?i)^cn=(\p{Alnum}+)\p{Punct}\H*$/$1/`, 'kafka1'],
  ])('%s', (rules, user) => {
    expect(new PrincipalRules(rules).userOf(name)).toBe(user)
  })

  // What Java matches of these characters.
  it.each([
    [String.raw`[\w-.]`, '-.az5A_'],
    [String.raw`[^\w-.]`, '/'],
    [String.raw`[\d-z]`, '-z5'],
    [String.raw`[\w-\d]`, '-az5A_'],
    [String.raw`[\p{L}-z]`, '-azA'],
    [String.raw`[\p{Lower}-9]`, '-az'],
    [String.raw`[\t-z]`, '-./az5A_'],
    [String.raw`[\w&&[^_\d]]`, 'azA'],
    ['[a-c[-.]]', '-.a'],
    [String.raw`[^\d[a-z]]`, '-./A_'],
    [String.raw`(?i)[\S&&a-c]`, 'aA'],
    [String.raw`\p{Punct}`, '-./_'],
    [String.raw`[\p{IsAlphabetic}.]`, '.azA'],
  ])('reads the class %s as Java does', (pattern, matched) => {
    const rules = new PrincipalRules(`RULE:${pattern}/yes/,DEFAULT`)
    expect(
      Array.from('-./az5A_')
        .filter((one) => rules.userOf(one) === 'yes')
        .join(''),
    ).toBe(matched)
  })

  it.each([String.raw`\p{Alpha}`, String.raw`\s`, '(?i)k'])('takes %s for ASCII', (pattern) => {
    const rules = new PrincipalRules(`RULE:${pattern}/ascii/,DEFAULT`)
    for (const other of ['é', '\u00a0', '\u212a']) expect(rules.userOf(other)).toBe(other)
  })

  it.each([
    ['CN=(.*)/$user', 'names no group'],
    ['CN=(.*)/${user}', 'names no group'],
    ['CN=.*/$1', 'names no group'],
    ['CN=([a-z&&]+)/$1', '&& without a class on each side'],
    ['(CN)++.*/$1', 'the possessive ++'],
    ['(?:CN=([^,]*),?|[^,]*,?)*/$1', 'a capture may be left out'],
    [String.raw`(a)?\1/x`, String.raw`\1 is not supported`],
    ['CN=(.*)+/$1', 'a group that may match nothing'],
    ['(?x).*/x', 'begins with (?'],
  ])('refuses RULE:%s/, which would not mean what it does in Java', (rule, reason) => {
    expect(() => new PrincipalRules(`RULE:${rule}/`)).toThrow(reason)
  })

  it('refuses a name that no rule matches', () => {
    expect(() => new PrincipalRules('RULE:^CN=bob$/bob/').userOf(name)).toThrow('no rule of')
  })

  it.each(['nonsense', 'RULE:^CN=(.*$/x/', 'RULE:x', 'RULE:x/y/Q'])('refuses %s', (rules) => {
    expect(() => new PrincipalRules(rules)).toThrow('ssl.principal.mapping.rules')
  })
})
