// How the page parses a response, including one written by a proxy.

import { answerIn } from '@samsa/console/app/answer'
import { expect, it } from 'vitest'

it('returns the JSON of a response, and throws the reason of an error response', async () => {
  expect(await answerIn(Response.json([1]))).toEqual([1])
  const refused = answerIn(Response.json({ error: 'log in first' }, { status: 401 }))
  await expect(refused).rejects.toMatchObject({ status: 401, message: 'log in first' })
})

it.each([
  [502, '<html>Bad Gateway</html>'],
  [200, '<html>Sign in</html>'],
  [403, '{"message":"forbidden"}'],
  [500, 'null'],
])('names status %i and the proxy if the body is %s', async (status, body) => {
  const answer = answerIn(new Response(body, { status }))
  await expect(answer).rejects.toThrow(new RegExp(`HTTP ${status}.*proxy`))
})
