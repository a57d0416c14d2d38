// After each CreateAcls or DeleteAcls, the authorizer agrees with a linear search of the remaining
// entries: a deny entry applies until it is itself removed (CVE-2024-27309).

import { randomBytes } from 'node:crypto'
import { operations, patternTypes, permissionTypes } from '@samsa/broker/access/authorization/acl'
import { Authorizer } from '@samsa/broker/access/authorization/authorizer'
import { catalog } from '@samsa/broker/features/table'
import { createAcls, deleteAcls } from '@samsa/controller/acls'
import type { MetadataImage } from '@samsa/controller/image'
import { imageAfter } from '@samsa/controller/image/advance'
import { emptyImage } from '@samsa/controller/image/draft'
import type { AclBinding } from '@samsa/controller/requests'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'

const { LITERAL, PREFIXED } = patternTypes
const { ALLOW, DENY } = permissionTypes
const topic = 2
const names = ['a', 'ab', 'abc', 'b']
const users = ['User:alice', 'User:bob']
const asked = ['READ', 'WRITE'] as const
const newUuid = () => randomBytes(16).toString('base64url')

const binding: fc.Arbitrary<AclBinding> = fc.record({
  resourceType: fc.constant(topic),
  resourceName: fc.constantFrom('*', ...names),
  patternType: fc.constantFrom(LITERAL, PREFIXED),
  principal: fc.constantFrom('User:*', ...users),
  host: fc.constantFrom('*', '10.0.0.1'),
  operation: fc.constantFrom(operations.ALL, operations.READ, operations.WRITE),
  permissionType: fc.constantFrom(ALLOW, DENY),
})

type Change =
  | { readonly type: 'create'; readonly bindings: readonly AclBinding[] }
  /** Deletes one of the existing entries. */
  | { readonly type: 'delete'; readonly index: number }

const change: fc.Arbitrary<Change> = fc.oneof(
  fc.record({
    type: fc.constant('create' as const),
    bindings: fc.array(binding, { minLength: 1, maxLength: 3 }),
  }),
  fc.record({ type: fc.constant('delete' as const), index: fc.nat(20) }),
)

/** The reference decision. Assumes the single host that all generated bindings apply to. */
function allowed(
  entries: readonly AclBinding[],
  principal: string,
  operation: (typeof asked)[number],
  name: string,
): boolean {
  const about = entries.filter(
    (one) =>
      ['User:*', principal].includes(one.principal) &&
      [operations.ALL, operations[operation]].includes(one.operation as never) &&
      (one.patternType === PREFIXED
        ? name.startsWith(one.resourceName)
        : ['*', name].includes(one.resourceName)),
  )
  return about.length > 0 && about.every(({ permissionType }) => permissionType === ALLOW)
}

function exactly(one: AclBinding) {
  const { resourceType, resourceName, patternType, principal, host, operation, permissionType } =
    one
  return { resourceType, resourceName, patternType, principal, host, operation, permissionType }
}

describe('Authorizer', () => {
  it('agrees with a linear search after every ACL change', async () => {
    await fc.assert(
      fc.property(fc.array(change, { minLength: 1, maxLength: 12 }), (changes) => {
        let image: MetadataImage = emptyImage
        const authorizer = new Authorizer({
          internalTopics: catalog.internalTopics,
          entries: () => image.accessControlEntries,
          superUsers: new Set(),
          allowIfNoneFound: false,
        })
        for (const one of changes) {
          const left = [...image.accessControlEntries.values()]
          const gone = one.type === 'delete' ? left[one.index % left.length] : undefined
          if (one.type === 'create') {
            image = imageAfter(
              image,
              createAcls(image, { bindings: one.bindings }, newUuid).records,
            )
          } else if (gone !== undefined) {
            image = imageAfter(image, deleteAcls(image, { filters: [exactly(gone)] }).records)
            expect(image.accessControlEntries.size).toBe(left.length - 1)
          }
          const entries = [...image.accessControlEntries.values()]
          for (const principal of users) {
            for (const name of names) {
              for (const operation of asked) {
                const caller = { principal, host: '10.0.0.1' }
                const said = authorizer.allows(caller, operation, 'TOPIC', name)
                expect(said).toBe(allowed(entries, principal, operation, name))
              }
            }
          }
        }
      }),
    )
  })
})
