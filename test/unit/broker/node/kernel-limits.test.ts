// The limits that cgroups of both versions put on a process, also those of their parents.

import { constrainedBytes, usableCores } from '@samsa/broker/node/kernel-limits'
import { expect, it } from 'vitest'

type Files = Record<string, string>

const kernel = (groups: string, files: Files) => (path: string) => {
  const text = path === '/proc/self/cgroup' ? groups : files[path.replace('/sys/fs/cgroup/', '')]
  return text === undefined ? null : `${text}\n`
}
const v2 = '0::/slice/node'
const v1 = '5:memory:/docker/abc\n4:cpu,cpuacct:/docker/abc\n3:cpuset:/other\n0::/'
const none = '9223372036854771712'

it.each<[string, string, Files, number]>([
  ['its own', v2, { 'slice/node/memory.max': '600', 'slice/memory.max': '900' }, 600],
  ['a parent', v2, { 'slice/node/memory.max': 'max', 'slice/memory.max': '600' }, 600],
  ['a container', '0::/', { 'memory.max': '600' }, 600],
  ['a sibling', v2, { 'slice/other/memory.max': '600', 'slice/memory.max': 'max' }, Infinity],
  ['a parent in version 1', v1, { 'memory/docker/memory.limit_in_bytes': '600' }, 600],
  ['a container in version 1', v1, { 'memory/memory.limit_in_bytes': '600' }, 600],
  ['an unseen parent', v1, { 'memory/memory.stat': 'rss 1\nhierarchical_memory_limit 600' }, 600],
  ['none in version 1', v1, { 'memory/memory.limit_in_bytes': none }, Infinity],
])('finds the memory limit of %s', (_, groups, files, bytes) => {
  expect(constrainedBytes(kernel(groups, files), 0)).toBe(bytes)
})

const quota = (folder: string, microseconds: number) => ({
  [`${folder}/cpu.cfs_quota_us`]: String(microseconds),
  [`${folder}/cpu.cfs_period_us`]: '100000',
})

it.each<[string, string, Files, number]>([
  ['a parent', v2, { 'slice/node/cpu.max': 'max 100000', 'slice/cpu.max': '250000 100000' }, 2],
  ['half a core', v2, { 'slice/node/cpu.max': '50000 100000' }, 1],
  ['a container in version 1', v1, quota('cpu,cpuacct', 100_000), 1],
  ['a parent in version 1', v1, quota('cpu,cpuacct/docker', 300_000), 3],
  ['no quota in version 1', v1, quota('cpu,cpuacct', -1), 8],
  ['a quota above the machine', v2, { 'slice/cpu.max': '6400000 100000' }, 8],
])('counts the cores of %s', (_, groups, files, cores) => {
  expect(usableCores(kernel(groups, files), 8)).toBe(cores)
})

it('takes what Node reports where there are no cgroups', () => {
  expect([constrainedBytes(() => null, 600), usableCores(() => null, 8)]).toEqual([600, 8])
  expect(constrainedBytes(() => null, 2 ** 64)).toBe(Infinity)
})
