// CreateAcls and DeleteAcls: validation, duplicates and filter matching.

import { randomBytes } from 'node:crypto'
import { createAcls, deleteAcls, matchesFilter } from '@samsa/controller/acls'
import type { DecideContext } from '@samsa/controller/decision'
import { metadataLevel, metadataLevelFeature } from '@samsa/controller/features'
import type { MetadataImage } from '@samsa/controller/image'
import { imageAfter } from '@samsa/controller/image/advance'
import { emptyImage } from '@samsa/controller/image/draft'
import { followRights } from '@samsa/controller/mirrors/follow'
import type { AclBinding, AclFilter } from '@samsa/controller/requests'
import { describe, expect, it } from 'vitest'

const binding: AclBinding = {
  resourceType: 2,
  resourceName: 'orders',
  patternType: 3,
  principal: 'User:alice',
  host: '*',
  operation: 3,
  permissionType: 3,
}
const any: AclFilter = {
  resourceType: 1,
  resourceName: null,
  patternType: 1,
  principal: null,
  host: null,
  operation: 1,
  permissionType: 1,
}
const newUuid = () => randomBytes(16).toString('base64url')

function imageWith(...bindings: AclBinding[]) {
  return imageAfter(emptyImage, createAcls(emptyImage, { bindings }, newUuid).records)
}

describe('createAcls', () => {
  it('stores a duplicate ACL only once', () => {
    const first = createAcls(emptyImage, { bindings: [binding, binding] }, newUuid)
    expect(first.records).toHaveLength(1)
    expect(first.response.map(({ error }) => error)).toEqual(['NONE', 'NONE'])
    expect(createAcls(imageWith(binding), { bindings: [binding] }, newUuid).records).toEqual([])
  })

  it.each<[Partial<AclBinding>, string]>([
    [{ resourceType: 1 }, 'Invalid resourceType'],
    [{ patternType: 2 }, 'Invalid patternType'],
    [{ operation: 1 }, 'Invalid operation'],
    [{ operation: 9 }, 'Invalid operation'],
    [{ permissionType: 1 }, 'Invalid permissionType'],
    [{ resourceName: '' }, 'should not be empty'],
    [{ resourceType: 4, operation: 8 }, 'kafka-cluster'],
    [{ principal: 'alice' }, 'Could not parse principal'],
    [{ resourceName: '/mqtt/a#' }, 'not an MQTT filter'],
    [{ host: 'localhost' }, 'is not an IP address or a subnet'],
    [{ host: '10.0.0.0/99' }, 'is not an IP address or a subnet'],
    [{ host: '' }, 'host must not be empty'],
  ])('refuses %j and creates the other ACLs', (wrong, message) => {
    const bindings = [{ ...binding, ...wrong }, binding]
    const { records, response } = createAcls(emptyImage, { bindings }, newUuid)
    expect(records).toHaveLength(1)
    expect(response[0]).toMatchObject({
      error: 'INVALID_REQUEST',
      message: expect.stringContaining(message),
    })
    expect(response[1]?.error).toBe('NONE')
  })
})

