# Health checks of Samsa's resources for Argo CD, as a patch of its ConfigMap:
#   kubectl -n argocd patch configmap argocd-cm --patch-file manifests/argocd-health.yaml
data:
  resource.customizations.health.samsa.io_KafkaCluster: &health |
    -- These last until a person acts. Any other reason may pass by itself, and must not fail a sync.
    local degraded = {
      AnotherCluster = true, BrokersNotEmpty = true, CannotDrain = true, ClaimDeleted = true,
      GatewayApiMissing = true, Incompatible = true, InternalTopic = true, InvalidConfig = true,
      InvalidHost = true, NamespaceNotAllowed = true, NewerFields = true, NoAuthorization = true,
      NoListener = true, OutsideTenant = true, PodMonitorRefused = true, Refused = true,
      SecretTaken = true, TemplateRefused = true, TooFewBrokers = true, TopicVanished = true,
      VolumeFailed = true, VolumeFull = true, VolumeProblem = true, VolumesLost = true,
    }
    local conditions = {}
    for _, condition in ipairs(obj.status and obj.status.conditions or {}) do
      if condition.observedGeneration == obj.metadata.generation then
        conditions[condition.type] = condition
      end
    end
    local ready, backup = conditions.Ready, conditions.BackupReady
    if ready == nil then
      return { status = "Progressing", message = "the operator has not seen this spec yet" }
    end
    local health = { status = "Progressing", message = ready.message }
    if ready.status == "True" then
      health.status = "Healthy"
    elseif ready.reason == "Paused" or ready.reason == "Hibernated" then
      health.status = "Suspended"
    elseif degraded[ready.reason] then
      health.status = "Degraded"
    elseif backup ~= nil and backup.reason == "RestoreBlocked" then
      health = { status = "Degraded", message = backup.message }
    end
    return health
  resource.customizations.health.samsa.io_KafkaTopic: *health
  resource.customizations.health.samsa.io_KafkaUser: *health
  resource.customizations.health.samsa.io_KafkaMirror: *health
  resource.customizations.health.samsa.io_KafkaQueue: *health
  resource.customizations.health.samsa.io_KafkaExchange: *health
  resource.customizations.health.samsa.io_KafkaPolicy: *health
  resource.customizations.health.samsa.io_KafkaSchema: *health
