// Policies of a KafkaCluster: certificates, encryption, updates, metrics, rebalancing, deletion.

import { networkPolicyPeers } from './network-policy.ts'
import { flag, integer, list, object, oneOf, required, text } from './schema.ts'

const authorityFields = (validity: string) => ({
  generate: flag({
    description: 'False: the authority is taken from a Secret that exists.',
    default: true,
  }),
  secretName: text({ description: 'Secret with ca.crt and ca.key.' }),
  validityDays: integer({
    description: `Validity of the authority and of new certificates; ${validity}.`,
    minimum: 1,
    maximum: 36_500,
  }),
  renewalDays: integer({
    description: 'Days before their end at which certificates are renewed.',
    minimum: 1,
    maximum: 36_500,
    default: 30,
  }),
})

const authorityRules = [
  {
    cel: 'self.generate || has(self.secretName)',
    message: 'secretName is required when the authority is not generated',
  },
  {
    cel: 'self.renewalDays < (has(self.validityDays) ? self.validityDays : 365)',
    message: 'renewalDays must be below validityDays',
  },
]

const clusterAuthority = object(
  {
    ...authorityFields('when absent, ten years for the authority and 365 days for certificates'),
    overlapDays: integer({
      description:
        'Days that clients have to load an authority with a new key before it signs; 14 when ' +
        'absent. 0 is five minutes.',
      minimum: 0,
      maximum: 365,
    }),
  },
  { description: "The authority that signs the brokers' certificates.", rules: authorityRules },
)

const clientsAuthority = object(authorityFields('365 when absent'), {
  description: "The authority that signs the users' certificates.",
  rules: authorityRules,
})

const window = object({
  schedule: required(
    text({ description: 'When it opens, as a cron line: `0 3 * * SAT,SUN`.', maxLength: 100 }),
  ),
  timeZone: text({
    description: 'Time zone of the schedule, such as Europe/Berlin; UTC when absent.',
    minLength: 1,
    maxLength: 64,
  }),
  durationMinutes: required(
    integer({ description: 'How long it stays open.', minimum: 1, maximum: 10_080 }),
  ),
})

export const certificates = object(
  {
    cluster: clusterAuthority,
    clients: clientsAuthority,
    windows: list(window, {
      description: 'Windows in which renewals may begin; at any time when absent.',
      maxItems: 20,
    }),
  },
  { description: 'Authorities for the cluster itself and for its clients.' },
)

export const encryption = object(
  {
    enabled: flag({
      description: 'False: new segments are not encrypted. Existing ones still need the keys.',
      default: true,
    }),
    secretName: required(
      text({ description: 'Secret with the key `keys`: a line each, `id = 32 bytes in base64`.' }),
    ),
  },
  { description: 'Records are encrypted on their volumes, by AES-256-GCM.' },
)

export const updatePolicy = object(
  {
    type: required(
      oneOf(['Automatic', 'OnApproval', 'Window'], {
        description: 'When pods may be replaced for a change that needs it.',
      }),
    ),
    windows: list(window, { description: 'For type Window.', maxItems: 20 }),
  },
  {
    description: 'When pods may be replaced.',
    rules: [
      {
        cel: "self.type != 'Window' || (has(self.windows) && self.windows.size() > 0)",
        message: 'type Window needs windows',
      },
    ],
  },
)

export const metrics = object(
  {
    podMonitor: flag({
      description: 'Creates a PodMonitor for the Prometheus operator.',
      default: false,
    }),
    authentication: oneOf(['Token', 'None'], {
      description: 'Token: /metrics asks for the token in the Secret whose name ends in -metrics.',
      default: 'Token',
    }),
    networkPolicyPeers,
  },
  { description: 'Access to the metrics of nodes.' },
)

export const deletionPolicy = oneOf(['Retain', 'Delete'], {
  description: 'Whether volumes are kept when the cluster is deleted or scaled down.',
  default: 'Retain',
})

export const rebalance = object(
  {
    onScaleUp: flag({ description: 'New brokers get replicas of existing topics.', default: true }),
    onScaleDown: flag({
      description: 'Brokers are removed once their replicas are on others.',
      default: true,
    }),
    onLoad: oneOf(['Off', 'Leaders', 'Replicas'], {
      description: 'What the cluster moves away from a busy broker; without it, leaders.',
    }),
    throttleBytesPerSecond: integer({
      description: 'Limit for the copying of each broker.',
      bits: 64,
      minimum: 1024,
      default: 52_428_800,
    }),
  },
  { description: 'How replicas and leaders move between brokers.' },
)
