// How the page parses a response, including one written by a proxy.

import { responseIn } from '@samsa/console/app/response'
import { expect, it } from 'vitest'

it('returns the JSON of a response, and throws the reason of an error response', async () => {
  expect(await responseIn(Response.json([1]))).toEqual([1])
  const refused = responseIn(Response.json({ error: 'log in first' }, { status: 401 }))
  await expect(refused).rejects.toMatchObject({ status: 401, message: 'log in first' })
})

it.each([
  [502, '<html>Bad Gateway</html>'],
  [200, '<html>Sign in</html>'],
  [403, '{"message":"forbidden"}'],
  [500, 'null'],
])('names status %i and the proxy if the body is %s', async (status, body) => {
  const response = responseIn(new Response(body, { status }))
  await expect(response).rejects.toThrow(new RegExp(`HTTP ${status}.*proxy`))
})
