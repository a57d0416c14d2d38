// The client listeners of a KafkaCluster.

import { listenerAuthentication } from './listener-authentication.ts'
import { networkPolicyPeers } from './network-policy.ts'
import { flag, integer, list, map, object, oneOf, required, text } from './schema.ts'

/** A host name or IP address. Other characters would not survive in a certificate. */
const hostPattern = '^([a-zA-Z0-9.*_-]+|[a-fA-F0-9:]+)$'

/** As Ingress and Gateway API accept it: lower case, and no IP address. */
const routeHostPattern = '^([a-z0-9]([-a-z0-9]*[a-z0-9])?\\.)*[a-z]([-a-z0-9]*[a-z0-9])?$'
const isRouted = "self.type in ['ingress', 'tlsroute']"
export const outsideTypes: readonly string[] = ['nodeport', 'loadbalancer', 'ingress', 'tlsroute']
const isOutside = (listener: string) => `${listener}.type in ['${outsideTypes.join("', '")}']`
const before = 'oldSelf.value()'
const hadNoLogIn = `!has(${before}.authentication) || ${before}.authentication.type == 'none'`
const wasOpen = `${isOutside(before)} && (${hadNoLogIn})`
const isKafka = "(!has(self.protocol) || self.protocol == 'kafka')"
const isRocketMq = "(has(self.protocol) && self.protocol == 'rocketmq')"

const protocols = [
  'kafka',
  'grpc',
  'rest',
  'amqp',
  'stomp',
  'mqtt',
  'rocketmq',
  'management',
  'registry',
  'catalog',
] as const

const parentRef = object({
  name: required(text({ description: 'Name of the Gateway.', minLength: 1 })),
  namespace: text({ description: "Its namespace; the cluster's when absent.", maxLength: 63 }),
  sectionName: text({ description: 'Name of one of its listeners.' }),
  port: integer({ description: 'Port of its listeners.', minimum: 1, maximum: 65_535 }),
  kind: text({ description: 'Gateway when absent.', maxLength: 63 }),
  group: text({ description: 'gateway.networking.k8s.io when absent.' }),
})

const broker = object({
  nodeId: required(
    integer({ description: 'Id of the broker.', minimum: 0, maximum: 2_147_483_647 }),
  ),
  host: text({
    description: 'Host of its Ingress or TLSRoute, in place of that from hostTemplate.',
    pattern: routeHostPattern,
  }),
  advertisedHost: text({
    description: 'Host that clients are told to connect to.',
    pattern: hostPattern,
  }),
  advertisedPort: integer({
    description: 'Port that clients are told to connect to.',
    minimum: 1,
    maximum: 65_535,
  }),
  nodePort: integer({
    description: "Port on Kubernetes' nodes, for listeners of type nodeport.",
    minimum: 1,
    maximum: 65_535,
  }),
})

export const listenerPort = {
  description: 'Port of the pods and Services.',
  minimum: 1024,
  maximum: 65_535,
}

/** For an object with `port`, `tls` and `authentication`. */
export const portRules = [
  {
    cel: '!(self.port in [8080, 19092, 19093, 19094])',
    message: 'nodes use the ports 8080, 19092, 19093 and 19094 themselves',
  },
  {
    cel: "!has(self.authentication) || self.authentication.type != 'tls' || self.tls",
    message: 'authentication by tls needs tls: true',
  },
  {
    cel: "!has(self.authentication) || self.authentication.type != 'oauth' || self.tls",
    message: 'authentication by oauth needs tls: true, or tokens could be read and used again',
  },
]

