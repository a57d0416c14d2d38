# Made by npm run gen from charts/samsa/alerts/samsa.yaml: change it there.
groups:
# Nodes are named by the label `pod`, or else by `instance`. The labels `namespace` and `cluster`
# separate clusters, and may be absent.
- name: samsa
  rules:
    # `up` of the targets that are Samsa nodes: by the job of docs/operating/monitoring.md, by the
    # labels of the operator's PodMonitor, or because the target once served a node's metrics.
    - record: samsa:node_up
      expr: |-
        up{job="samsa"}
        or up{container="samsa", cluster!=""}
        or up and on (job, instance, pod) (
          last_over_time(samsa_active_controller_count[1d]) or last_over_time(samsa:node_up[1d])
        )
    # The operator's clusters, with the labels of their nodes. Prometheus renames the operator's
    # label `namespace` to `exported_namespace` if the target has a namespace, too.
    - record: samsa:cluster_hibernated
      expr: |-
        max by (job, namespace, cluster) (
          label_replace(
            label_replace(samsa_operator_cluster_hibernated, "cluster", "$1", "name", "(.+)"),
            "namespace", "$1", "exported_namespace", "(.+)"
          )
        )
    - alert: SamsaNodeDown
      expr: max by (namespace, cluster, pod, instance) (samsa:node_up) == 0
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: Node {{ or $labels.pod $labels.instance }} is down
        description: Prometheus cannot scrape the node. If the node is running, the Targets page of Prometheus has the error.
    - alert: SamsaClusterDown
      expr: max by (namespace, cluster) (samsa:node_up) == 0
      for: 1m
      labels:
        severity: critical
      annotations:
        summary: All nodes of {{ or $labels.cluster "Samsa" }} are down
        description: Prometheus can scrape none of the nodes, so no other alert can report on this cluster.
    # Service discovery drops the targets of deleted pods, and `up` goes with them. A cluster is
    # excused if its operator says that it is hibernated, or runs and no longer lists the cluster.
    - alert: SamsaClusterMissing
      expr: |-
        max by (namespace, cluster) (last_over_time(samsa:node_up[1d]))
        unless on (namespace, cluster) samsa:node_up
        unless on (namespace, cluster) (
          samsa:cluster_hibernated == 1
          or (last_over_time(samsa:cluster_hibernated[1d]) unless samsa:cluster_hibernated)
            and on (job) samsa_operator_leader == 1
        )
      for: 5m
      labels:
        severity: critical
      annotations:
        summary: All nodes of {{ or $labels.cluster "Samsa" }} have disappeared from Prometheus
        description: Look for the pods and the scrape config. If the cluster was removed on purpose, silence this alert for a day.
    - alert: SamsaNotMonitored
      expr: |-
        absent(samsa:node_up)
        unless on () (samsa_operator_leader == 1 unless on () samsa:cluster_hibernated == 0)
      for: 15m
      labels:
        severity: warning
      annotations:
        summary: Prometheus has no Samsa node among its targets
        description: Add the nodes to the scrape config, or set metrics.podMonitor in the KafkaCluster.
    # Controllers are counted by their metrics, which also notices those whose targets are gone.
    - alert: SamsaControllerMissing
      expr: |-
        count by (namespace, cluster) (samsa_controller_voter_count)
        < max by (namespace, cluster) (samsa_controller_voter_count)
      for: 10m
      labels:
        severity: warning
      annotations:
        summary: A controller of {{ or $labels.cluster "Samsa" }} is down or is not scraped
        description: Another failure may stop the quorum. `samsa quorum status` shows the voters.
    - alert: SamsaQuorumLost
      expr: |-
        count by (namespace, cluster) (samsa_controller_voter_count)
        <= max by (namespace, cluster) (samsa_controller_voter_count) / 2
      for: 2m
      labels:
        severity: critical
      annotations:
        summary: Half or more of the controllers of {{ or $labels.cluster "Samsa" }} are down
        description: Without a majority, leaders are not replaced and topics cannot be changed. Start the missing controllers.
    - alert: SamsaPartitionsOffline
      expr: max by (namespace, cluster) (samsa_offline_partitions_count) > 0
      for: 1m
      labels:
        severity: critical
      annotations:
        summary: Partitions of {{ or $labels.cluster "Samsa" }} have no leader
        description: Their records can be neither read nor written. `samsa cluster status` names them.
    - alert: SamsaUnderMinIsr
      expr: sum by (namespace, cluster) (samsa_under_min_isr_partitions) > 0
      for: 2m
      labels:
        severity: critical
      annotations:
        summary: Partitions of {{ or $labels.cluster "Samsa" }} refuse acks=all
        description: They have fewer in-sync replicas than min.insync.replicas. Look for brokers that are down or slow.
    - alert: SamsaUnderReplicated
      expr: sum by (namespace, cluster) (samsa_under_replicated_partitions) > 0
      for: 15m
      labels:
        severity: warning
      annotations:
        summary: Partitions of {{ or $labels.cluster "Samsa" }} lack replicas
        description: Another failure may stop writes. Look for brokers that are down or slow.
    - alert: SamsaLogDirectoryFull
      expr: max by (namespace, cluster, pod, instance) (samsa_log_directory_full) > 0
      labels:
        severity: critical
      annotations:
        summary: A disk of {{ or $labels.pod $labels.instance }} is full
        description: Writes to its partitions are refused. Enlarge the volume, or shorten retention.
    - alert: SamsaStrayLogs
      expr: max by (namespace, cluster, pod, instance) (samsa_stray_logs) > 0
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: A disk of {{ or $labels.pod $labels.instance }} has logs that are not served
        description: Their records are kept, and may be the only copy. `samsa log strays` lists them.
    - alert: SamsaMirrorNotFollowing
      expr: sum by (namespace, cluster, mirror) (samsa_mirror_problems) > 0
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: Mirror {{ $labels.mirror }} does not follow its source
        description: Records or offsets are not being copied. `samsa mirror status` has the reason.
    - alert: SamsaMirrorBehind
      expr: sum by (namespace, cluster, mirror) (samsa_mirror_lag_records) > 100000
      for: 15m
      labels:
        severity: warning
      annotations:
        summary: Mirror {{ $labels.mirror }} is far behind its source
        description: These records would be lost with the source. Check the mirror's throttle and the network.
    - alert: SamsaTableFailing
      expr: max by (namespace, cluster, topic) (samsa_table_failing) > 0
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: The table of topic {{ $labels.topic }} cannot be written
        description: Queries lack new records, and disks grow. `samsa table status` has the reason.
    - alert: SamsaTableBehind
      expr: max by (namespace, cluster, topic) (samsa_table_lag_seconds) > 900
      for: 15m
      labels:
        severity: warning
      annotations:
        summary: The table of topic {{ $labels.topic }} is over 15 minutes behind
        description: Queries lack new records. Check `samsa table status`, and raise samsa.table.cpu.percent.
    - alert: SamsaTableSkippedOffsets
      expr: sum by (namespace, cluster, topic) (increase(samsa_table_skipped_offsets_total[1h])) > 0
      labels:
        severity: warning
      annotations:
        summary: The table of topic {{ $labels.topic }} has missed records
        description: The log lost them first. Raise the topic's retention or its table.wait.max.bytes.
    - alert: SamsaBucketFailing
      expr: max by (namespace, cluster, pod, instance) (samsa_remote_problems) > 0
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: Bucket operations fail on {{ or $labels.pod $labels.instance }}
        description: Old records may be unreadable, and disks grow. `samsa backup status` has the reason.
    - alert: SamsaUploadsBehind
      expr: >-
        max by (namespace, cluster, pod, instance) (samsa_backup_lag_seconds{part="records"})
        > max by (namespace, cluster, pod, instance) (samsa_backup_lag_seconds{part="limit"})
      for: 10m
      labels:
        severity: warning
      annotations:
        summary: Uploads of {{ or $labels.pod $labels.instance }} fall behind
        description: A restore would lack these records. Check the store, the rate limit and open transactions.
    - alert: SamsaBackupBehind
      expr: >-
        max by (namespace, cluster) (samsa_backup_lag_seconds{part="metadata"})
        > max by (namespace, cluster) (samsa_backup_lag_seconds{part="limit"})
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: The backup of the metadata of {{ or $labels.cluster "Samsa" }} is too old
        description: A restore would not find later uploads. `samsa backup status` has the reason.
    - alert: SamsaNoActiveController
      expr: sum by (namespace, cluster) (samsa_active_controller_count) < 1
      for: 1m
      labels:
        severity: critical
      annotations:
        summary: '{{ or $labels.cluster "Samsa" }} has no active controller'
        description: Topics cannot be changed and leaders not replaced. `samsa quorum status` shows the voters.
    - alert: SamsaBrokerFenced
      expr: max by (namespace, cluster) (samsa_fenced_broker_count) > 0
      for: 10m
      labels:
        severity: warning
      annotations:
        summary: A broker of {{ or $labels.cluster "Samsa" }} is down or unreachable
        description: "`samsa cluster status` names it."
    - alert: SamsaBrokerRestarts
      expr: sum by (namespace, cluster, pod, instance) (increase(samsa_broker_restarts_total[1h])) > 0
      labels:
        severity: warning
      annotations:
        summary: "{{ or $labels.pod $labels.instance }} had to start one of its brokers again"
        description: The node's log has the reason, in the line "a broker has ended".
    - alert: SamsaDamagedRecords
      expr: sum by (namespace, cluster, pod, instance) (increase(samsa_corrupt_at_rest_total[1h])) > 0
      labels:
        severity: warning
      annotations:
        summary: "{{ or $labels.pod $labels.instance }} found damaged records on its disk"
        description: They are fetched again from other replicas. Check the disk.
    - alert: SamsaLogsNotCleaned
      expr: sum by (namespace, cluster, pod, instance) (samsa_log_cleaner_uncleanable_partitions) > 0
      for: 15m
      labels:
        severity: warning
      annotations:
        summary: "{{ or $labels.pod $labels.instance }} no longer compacts some logs"
        description: The reason is in the node's log. The logs grow until the cause is fixed.
    - alert: SamsaConsumerLag
      expr: |-
        sum by (namespace, cluster, group, topic) (samsa_group_lag_records) > 10000
        and deriv(sum by (namespace, cluster, group, topic) (samsa_group_lag_records)[30m:1m]) > 0
      for: 30m
      labels:
        severity: warning
      annotations:
        summary: Group {{ $labels.group }} falls behind on {{ $labels.topic }}
        description: Its lag has grown for an hour. `samsa group describe` shows the partitions and members.
    - alert: SamsaStateMemoryHigh
      expr: max by (namespace, cluster, pod, instance, kind) (samsa_state_memory_bytes / samsa_state_memory_limit_bytes) > 0.8
      for: 15m
      labels:
        severity: warning
      annotations:
        summary: "{{ or $labels.pod $labels.instance }} has little memory left for {{ $labels.kind }}"
        description: At the limit new ones are refused. Find the clients that make so many, or give the broker more memory.
    - alert: SamsaStateMemoryFull
      expr: sum by (namespace, cluster, pod, instance, kind) (increase(samsa_state_memory_refusals_total[10m])) > 0
      labels:
        severity: critical
      annotations:
        summary: "{{ or $labels.pod $labels.instance }} refuses new {{ $labels.kind }} for lack of memory"
        description: New clients cannot start. The broker's log says how to make room.
    - alert: SamsaQueueGrowing
      expr: |-
        sum by (namespace, cluster, vhost, queue) (samsa_queue_messages_ready) > 10000
        and deriv(sum by (namespace, cluster, vhost, queue) (samsa_queue_messages_ready)[30m:1m]) > 0
      for: 30m
      labels:
        severity: warning
      annotations:
        summary: Queue {{ $labels.queue }} of {{ $labels.vhost }} keeps growing
        description: Retention does not delete its messages. `samsa queue describe` shows its consumers.
    - alert: SamsaQueuesNotDelivering
      expr: sum by (namespace, cluster, pod, instance) (samsa_queue_partitions_waiting) > 0
      for: 5m
      labels:
        severity: critical
      annotations:
        summary: "{{ or $labels.pod $labels.instance }} leads queues that deliver nothing"
        description: They wait for their stored state or for another broker. `samsa queue list` shows no counts for them.
    - alert: SamsaQueueMemoryHigh
      expr: max by (namespace, cluster, pod, instance) (samsa_queue_memory_bytes / samsa_queue_memory_limit_bytes) > 0.8
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: "{{ or $labels.pod $labels.instance }} has little memory left for short-lived queues"
        description: At the limit they refuse messages. `samsa queue list` shows them without a topic.
    - alert: SamsaMqttTopicMissing
      expr: max by (namespace, cluster) (samsa_mqtt_missing_topics) > 0
      for: 5m
      labels:
        severity: critical
      annotations:
        summary: An MQTT rule names a topic that does not exist
        description: Messages that match it are refused. `samsa mqtt rules` shows the topics; create the missing one.
    - alert: SamsaMqttSessionsUnavailable
      expr: sum by (namespace, cluster, pod, instance) (samsa_mqtt_session_partitions_waiting) > 0
      for: 5m
      labels:
        severity: critical
      annotations:
        summary: "{{ or $labels.pod $labels.instance }} cannot load or store MQTT sessions"
        description: Their clients cannot connect. See the broker's log, and `samsa topic describe __mqtt_sessions`.
    - alert: SamsaMqttMessagesMissed
      expr: sum by (namespace, cluster, pod, instance) (increase(samsa_mqtt_records_missed_total[10m])) > 0
      labels:
        severity: warning
      annotations:
        summary: Records were deleted before MQTT sessions on {{ or $labels.pod $labels.instance }} had read them
        description: Raise the topic's retention or samsa.mqtt.queued.max.bytes, or end abandoned sessions. `samsa mqtt clients` shows what each has queued.
    - alert: SamsaMqttSessionMemoryHigh
      expr: max by (namespace, cluster, pod, instance) (samsa_mqtt_session_memory_bytes / samsa_mqtt_session_memory_limit_bytes) > 0.8
      for: 15m
      labels:
        severity: warning
      annotations:
        summary: "{{ or $labels.pod $labels.instance }} has little memory left for MQTT sessions"
        description: At the limit new sessions and subscriptions are refused. End unused ones, or give the broker more memory.
    - alert: SamsaMqttRetainedMemoryHigh
      expr: max by (namespace, cluster, pod, instance) (samsa_mqtt_retained_bytes / (samsa_mqtt_retained_limit_bytes > 0)) > 0.8
      for: 15m
      labels:
        severity: warning
      annotations:
        summary: "{{ or $labels.pod $labels.instance }} has little memory left for retained messages"
        description: Raise samsa.mqtt.retained.max.bytes, or make room by `samsa mqtt delete-retained`.
    - alert: SamsaMqttRetainedOmitted
      expr: max by (namespace, cluster, pod, instance) (samsa_mqtt_retained_omitted) > 0
      for: 1m
      labels:
        severity: critical
      annotations:
        summary: New MQTT subscribers do not get all retained messages
        description: They do not fit into memory. Raise samsa.mqtt.retained.max.bytes.
    - alert: SamsaRocketMqTransactionsUndecided
      expr: sum by (namespace, cluster) (rate(samsa_rocketmq_transaction_checks_total{result="no_producer"}[2m])) > 0
      for: 10m
      labels:
        severity: warning
      annotations:
        summary: Transactional messages of {{ or $labels.cluster "Samsa" }} wait for a RocketMQ producer that is not connected
        description: Start a producer of their group before the checks end. `samsa topic held TOPIC` shows the messages.
    - alert: SamsaSchemaRegistryFailing
      expr: sum by (namespace, cluster) (rate(samsa_registry_requests_total{status="500"}[2m])) > 0
      for: 5m
      labels:
        severity: critical
      annotations:
        summary: The schema registry of {{ or $labels.cluster "Samsa" }} fails requests
        description: Serializers cannot look up or register schemas. `samsa topic describe _schemas` shows its leader and replicas.
    - alert: SamsaSchemaValidationUnavailable
      expr: sum by (namespace, cluster) (rate(samsa_schema_validation_refused_batches_total{reason="unavailable"}[2m])) > 0
      for: 5m
      labels:
        severity: critical
      annotations:
        summary: Producers wait because {{ or $labels.cluster "Samsa" }} cannot check their schemas
        description: Topics that demand a schema need the registry. `samsa schema list` shows why the registry does not respond.
