// Which values of a connector's config are masked, and how they survive an edit.

import { mask, Secrets, unmasked } from '@samsa/console/connect/secrets'
import { expect, it } from 'vitest'

const secrets = new Secrets(new Set(['vendor.pin']))
const provided = ['$', '{file:/etc/db.properties:password}'].join('')

it.each([
  ['vendor.pin', 'canary'],
  ['database.password', 'canary'],
  ['aws.secret.access.key', 'canary'],
  ['splunk.hec.token', 'canary'],
  ['snowflake.private.key', 'canary'],
  ['producer.override.sasl.jaas.config', 'Module required username="a" password="canary";'],
  ['value.converter.basic.auth.user.info', 'a:canary'],
  ['connection.uri', 'mongodb://a:canary@db/shop'],
  ['connection.url', 'jdbc:postgresql://db/shop?user=a&password=canary'],
  ['connection.url', 'jdbc:oracle:thin:a/canary@db:1521/shop'],
  ['headers', 'Authorization: Bearer canary'],
])('masks %s=%s, also in a trace', (key, value) => {
  expect(secrets.masked({ [key]: value })).toEqual({ [key]: mask })
  expect(secrets.redactor({ [key]: value })(`no access with ${value}`)).toBe(
    `no access with ${mask}`,
  )
})

it.each([
  ['key.converter', 'org.apache.kafka.connect.storage.StringConverter'],
  ['connection.url', 'jdbc:postgresql://db:5432/shop?user=a'],
  ['aws.access.key.id', 'id'],
  ['oauth.token.endpoint.url', 'https://id.example.com/token'],
  ['database.password', provided],
  ['connection.url', `jdbc:postgresql://db/shop?password=${provided}`],
  ['database.password', ''],
  ['database.password', null],
])('shows %s=%s', (key, value) => {
  expect(secrets.masked({ [key]: value })).toEqual({ [key]: value })
})

it('masks in a trace the password of a URL by itself, and passwords that no config has', () => {
  const redact = secrets.redactor({ uri: 'mongodb://a:canary@db' })
  expect(redact('canary is wrong for x://b:other@db?password=third&a=b')).toBe(
    `${mask} is wrong for x://b:${mask}@db?password=${mask}&a=b`,
  )
})

it('keeps a masked secret, takes a new one, and shows neither in the changes', () => {
  const present = { 'a.password': 'one', 'b.password': 'two', topic: 'x' }
  const desired = unmasked({ 'a.password': mask, 'b.password': 'three', file: 'y' }, present)
  expect(desired).toEqual({ 'a.password': 'one', 'b.password': 'three', file: 'y' })
  expect(secrets.changes(present, desired)).toEqual([
    { key: 'b.password', from: mask, to: mask },
    { key: 'file', from: null, to: 'y' },
    { key: 'topic', from: 'x', to: null },
  ])
})

it.each([{ renamed: mask }, { password: `${mask}x` }])('refuses a misplaced mask: %o', (edited) => {
  expect(() => unmasked(edited, { password: 'one' })).toThrow('type its whole value')
})
