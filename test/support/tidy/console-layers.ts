// Import rules for the parts of the console: rows of the table in import-rules.ts.

import type { Layer } from './layer.ts'

export const console: readonly Layer[] = [
  // An ordinary client of the cluster: imports nothing of the broker and cannot bypass it.
  {
    path: 'console',
    values: ['kafka-client'],
    types: ['doctor'],
    packages: ['node:http', 'node:net'],
  },
  // The HTTP side: the caller's identity, requests and responses.
  {
    path: 'console/http',
    values: [
      'kafka-client/client-error.ts',
      'kafka-client/errors.ts',
      'kafka-client/queues/queues.ts',
      'kafka-client/schema-registry/registry.ts',
      'base/http-client.ts',
    ],
    types: ['console', 'kafka-client/cluster.ts', 'kafka-client/schema-registry'],
    packages: ['node:http', 'node:net', 'node:util', 'node:zlib'],
  },
  {
    path: 'console/people',
    values: ['console/http', 'console/limits.ts', 'kafka-client', 'base/timers.ts'],
    types: ['console/listen.ts'],
    packages: ['node:crypto', 'node:http'],
  },
  {
    path: 'console/sign-on',
    values: ['console/http', 'console/people/cookie.ts'],
    types: ['console/people', 'console/session.ts'],
    packages: ['node:crypto', 'openid-client'],
  },
  {
    path: 'console/connect',
    values: ['console/http', 'kafka-client/access/acls.ts', 'kafka-client/errors.ts'],
    packages: ['node:crypto'],
  },
  {
    path: 'console/history',
    values: ['console/limits.ts', 'kafka-client', 'base/timers.ts'],
    types: ['console/model.ts'],
  },
  // Pure.
  {
    path: 'console/records',
    values: [
      'console/http/errors.ts',
      'console/limits.ts',
      'proto/amqp',
      'proto/schema/exact-json.ts',
      'proto/schema/schema-error.ts',
      'proto/record',
    ],
    types: ['console/model.ts', 'kafka-client/records/records.ts', 'kafka-client/schema-registry'],
  },
  {
    path: 'console/access',
    values: ['proto/acl-hosts.ts'],
    types: ['console/model.ts', 'kafka-client/access/acls.ts'],
  },
  {
    path: 'console/api',
    values: [
      'console',
      'doctor',
      'kafka-client',
      'proto/jobs.ts',
      'proto/kafka/errors.ts',
      'proto/record/jobs.ts',
      'proto/schedule-times.ts',
      'proto/schema/schema.ts',
      'proto/schema/subjects.ts',
      'base/timers.ts',
    ],
    packages: ['diff'],
  },
  { path: 'console/assets', packages: ['node:fs', 'node:module', 'node:url'] },
  // Runs in browsers.
  {
    path: 'console/app',
    types: [
      'console/model.ts',
      'console/session.ts',
      'console/connect/types.ts',
      'doctor/types.ts',
    ],
    packages: ['preact', 'uplot'],
  },
]
