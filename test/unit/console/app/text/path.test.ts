// Names in the path of a URL.

import { partsOf } from '@samsa/console/app/text/path'
import { expect, it } from 'vitest'

it('decodes the names in a path', () => {
  expect(partsOf('/groups/a%2Fb%20c/members/')).toEqual(['groups', 'a/b c', 'members'])
})

it.each(['%', '100%', '%ff'])("takes '%s' as it is written", (name) => {
  expect(partsOf(`/topics/${name}`)).toEqual(['topics', name])
})
