// Broker configs: SASL OAUTHBEARER (KIP-768, KIP-1139). Those for a broker's own log-in have no
// effect, because there is no SASL between nodes.

import { between, listOf, oneOfAnyCase } from '../checks.ts'
import {
  type ConfigDefinition,
  className,
  flag,
  int,
  list,
  long,
  password,
  string,
} from '../definition.ts'

export const oauthConfigs: readonly ConfigDefinition[] = [
  string('sasl.oauthbearer.token.endpoint.url', null, 'medium', {
    accepted: "Source of the broker's own token.",
  }),
  string('sasl.oauthbearer.jwks.endpoint.url', null, 'medium', {
    effective: 'URL of the keys of the token issuer: https:, file:, or http: on this machine.',
  }),
  long('sasl.oauthbearer.jwks.endpoint.refresh.ms', 3_600_000, 'low', {
    effective: "Age at which the token issuer's keys are fetched again before use.",
  }),
  long('sasl.oauthbearer.jwks.endpoint.retry.backoff.ms', 100, 'low', {
    effective:
      "Delay after the first failed attempt to fetch the issuer's keys. Doubles with each failure.",
  }),
  long('sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms', 10_000, 'low', {
    effective:
      "Maximum delay between attempts to fetch the issuer's keys, and the interval for fetching " +
      'unknown keys.',
  }),
  list('sasl.oauthbearer.expected.audience', [], 'high', {
    check: listOf({ empty: 'allowed' }),
    effective:
      'A token must name one of these audiences. When unset, a token must not name any audience.',
  }),
  string('sasl.oauthbearer.expected.issuer', null, 'high', {
    effective: 'Issuer that a token must name. Required with a URL of keys.',
  }),
  flag('sasl.oauthbearer.allow.unverified.audience', false, 'medium', {
    effective: 'Without an expected audience, accepts tokens for any audience. Insecure.',
  }),
  flag('sasl.oauthbearer.allow.unverified.issuer', false, 'medium', {
    effective: 'Without an expected issuer, accepts tokens that name any issuer. Insecure.',
  }),
  int('sasl.oauthbearer.clock.skew.seconds', 30, 'low', {
    effective: 'Allowed difference between the clocks of the token issuer and the broker.',
  }),
  string('sasl.oauthbearer.scope', null, 'medium', {
    accepted: "Scope of the broker's own token.",
  }),
  string('sasl.oauthbearer.scope.claim.name', 'scope', 'low', {
    effective: 'Claim that holds the scope.',
  }),
  string('sasl.oauthbearer.sub.claim.name', 'sub', 'low', {
    effective: 'Claim that holds the user.',
  }),
  className(
    'sasl.oauthbearer.jwt.retriever.class',
    'org.apache.kafka.common.security.oauthbearer.DefaultJwtRetriever',
    'medium',
    {
      accepted: 'Java class that fetches tokens.',
    },
  ),
  className(
    'sasl.oauthbearer.jwt.validator.class',
    'org.apache.kafka.common.security.oauthbearer.DefaultJwtValidator',
    'medium',
    {
      accepted: 'Java class that checks tokens.',
    },
  ),
  string('sasl.oauthbearer.client.credentials.client.id', null, 'medium', {
    accepted: "Client id of the broker's own token.",
  }),
  password('sasl.oauthbearer.client.credentials.client.secret', null, 'medium', {
    accepted: "Secret of the broker's own token.",
  }),
  string('sasl.oauthbearer.assertion.algorithm', 'RS256', 'medium', {
    check: oneOfAnyCase('ES256', 'RS256'),
    accepted: 'Algorithm that signs the assertion with which a token is requested.',
  }),
  string('sasl.oauthbearer.assertion.file', null, 'medium', {
    accepted: 'File with a ready assertion.',
  }),
  string('sasl.oauthbearer.assertion.template.file', null, 'medium', {
    accepted: 'File with the fixed part of an assertion.',
  }),
  string('sasl.oauthbearer.assertion.private.key.file', null, 'medium', {
    accepted: 'File with the key that signs assertions.',
  }),
  password('sasl.oauthbearer.assertion.private.key.passphrase', null, 'medium', {
    accepted: 'Password of the key that signs assertions.',
  }),
  string('sasl.oauthbearer.assertion.claim.aud', null, 'medium', {
    accepted: 'Audience of an assertion.',
  }),
  string('sasl.oauthbearer.assertion.claim.iss', null, 'medium', {
    accepted: 'Issuer of an assertion.',
  }),
  string('sasl.oauthbearer.assertion.claim.sub', null, 'medium', {
    accepted: 'Subject of an assertion.',
  }),
  flag('sasl.oauthbearer.assertion.claim.jti.include', false, 'medium', {
    accepted: 'Whether an assertion gets an id of its own.',
  }),
  int('sasl.oauthbearer.assertion.claim.exp.seconds', 300, 'low', {
    check: between(0, 86_400),
    accepted: 'Time for which an assertion is valid.',
  }),
  int('sasl.oauthbearer.assertion.claim.nbf.seconds', 60, 'low', {
    check: between(0, 3600),
    accepted: 'Time before now from which an assertion is valid.',
  }),
]
