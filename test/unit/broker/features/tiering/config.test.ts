// The rules for the configs of the bucket, and of tiered topics.

import { resolveTopicConfig, validateTopicOverrides } from '@samsa/broker/config/topic-configs'
import { bucketConfig, parseBucket } from '@samsa/broker/features/tiering/config'
import { describe, expect, it } from 'vitest'
import { brokerWith } from '../../../../support/broker-config.ts'

type Settings = Record<string, string>
const s3 = { 'samsa.bucket': 's3://name' }

describe('the bucket', () => {
  it.each([
    ['s3://name', { kind: 's3', name: 'name', prefix: '' }],
    ['S3://my.name//a/b', { kind: 's3', name: 'my.name', prefix: 'a/b/' }],
    ['./bucket', { kind: 'folder', path: './bucket' }],
  ])('may be %s', (text, location) => {
    expect(parseBucket(text)).toEqual(location)
  })

  it.each(['s3://', 's3:/name', 'gs://name', 's3://name/a?b'])('may not be %s', (text) => {
    expect(() => parseBucket(text)).toThrow('s3://NAME/PREFIX')
  })

  it.each<[Settings, string]>([
    [{}, '^$'],
    [{ ...s3, 'samsa.bucket.endpoint': 'http://127.0.0.1:9000' }, '^$'],
    [{ 'remote.log.storage.system.enable': 'true' }, 'needs a store'],
    [{ 'samsa.restore.from': 'latest' }, 'needs a store'],
    [{ 'samsa.restore.new.if.empty': 'true' }, 'needs a store'],
    [{ ...s3, 'samsa.bucket.access.key.id': 'id' }, 'or neither'],
    [{ ...s3, 'samsa.bucket.endpoint': 'localhost:9000' }, 'must be a URL'],
    [{ 'samsa.bucket': 'name', 'samsa.bucket.endpoint': 'http://127.0.0.1' }, 'begin with s3'],
    [{ ...s3, 'samsa.log.encryption.enable': 'true' }, 'would be readable'],
  ])('answers %o with /%s/', (settings, expected) => {
    const messages: string[] = []
    const config = brokerWith(settings)
    bucketConfig.check?.(
      config.of(bucketConfig),
      config.values,
      (holds, message) => holds || messages.push(message),
    )
    expect(messages.join()).toMatch(new RegExp(expected))
  })

  it('turns on tiering and short copies for new replicas, unless they are turned off', () => {
    const off = {
      'remote.log.storage.system.enable': 'false',
      'follower.fetch.last.tiered.offset.enable': 'false',
    }
    expect(brokerWith(s3).of(bucketConfig).tiering).toMatchObject({
      isOn: true,
      followersSkip: true,
    })
    expect(brokerWith({ ...s3, ...off }).of(bucketConfig).tiering).toMatchObject({
      isOn: false,
      followersSkip: false,
    })
  })
})

describe('a tiered topic', () => {
  const broker = brokerWith(s3)
  const topic = (settings: Settings) =>
    new Map(Object.entries({ 'remote.storage.enable': 'true', ...settings }))

  it('needs a bucket', () => {
    expect(() => validateTopicOverrides(brokerWith(), topic({}))).toThrow('is disabled')
  })

  it.each<[Settings, string]>([
    [{ 'cleanup.policy': 'compact,delete' }, 'only supports'],
    [{ 'retention.ms': '5', 'local.retention.ms': '6' }, 'more than retention.ms'],
    [{ 'retention.bytes': '5', 'local.retention.bytes': '-1' }, 'more than retention.bytes'],
    [{ 'remote.log.copy.disable': 'true', 'local.retention.ms': '5' }, 'identical'],
  ])('refuses %o', (settings, message) => {
    expect(() => validateTopicOverrides(broker, topic(settings))).toThrow(message)
  })

  it.each<[Settings, object]>([
    [{ 'retention.ms': '5' }, { copies: true, localRetentionMs: 5, localRetentionBytes: -1 }],
    [{ 'local.retention.bytes': '5' }, { localRetentionBytes: 5 }],
    [{ 'remote.log.copy.disable': 'true' }, { copies: false }],
  ])('accepts %o', (settings, tiering) => {
    validateTopicOverrides(broker, topic(settings))
    expect(resolveTopicConfig(broker, topic(settings)).tiering).toMatchObject(tiering)
  })
})
