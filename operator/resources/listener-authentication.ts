// How clients log in on a listener. The fields for OAuth have Strimzi's names.

import { flag, integer, list, object, oneOf, required, text } from './schema.ts'

const octet = '(25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])'
const host = `(([a-zA-Z0-9_-]+\\.)*[a-zA-Z][a-zA-Z0-9_-]*|(${octet}\\.){3}${octet})`
const port = '([0-5]?[0-9]{1,4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5])'
/** A node does not start with an invalid URL, and splits its list of allowed URLs at commas. */
const httpsPattern = `^https://${host}(:${port})?(/[a-zA-Z0-9._~%/?&=:+@-]*)?$`
/** Nodes would trim blanks, and split audiences at commas. */
const wordPattern = '^[^\\s,]+$'

const oauthFields = {
  validIssuerUri: text({
    description: 'oauth: the issuer that a token must name in `iss`.',
    pattern: wordPattern,
    maxLength: 500,
  }),
  jwksEndpointUri: text({
    description: "oauth: https URL of the issuer's public keys.",
    pattern: httpsPattern,
    shape: 'a URL such as https://id.example.org/keys, without commas',
    maxLength: 500,
  }),
  jwksRefreshSeconds: integer({
    description: 'oauth: age at which the keys are fetched again; 300 when absent.',
    minimum: 1,
    maximum: 86_400,
  }),
  checkAudience: flag({
    description: 'oauth: a token must name `clientId` in `aud`. Otherwise it must have no `aud`.',
  }),
  clientId: text({ description: 'oauth: the audience of the brokers.', pattern: wordPattern }),
  userNameClaim: text({
    description: 'oauth: the claim with the name of the user; `sub` when absent.',
    pattern: wordPattern,
  }),
  maxSecondsWithoutReauthentication: integer({
    description: 'oauth: clients log in again after this time, or earlier if their token ends.',
    minimum: 1,
  }),
  tlsTrustedCertificates: list(
    object({
      secretName: required(text({ description: 'Name of the Secret.', minLength: 1 })),
      certificate: required(text({ description: 'Its key with certificates in PEM.' })),
    }),
    {
      description: 'oauth: authorities of the server of the keys; the public ones when absent.',
      minItems: 1,
      maxItems: 10,
    },
  ),
}

const hasOauthField = Object.keys(oauthFields).map((name) => `has(self.${name})`)

export const listenerAuthentication = object(
  {
    type: required(
      oneOf(['none', 'tls', 'scram-sha-256', 'scram-sha-512', 'oauth'], {
        description:
          'tls: by client certificates. scram-*: by names and passwords. oauth: by signed tokens.',
      }),
    ),
    ...oauthFields,
  },
  {
    description:
      'How clients log in; not at all when absent. A listener for outside clients must have it.',
    rules: [
      {
        cel: "self.type != 'oauth' || (has(self.validIssuerUri) && has(self.jwksEndpointUri))",
        message: 'authentication by oauth needs validIssuerUri and jwksEndpointUri',
      },
      {
        cel: `self.type == 'oauth' || !(${hasOauthField.join(' || ')})`,
        message: 'only authentication by oauth has other fields than type',
      },
      {
        cel: 'has(self.clientId) == (has(self.checkAudience) && self.checkAudience)',
        message: 'clientId is the audience of tokens: set it together with checkAudience: true',
      },
    ],
  },
)
