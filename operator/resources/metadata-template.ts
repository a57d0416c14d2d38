// Labels and annotations that users give to the operator's objects, in Strimzi's form.

import { map, object, text } from './schema.ts'

const ownLabels = ['name', 'instance', 'managed-by'].map((name) => `'app.kubernetes.io/${name}'`)

const labels = map(
  text({ maxLength: 63, pattern: '^([a-zA-Z0-9]([-_.a-zA-Z0-9]*[a-zA-Z0-9])?)?$' }),
  {
    description: 'Labels to add.',
    maxEntries: 64,
    rules: [
      {
        cel: `self.all(key, !key.startsWith('samsa.io/') && ${ownLabels.map((own) => `key != ${own}`).join(' && ')})`,
        message:
          'the operator sets the labels samsa.io/* and app.kubernetes.io/name, instance and ' +
          'managed-by: choose other keys',
      },
    ],
  },
)

const annotations = map(text({ maxLength: 4096 }), {
  description: 'Annotations to add.',
  maxEntries: 64,
  rules: [
    {
      cel: "self.all(key, !key.startsWith('samsa.io/'))",
      message: 'the annotations samsa.io/* cannot be part of a template: choose other keys',
    },
  ],
})

export const metadataTemplate = (description: string) =>
  object(
    {
      metadata: object(
        { labels, annotations },
        { description: 'Also for existing objects. What is taken out here is removed from them.' },
      ),
    },
    { description },
  )

export const clusterTemplates = object(
  {
    secret: metadataTemplate('For all Secrets that the operator makes for the cluster.'),
    clusterCaCert: metadataTemplate(
      'For the Secret with the authority that clients trust, in addition to `secret`.',
    ),
    serviceAccount: metadataTemplate("For the nodes' ServiceAccount, as for a role by IRSA."),
    pod: metadataTemplate('For the pods of all nodes, which are not replaced for it.'),
    service: metadataTemplate('For all Services.'),
    route: metadataTemplate('For all Ingresses and TLSRoutes.'),
    networkPolicy: metadataTemplate('For the NetworkPolicies.'),
    podDisruptionBudget: metadataTemplate('For the PodDisruptionBudget.'),
    deployment: metadataTemplate("For the console's Deployment."),
    podMonitor: metadataTemplate('For the PodMonitor, as for the label that Prometheus selects.'),
  },
  { description: "Changes to the operator's own objects." },
)
