// The web console of a KafkaCluster.

import { networkPolicyPeers } from './network-policy.ts'
import { flag, integer, object, opaque, text } from './schema.ts'

export const webConsole = object(
  {
    replicas: integer({
      description: 'Number of its pods. Each has log-ins of its own.',
      minimum: 0,
      maximum: 10,
      default: 1,
    }),
    readOnly: flag({ description: 'Every change is refused.', default: false }),
    url: text({
      description:
        'What browsers open, where an Ingress or another proxy stands before it: ' +
        'https://console.example.com. The console answers to no other name.',
      pattern: '^https?://[a-zA-Z0-9._-]+(:[0-9]+)?/?$',
      maxLength: 300,
    }),
    listener: text({
      description:
        'Name of the listener that it connects to. When absent: one with names and passwords, ' +
        'internal ones and those with TLS first.',
    }),
    networkPolicyPeers,
    resources: opaque({ description: 'ResourceRequirements of its container.' }),
    template: object(
      {
        pod: opaque({
          description:
            'Merged into its pods: `metadata` and `spec`. Fields of `spec`, such as ' +
            'tolerations, may also stand at the top.',
        }),
        service: opaque({ description: 'Merged into its Service.' }),
      },
      { description: "Changes to the operator's own objects." },
    ),
  },
  {
    description:
      'Pages for browsers that show and change the cluster. People log in as its users. Where no ' +
      'listener asks for names and passwords, only `kubectl port-forward` reaches them.',
  },
)

/** A rule for the cluster's spec: console users cannot log in with a certificate or a token. */
export const consoleRule = {
  cel: "!has(self.console) || self.listeners.exists(one, (!has(one.protocol) || one.protocol == 'kafka') && !has(one.proxyProtocol) && (!has(self.console.listener) || one.name == self.console.listener) && (!has(one.authentication) || !(one.authentication.type in ['tls', 'oauth'])))",
  message:
    'the console needs a listener with authentication scram-sha-512, scram-sha-256 or none, and ' +
    'protocol kafka, without proxyProtocol; console.listener can only name one of these',
}