const listener = object(
  {
    name: required(
      text({
        description: 'Part of the names of its Services.',
        pattern: '^[a-z][a-z0-9]*$',
        minLength: 1,
        maxLength: 11,
      }),
    ),
    port: required(integer(listenerPort)),
    protocol: oneOf(protocols, {
      description:
        'kafka when absent; grpc is the API of @samsa/client, rest the HTTP API, management ' +
        "RabbitMQ's HTTP API, rocketmq RocketMQ's two protocols, registry the schema registry, " +
        'catalog that of Iceberg tables. ' +
        'With all but kafka any broker serves any client, so there is only the bootstrap Service.',
    }),
    type: required(
      oneOf(['internal', 'nodeport', 'loadbalancer', 'cluster-ip', 'ingress', 'tlsroute'], {
        description:
          'internal and cluster-ip: from within Kubernetes, by the names of pods or by a Service ' +
          'for each broker. nodeport and loadbalancer: from outside. ingress and tlsroute: from ' +
          'outside, through one proxy for all brokers.',
      }),
    ),
    tls: flag({ description: 'Connections are encrypted.', default: false }),
    authentication: listenerAuthentication,
    networkPolicyPeers,
    certificate: object(
      {
        secretName: required(
          text({ description: 'Secret with tls.crt and tls.key, as cert-manager makes it.' }),
        ),
      },
      { description: "Certificate of one's own, in place of one of the cluster's authority." },
    ),
    bootstrap: object(
      {
        host: text({
          description: 'Host of its Ingress or TLSRoute.',
          pattern: routeHostPattern,
        }),
        nodePort: integer({
          description: "Port on Kubernetes' nodes, for listeners of type nodeport.",
          minimum: 1,
          maximum: 65_535,
        }),
        port: integer({
          description: "Port of its load balancer, such as 443; the listener's when absent.",
          minimum: 1,
          maximum: 65_535,
        }),
        alternativeNames: list(text({ pattern: hostPattern }), {
          description: 'Further host names and addresses in the certificates of brokers.',
          maxItems: 20,
          identity: 'set',
        }),
        annotations: map(text({ maxLength: 1000 }), {
          description: "Added to the listener's annotations; equal names are replaced.",
          maxEntries: 30,
        }),
      },
      { description: 'The Service that clients connect to first.' },
    ),
    brokers: list(broker, {
      description: 'Addresses of single brokers, where the ones found by the operator are wrong.',
      maxItems: 500,
      identity: { key: 'nodeId' },
    }),
    hostTemplate: text({
      description: 'Host of the Ingress or TLSRoute of each broker; {nodeId} is its node id.',
      pattern: '^[a-z0-9.-]*(\\{nodeId\\}[a-z0-9.-]*)+$',
    }),
    class: text({
      description: 'ingressClassName of its Ingresses, or loadBalancerClass of its Services.',
      minLength: 1,
    }),
    parentRefs: list(parentRef, {
      description: 'The Gateways of its TLSRoutes.',
      minItems: 1,
      maxItems: 32,
    }),
    advertisedPortTemplate: text({
      description: 'Port of the Ingress controller or Gateway, as "9094"; 443 when absent.',
      pattern: '^[1-9][0-9]*$',
      maxLength: 5,
      rules: [{ cel: 'int(self) <= 65535', message: 'a port is 65535 at most' }],
    }),
    advertisedHostTemplate: text({
      description: 'Host that clients are told for each broker; {nodeId} stands for its node id.',
      pattern: '^[a-zA-Z0-9.{}_-]+$',
    }),
    annotations: map(text({ maxLength: 1000 }), {
      description:
        'Annotations of its Services, or else of its Ingresses or TLSRoutes, for external-dns and ' +
        'load balancers. Those with {nodeId} go to single brokers only, with the node id in its ' +
        'place.',
      maxEntries: 30,
    }),
    ipFamilyPolicy: oneOf(['SingleStack', 'PreferDualStack', 'RequireDualStack'], {
      description:
        "ipFamilyPolicy of its Services. Internal listeners share a Service: the first one's counts.",
    }),
    ipFamilies: list(oneOf(['IPv4', 'IPv6'], {}), {
      description: 'ipFamilies of its Services, in order of preference.',
      minItems: 1,
      maxItems: 2,
    }),
    externalTrafficPolicy: oneOf(['Cluster', 'Local'], {
      description: "externalTrafficPolicy of its Services. Local keeps clients' addresses.",
    }),
    sourceRanges: list(text({ maxLength: 64 }), {
      description: 'Networks that a load balancer accepts clients from, as 10.0.0.0/8.',
      maxItems: 50,
      identity: 'set',
    }),
    proxyProtocol: object(
      {
        trustedAddresses: required(
          list(text({ pattern: '^[0-9a-fA-F.:]+(/[0-9]{1,3})?$', maxLength: 64 }), {
            description:
              'Addresses or networks from which the balancer connects, as pods see them.',
            minItems: 1,
            maxItems: 50,
            identity: 'set',
          }),
        ),
      },
      {
        description:
          'Only a load balancer may connect, and names each client by the PROXY protocol.',
      },
    ),
  },
  {
    rules: [
      {
        cel: "!(self.name in ['controller', 'grpc'])",
        message: 'controller and grpc are names of listeners that nodes have for each other',
      },
      ...portRules,
      {
        // A listener that is open already stays admitted, and ListenersSecured names it.
        cel: `!(${isOutside('self')}) || has(self.authentication) || (oldSelf.hasValue() && ${wasOpen})`,
        optionalOldSelf: true,
        message:
          'anyone outside Kubernetes could use this listener: give it authentication, or write authentication: { type: none }',
      },
      {
        cel: `${isKafka} || self.protocol in ['grpc', 'rest', 'mqtt', 'rocketmq', 'registry', 'catalog'] || (has(self.authentication) && !(self.authentication.type in ['none', 'oauth']))`,
        message:
          'amqp, stomp and management need authentication scram-sha-512, scram-sha-256 or tls',
      },
      {
        cel: `${isKafka} || !(has(self.brokers) || has(self.hostTemplate) || (has(self.advertisedHostTemplate) && !${isRocketMq}))`,
        message:
          'brokers, hostTemplate and advertisedHostTemplate are for protocol kafka; the last also for rocketmq',
      },
      {
        cel: `!${isRocketMq} || !(${isRouted})`,
        message: "RocketMQ's Java clients name no host in TLS: use type loadbalancer or nodeport",
      },
      {
        cel: `!${isRocketMq} || !has(self.authentication) || self.authentication.type != 'oauth'`,
        message: "RocketMQ's clients send no tokens: use scram-sha-512, scram-sha-256 or tls",
      },
      {
        cel: `!(${isRouted}) || self.tls`,
        message: 'ingress and tlsroute need tls: true: the proxy routes by the host name in TLS',
      },
      {
        cel: `!(${isRouted}) || (has(self.bootstrap) && has(self.bootstrap.host) && (!${isKafka} || has(self.hostTemplate) || has(self.brokers)))`,
        message: 'ingress and tlsroute need bootstrap.host, and hostTemplate or hosts in brokers',
      },
      {
        cel: `${isRouted} || !(has(self.hostTemplate) || has(self.advertisedPortTemplate) || (has(self.bootstrap) && has(self.bootstrap.host)) || (has(self.brokers) && self.brokers.exists(one, has(one.host))))`,
        message: 'host, hostTemplate and advertisedPortTemplate are for types ingress and tlsroute',
      },
      {
        cel: "(self.type == 'tlsroute') == has(self.parentRefs)",
        message: 'a listener of type tlsroute needs parentRefs, and no other has them',
      },
      {
        cel: "self.type in ['ingress', 'loadbalancer'] || !has(self.class)",
        message: 'class is for listeners of type ingress or loadbalancer',
      },
      {
        cel: "self.type == 'loadbalancer' || !has(self.bootstrap) || !has(self.bootstrap.port)",
        message: 'bootstrap.port is for listeners of type loadbalancer',
      },
      {
        cel: '!has(self.certificate) || self.tls',
        message: 'certificate needs tls: true',
      },
      {
        cel: "self.type == 'nodeport' || !has(self.bootstrap) || !has(self.bootstrap.nodePort)",
        message: 'bootstrap.nodePort is for listeners of type nodeport',
      },
    ],
  },
)

export const listeners = list(listener, {
  description: 'Ports for clients, each with its own kind of access, encryption and log-in.',
  minItems: 1,
  maxItems: 20,
  identity: { key: 'name' },
  rules: [
    {
      cel: 'self.all(one, self.filter(other, other.port == one.port).size() == 1)',
      message: 'two listeners cannot have the same port',
    },
  ],
})
