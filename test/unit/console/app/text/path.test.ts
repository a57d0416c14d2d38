// Names in the path of a URL.

import { partsOf, pathOf } from '@samsa/console/app/text/path'
import { findRoute } from '@samsa/console/http/routes'
import { routes } from '@samsa/console/routes'
import { expect, it } from 'vitest'

it('decodes the names in a path', () => {
  expect(partsOf('/groups/a%2Fb%20c/members/')).toEqual(['groups', 'a/b c', 'members'])
})

it.each(['%', '100%', '%ff'])("keeps the undecodable name '%s' as it is", (name) => {
  expect(partsOf(`/topics/${name}`)).toEqual(['topics', name])
})

it.each(['.', '..', '...', '.a', '%2E'])("a group named '%s' has a page and a route", (group) => {
  const { pathname } = new URL(pathOf(['groups', group]), 'http://console')
  expect(partsOf(pathname)).toEqual(['groups', group])
  expect(findRoute(routes, 'DELETE', `/api${pathname}`)?.names).toEqual({ group })
})