describe('an ACL with a subnet', () => {
  const denial = { ...binding, host: '10.0.0.0/8', permissionType: 2 }
  const atLevel = (image: MetadataImage, level: number): MetadataImage => ({
    ...image,
    features: new Map([[metadataLevelFeature, level]]),
  })
  const [before, finalized] = [metadataLevel - 1, metadataLevel]

  it('is refused until the upgrade is finalized, unless it is stored already', () => {
    const create = (image: MetadataImage) => createAcls(image, { bindings: [denial] }, newUuid)
    expect(create(atLevel(emptyImage, before))).toMatchObject({
      records: [],
      response: [{ error: 'UNSUPPORTED_VERSION', message: expect.stringContaining('finalize') }],
    })
    const { records } = create(atLevel(emptyImage, finalized))
    expect(records).toMatchObject([denial])
    const again = create(atLevel(imageAfter(emptyImage, records), before))
    expect(again).toMatchObject({ records: [], response: [{ error: 'NONE' }] })
  })

  it('keeps a mirror from widening access until it can be copied', () => {
    const id = newUuid()
    const { records: stored } = createAcls(
      emptyImage,
      { bindings: [{ ...denial, host: '*' }] },
      () => id,
    )
    const names = { name: 'm', source: 'there:1', sourceClusterId: '', pattern: '.*', id: '' }
    const owned = { aclIds: [id], quotaKeys: [], configKeys: [], userMarks: [] }
    const state = {
      access: Buffer.alloc(0),
      bytesPerSecond: 0,
      followsRights: true,
      isFinished: false,
    }
    const image = imageAfter(emptyImage, [
      ...stored,
      { type: 'mirror', ...names, ...owned, ...state },
    ])
    const acls = [binding, denial, { ...binding, host: 'example.org' }]
    const request = { mirror: 'm', acls, quotas: [], userMarks: [] }
    const follow = (level: number) =>
      followRights(atLevel(image, level), request, { newUuid } as DecideContext)
    expect(follow(before)).toEqual({ records: [], response: [expect.stringContaining('finalize')] })
    const { accessControlEntries } = imageAfter(image, follow(finalized).records)
    const hosts = Array.from(accessControlEntries.values(), ({ host }) => host)
    expect(hosts.sort()).toEqual(['*', '10.0.0.0/8', 'example.org'])
  })
})

describe('deleteAcls', () => {
  it('deletes each ACL that any filter matches, once', () => {
    const other = { ...binding, principal: 'User:bob' }
    const image = imageWith(binding, other)
    const filters = [any, { ...any, principal: 'User:bob' }]
    const { records, response } = deleteAcls(image, { filters })
    expect(records).toHaveLength(2)
    expect(response.map(({ deleted }) => deleted.length)).toEqual([2, 1])
    expect(imageAfter(image, records).accessControlEntries.size).toBe(0)
  })

  it('accepts 3,000 exact filters, and limits the comparisons for broad ones', () => {
    const names = Array.from({ length: 3_000 }, (_, index) => `topic-${index}`)
    const image = imageWith(...names.map((resourceName) => ({ ...binding, resourceName })))
    const exact = names.map((resourceName) => ({ ...any, patternType: 3, resourceName }))
    expect(deleteAcls(image, { filters: exact }).records).toHaveLength(names.length)
    const vague = names.map((name) => ({ ...any, principal: `User:${name}` }))
    const errors = deleteAcls(image, { filters: vague }).response.map(({ error }) => error)
    expect([errors[0], errors.at(-1)]).toEqual(['NONE', 'INVALID_REQUEST'])
  })

  it('refuses a filter with an unknown pattern type', () => {
    const { records, response } = deleteAcls(imageWith(binding), {
      filters: [{ ...any, patternType: 9 }],
    })
    expect(records).toEqual([])
    expect(response).toMatchObject([{ error: 'INVALID_REQUEST', deleted: [] }])
  })
})

describe('matchesFilter', () => {
  const prefixed = { ...binding, resourceName: 'ord', patternType: 4 }
  const every = { ...binding, resourceName: '*' }

  it.each<[Partial<AclFilter>, readonly [boolean, boolean, boolean]]>([
    [{}, [true, true, true]],
    [{ resourceName: 'orders' }, [true, false, false]],
    [{ resourceName: 'orders', patternType: 2 }, [true, true, true]],
    [{ resourceName: 'other', patternType: 2 }, [false, false, true]],
    [{ patternType: 3 }, [true, false, true]],
    [{ patternType: 4 }, [false, true, false]],
    [{ resourceType: 3 }, [false, false, false]],
    [{ host: 'h' }, [false, false, false]],
    [{ operation: 4 }, [false, false, false]],
    [{ permissionType: 2 }, [false, false, false]],
  ])('matches by %j', (part, expected) => {
    const found = [binding, prefixed, every].map((one) => matchesFilter(one, { ...any, ...part }))
    expect(found).toEqual(expected)
  })
})
