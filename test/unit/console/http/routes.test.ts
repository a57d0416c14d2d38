// Routing of paths to handlers.

import { findRoute, get } from '@samsa/console/http/routes'
import { routes } from '@samsa/console/routes'
import { describe, expect, it } from 'vitest'

describe('routes', () => {
  const all = [get('/api/topics', async () => 1), get('/api/topics/:topic/records', async () => 2)]

  it('are found by method and path, with decoded path parameters', () => {
    expect(findRoute(all, 'GET', '/api/topics')?.names).toEqual({})
    expect(findRoute(all, 'GET', '/api/topics/a%2Fb%20c/records')?.names).toEqual({
      topic: 'a/b c',
    })
    expect(findRoute(all, 'POST', '/api/topics')).toBeUndefined()
    expect(findRoute(all, 'GET', '/api/topics/')).toBeUndefined()
    expect(findRoute(all, 'GET', '/api/topics//records')).toBeUndefined()
  })

  it('are not found for a path that is not valid UTF-8', () => {
    expect(findRoute(all, 'GET', '/api/topics/%ff/records')).toBeUndefined()
  })

  it('are marked as changing if DELETE or POST (but for previews and reads), never if GET', () => {
    expect(routes.filter(({ method, changes }) => method === 'GET' && changes)).toEqual([])
    expect(routes.filter(({ method, changes }) => method === 'DELETE' && !changes)).toEqual([])
    const harmless = routes.filter(({ method, changes }) => method === 'POST' && !changes)
    expect(harmless.map(({ path }) => path)).toEqual([
      '/api/findings',
      '/api/new-topic/check',
      '/api/topics/:topic/reassignments/preview',
      '/api/topics/:topic/purge/preview',
      '/api/topics/:topic/lines',
      '/api/topics/:topic/outcomes',
      '/api/configs/:type/:name/check',
      '/api/groups/:group/moves',
      '/api/schemas/:subject/check',
    ])
  })
})
