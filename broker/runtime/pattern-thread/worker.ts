// The thread that matches patterns, one request after the other.

import { parentPort } from 'node:worker_threads'
import { lowerThreadPriority } from '../thread-priority.ts'
import { type MatchRequest, PatternMatcher } from './matcher.ts'

const matcher = new PatternMatcher()

lowerThreadPriority()
parentPort?.on('message', (request: MatchRequest) => {
  parentPort?.postMessage(matcher.match(request))
})
