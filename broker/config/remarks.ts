// Tells where a valid configuration does something else than a user of Kafka would expect.

import { addressText } from '@samsa/proto/address'
import type { BrokerConfig } from './broker-config.ts'
import { isLoopback } from './checks.ts'
import type { Findings } from './findings.ts'
import { ListenerValues } from './listener-values.ts'
import { hasOnlySecrets, nodeSecretKey } from './node-security.ts'
import { proxyAddressesKey, proxyListenerNames, proxyListenersKey } from './proxy-protocol.ts'

export function addRemarks(config: BrokerConfig, findings: Findings): void {
  const { controllerListener } = config.nodeSecurity
  if (config.isControllerNarrowed) {
    const message =
      `${controllerListener} has no TLS, so it listens at 127.0.0.1 only. For nodes on other ` +
      `machines, name no controller as localhost, and give all nodes SSL or ${nodeSecretKey}`
    findings.add(null, 'warning', message)
  }
  if (config.isController && !config.foundsAlone && config.staticVoters.size === 0) {
    const message =
      'On an empty disk this controller waits to be added to a quorum. For a new cluster, start ' +
      'the first controllers with --initial-controllers ID@HOST:PORT,...'
    findings.add(null, 'works', message)
  }
  for (const user of config.superUsers) {
    if (user === '' || user.startsWith('User:')) continue
    const fix = `User:${user.slice(user.indexOf(':') + 1)}`
    findings.add(null, 'warning', `super.users has ${user}, which matches nobody: write ${fix}`)
  }
  remarkOnSecrets(config, findings)
  remarkOnGrpc(config, findings)
  if (config.isBroker) remarkOnProxies(config, findings)
  for (const name of config.isBroker ? config.listenerProtocols.keys() : []) {
    if (config.listeners.some(({ listener }) => listener === name)) continue
    const message = `samsa.listener.protocol.map has ${name}, which is missing in listeners`
    findings.add(null, 'warning', message)
  }
  for (const listener of listenersWithoutPlainUsers(config)) {
    // These also take the passwords of SCRAM users.
    if (config.listenerProtocols.has(listener)) continue
    const message =
      `Listener ${listener} offers PLAIN, and the configuration has no users for it: name them ` +
      `in listener.name.${listener.toLowerCase()}.plain.sasl.jaas.config, or in a JAAS file`
    findings.add(null, 'warning', message)
  }
}

export function listenersWithoutPlainUsers(config: BrokerConfig): string[] {
  const hasNone = (listener: string) => {
    const { sasl } = config.listenerSecurity(listener)
    return sasl !== null && sasl.mechanisms.includes('PLAIN') && sasl.plainUsers.size === 0
  }
  return config.listeners.map(({ listener }) => listener).filter(hasNone)
}

function remarkOnProxies(config: BrokerConfig, findings: Findings): void {
  const { values, proxyListeners } = config
  const warn = (message: string) => findings.add(null, 'warning', message)
  for (const name of proxyListenerNames(values)) {
    if (proxyListeners.has(name)) continue
    warn(`${proxyListenersKey} has ${name}, which is missing in listeners`)
  }
  for (const { listener } of config.listeners) {
    const key = new ListenerValues(values, listener).keyOf(proxyAddressesKey)
    const trusted = proxyListeners.get(listener)
    const isMeant = key !== proxyAddressesKey || proxyListeners.size === 0
    if (trusted === undefined && isMeant && values.isSet(key)) {
      warn(`${key} has no effect on ${listener}, which is not in ${proxyListenersKey}`)
    }
    if (trusted?.some(({ prefixBits }) => prefixBits === 0)) {
      warn(`${key} trusts everyone: whoever reaches ${listener} directly can claim any address`)
    }
  }
}

function remarkOnSecrets({ values, nodeProtocols }: BrokerConfig, findings: Findings): void {
  if (!values.isSet(nodeSecretKey)) return
  if (!Object.values(nodeProtocols).includes('PLAINTEXT')) {
    findings.add(null, 'warning', `${nodeSecretKey} has no effect: the nodes have certificates`)
  } else if (!hasOnlySecrets(values)) {
    const fix = 'remove none once all nodes show the secret'
    findings.add(null, 'warning', `${nodeSecretKey} lets any caller act as a node: ${fix}`)
  }
}

function remarkOnGrpc(config: BrokerConfig, findings: Findings): void {
  const { grpcListener, interBrokerListenerName: name, nodeProtocols } = config
  if (!config.isGrpcDerived || grpcListener === null || isLoopback(grpcListener.host)) return
  const where = `Brokers replicate over ${addressText(grpcListener)} (samsa.grpc.listener)`
  const configured = config.listeners.find(({ listener }) => listener === name)?.securityProtocol
  if (
    nodeProtocols.brokers === 'PLAINTEXT' &&
    config.nodeSecrets.includes(null) &&
    configured !== undefined &&
    configured !== 'PLAINTEXT'
  ) {
    const fix = `give ${config.nodeSecurity.controllerListener} SSL to protect it`
    findings.add(
      null,
      'warning',
      `${where} in plaintext, not by ${configured} as ${name} asks: ${fix}`,
    )
  } else {
    findings.add(null, 'works', `${where}, which all of them must reach`)
  }
}
