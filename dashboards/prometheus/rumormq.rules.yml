# Alerts for operators. The labels cluster and node come with the targets: see prometheus.yml.
# The annotation runbook names the entry for each alert in the manual.
groups:
  - name: rumormq
    rules:
      - alert: RumorMQPartitioned
        expr: max by (cluster) (rumormq_cluster_state{state="partitioned"}) == 1
        for: 45s # Longer than one sample lasts if nodes are scraped every 30 s.
        labels:
          severity: critical
        annotations:
          summary: "The cluster {{ $labels.cluster }} is partitioned"
          description: A member is unreachable, and messages for it wait. `rumormq status` names it.
          runbook: "docs/guides/troubleshooting.md#a-node-is-down-or-unreachable"

      - alert: RumorMQCatchingUp
        expr: >-
          max by (cluster) (rumormq_cluster_state{state="catching up"}) == 1
          unless on (cluster) rumormq_cluster_state{state="partitioned"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The cluster {{ $labels.cluster }} is catching up"
          description: For 5 minutes, a node has lacked changes of another. `rumormq status` names the nodes and the table.
          runbook: "docs/guides/troubleshooting.md#the-cluster-is-catching-up"

      - alert: RumorMQDiverged
        expr: increase(rumormq_divergence_detected_total[15m]) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.node }} had a wrong replica of another node's data"
          description: >-
            A replica had the same version as its origin, but different contents. The node fetched it again
            automatically. This is a bug: keep the logs of all nodes, and report it.
          runbook: "docs/guides/troubleshooting.md#a-node-reports-an-internal-error"

      - alert: RumorMQRouteLag
        expr: max by (cluster, node, origin) (rumormq_route_lag_seconds) > 30
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.node }} lags behind the routes of {{ $labels.origin }}"
          description: >-
            For {{ $value | humanizeDuration }} it has known of newer routes and could not fetch them from any node.
            Messages for subscribers of {{ $labels.origin }} may be lost on {{ $labels.node }}. Check the link between
            the two nodes.
          runbook: "docs/guides/troubleshooting.md#a-link-is-broken-or-slow"

      - alert: RumorMQMembersDisagree
        expr: >-
          sum by (cluster, node) (rumormq_members{state=~"alive|suspect"})
          != on (cluster) group_left ()
          count by (cluster) (rumormq_incarnation)
          unless on (cluster) rumormq_site_up
          or sum by (cluster, node, site) (rumormq_site_members)
          != on (cluster, site) group_left ()
          count by (cluster, site) (rumormq_site_members)
          and on (cluster) rumormq_site_up
        for: 60s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.node }} sees {{ $value }} live members, but a different number of nodes answers Prometheus"
          description: >-
            The network is partitioned, or Prometheus cannot reach a node that the other nodes reach. Both sides of a
            partition serve their clients. Messages for the other side wait for up to forward_buffer_age.
          runbook: "docs/guides/troubleshooting.md#a-node-is-down-or-unreachable"

      - alert: RumorMQNoPath
        expr: max by (cluster, node, peer) (rumormq_path_hops) == 0
        for: 45s # Longer than one sample lasts if nodes are scraped every 30 s.
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.node }} has no path to the live member {{ $labels.peer }}"
          description: >-
            Messages for that member wait, and sessions cannot move. Check the firewalls of the cluster ports and the
            advertised addresses.
          runbook: "docs/guides/troubleshooting.md#a-node-has-no-path-to-a-member"

      - alert: RumorMQLinkLossy
        expr: max by (cluster, node, peer) (avg_over_time(rumormq_link_loss_ratio[5m])) > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The link from {{ $labels.node }} to {{ $labels.peer }} loses {{ $value | humanizePercentage }} of its packets"
          description: Messages still arrive, but later. Check the cable, the radio or the VPN between the two nodes.
          runbook: "docs/guides/troubleshooting.md#a-link-is-broken-or-slow"

      - alert: RumorMQNetworkBottleneck
        expr: max by (cluster, node) (avg_over_time(rumormq_network_bottleneck[5m])) > 0.5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Messages of {{ $labels.node }} wait for the network"
          description: The network carries less than the nodes send. `rumormq status` shows what the bytes are spent on.
          runbook: "docs/guides/troubleshooting.md#the-network-is-the-bottleneck"

      - alert: RumorMQClockWrong
        expr: abs(rumormq_clock_offset_seconds) > 10
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "The clock of {{ $labels.node }} differs from the cluster's time"
          description: Certificates and JWTs may be refused. Check NTP on all machines.
          runbook: "docs/guides/troubleshooting.md#a-clock-is-wrong"

      - alert: RumorMQSiteAway
        expr: max by (cluster, site) (rumormq_site_backlog_oldest_seconds and rumormq_site_up == 0)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The site {{ $labels.site }} is unreachable"
          description: If the site runs, it serves its own clients, and messages wait on both sides. Check its WAN link.
          runbook: "docs/guides/troubleshooting.md#a-node-is-down-or-unreachable"

      - alert: RumorMQLineTooThin
        expr: max by (cluster, site) (rumormq_site_backlog_oldest_seconds > 300 and rumormq_site_up == 1 and rumormq_site_catch_up_seconds == 0)
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "More is published for the site {{ $labels.site }} than its WAN link carries"
          description: Raise line_rate, or keep topics within their site with local_topics.
          runbook: "docs/guides/troubleshooting.md#a-wan-link-is-too-slow"

      - alert: RumorMQForwardBufferOld
        expr: max by (cluster, node, peer) (rumormq_forward_oldest_seconds) > 300
        labels:
          severity: warning
        annotations:
          summary: "Messages for {{ $labels.peer }} have waited on {{ $labels.node }} for {{ $value | humanizeDuration }}"
          description: >-
            They are dropped when they are older than forward_buffer_age (by default a week), or when the buffer is
            full. Bring {{ $labels.peer }} back, or remove it with `rumormq forget`.
          runbook: "docs/guides/troubleshooting.md#a-backlog-grows"

      - alert: RumorMQForwardsLost
        expr: >-
          sum by (cluster, node, peer)
          (increase(rumormq_forward_dropped_total{reason=~"overflow|total_overflow|age|forgotten"}[5m])) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.node }} has dropped acknowledged messages for {{ $labels.peer }}"
          description: >-
            That node was down or unreachable for longer than the buffer allows. Raise forward_buffer_bytes or
            forward_buffer_age, or set forward_overflow to refuse, so that publishers get an error.
          runbook: "docs/guides/troubleshooting.md#a-loss-is-reported"

      - alert: RumorMQMessagesLost
        expr: rumormq_unseen_losses > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.node }} has lost acknowledged messages"
          description: Its log names the receivers and the cause. `rumormq backlogs --seen` clears this alert.
          runbook: "docs/guides/troubleshooting.md#a-loss-is-reported"

      # Every node shows the same notices.
      - alert: RumorMQLossUnknown
        expr: max by (cluster) (rumormq_unknown_losses) > 0
        labels:
          severity: warning
        annotations:
          summary: "A node has ended out of sight, and may have had messages that no other node has"
          description: "`rumormq status` names the node and the time. `rumormq backlogs --seen` clears this alert."
          runbook: "docs/guides/troubleshooting.md#a-loss-is-reported"

      - alert: RumorMQDiskFailing
        expr: rumormq_data_dir_failing == 1
        labels:
          severity: critical
        annotations:
          summary: "The disk of {{ $labels.node }} is full, fails or hangs"
          description: The node refuses QoS 1 and 2 publishes for persistent sessions. Its log has the cause.
          runbook: "docs/guides/troubleshooting.md#the-disk-is-full"

      - alert: RumorMQBacklogsLarge
        expr: rumormq_backlog_bytes / rumormq_backlog_budget_bytes > 0.8
        labels:
          severity: warning
        annotations:
          summary: "Backlogs on {{ $labels.node }} use more than 80 % of backlog_{{ $labels.place }}"
          description: "`rumormq backlogs` lists their receivers. At 100 %, messages are dropped or refused."
          runbook: "docs/guides/troubleshooting.md#a-backlog-grows"

      # QoS 0 may drop a few messages. A single lost acknowledged message fires RumorMQMessagesLost.
      - alert: RumorMQMessagesDropped
        expr: >-
          sum by (cluster, node, reason)
          (increase(rumormq_messages_dropped_total{reason!~"offline|expired|denied"}[5m])) > 10
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.node }} drops messages: {{ $labels.reason }}"
          description: Subscribers do not get all messages. docs/reference/limits.md explains the reason.
          runbook: "docs/guides/troubleshooting.md#messages-are-dropped"

      - alert: RumorMQSinkBehind
        expr: max by (cluster, sink) (rumormq_sink_oldest_row_seconds) > 300
        labels:
          severity: warning
        annotations:
          summary: "Rows have waited for the sink {{ $labels.sink }} for 5 minutes"
          description: Its target is down, unreachable or too slow. `rumormq sinks` shows the last error.
          runbook: "docs/guides/troubleshooting.md#a-sink-fails"

      - alert: RumorMQDeadLetters
        expr: sum by (cluster, sink) (rumormq_sink_dead_letters) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The sink {{ $labels.sink }} has dead letters"
          description: Look at them with `rumormq sinks --show`, and then retry or discard them.
          runbook: "docs/guides/troubleshooting.md#a-sink-or-queue-has-dead-letters"

      - alert: RumorMQEdgeAway
        expr: min by (cluster, edge) (rumormq_edge_away_seconds) > 3600
        labels:
          severity: warning
        annotations:
          summary: "The edge {{ $labels.edge }} has been unreachable for an hour"
          description: Its messages wait on both sides. `rumormq edges --away` lists all such edges.
          runbook: "docs/guides/troubleshooting.md#a-bridge-or-edge-is-not-connected"

      - alert: RumorMQEdgeFault
        expr: max by (cluster, edge) (rumormq_edge_fault) > 0
        labels:
          severity: critical
        annotations:
          summary: "The edge {{ $labels.edge }} needs an operator"
          description: Two machines claim to be this edge, or its grant is missing. `rumormq edges` shows which.
          runbook: "docs/guides/troubleshooting.md#an-edge-needs-an-operator"

      - alert: RumorMQQueueBehind
        expr: max by (cluster, queue) (rumormq_queue_oldest_seconds) > 3600
        labels:
          severity: warning
        annotations:
          summary: "Messages have waited in the queue {{ $labels.queue }} for an hour"
          description: Its workers are offline or too slow. `rumormq queues` shows how many there are.
          runbook: "docs/guides/troubleshooting.md#a-queue-is-stuck"

      - alert: RumorMQQueueStuck
        expr: max by (cluster, queue) (rumormq_queue_stuck_seconds) > 300
        labels:
          severity: warning
        annotations:
          summary: "The queue {{ $labels.queue }} makes no progress"
          description: No worker processes its jobs, or a worker hangs on a job. `rumormq status` shows which.
          runbook: "docs/guides/troubleshooting.md#a-queue-is-stuck"

      - alert: RumorMQQueueDeadLetters
        expr: sum by (cluster, queue) (rumormq_queue_dead_letters) > 0
        labels:
          severity: warning
        annotations:
          summary: "The queue {{ $labels.queue }} has dead letters"
          description: Look at them with `rumormq queues --show`, and then retry or discard them.
          runbook: "docs/guides/troubleshooting.md#a-sink-or-queue-has-dead-letters"

      - alert: RumorMQSettingDiffers
        expr: >-
          rumormq_setting_checksum != on (cluster, site, setting) group_left
          quantile by (cluster, site, setting) (0.5, rumormq_setting_checksum)
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.setting }} on {{ $labels.node }} differs from other nodes of its site"
          description: >-
            Use the same value on all nodes, or set it once with `rumormq apply`. `rumormq status` shows the values.
          runbook: "docs/guides/troubleshooting.md#settings-differ-between-nodes"

      - alert: RumorMQConfigNotInForce
        expr: rumormq_config_faults + rumormq_config_lost_revisions > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "A change of the cluster's configuration is not applied on {{ $labels.node }}"
          description: A part does not work on that node, or a later change has overridden it. `rumormq status` shows which.
          runbook: "docs/guides/troubleshooting.md#a-change-is-not-applied"

      - alert: RumorMQGossipRestarted
        expr: increase(rumormq_gossip_restarts_total[15m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "The membership protocol of {{ $labels.node }} has failed and was restarted"
          description: "It works again, but this is a bug: keep the log of the node, and report it."
          runbook: "docs/guides/troubleshooting.md#a-node-reports-an-internal-error"

      - alert: RumorMQNameConflict
        expr: rumormq_name_conflicts > 0
        labels:
          severity: critical
        annotations:
          summary: "More than one live node has the same name, reports {{ $labels.node }}"
          description: >-
            Messages from other nodes reach the clients of only one of these nodes. Stop one, and start it under another
            name.
          runbook: "docs/guides/troubleshooting.md#two-nodes-have-the-same-name"

      - alert: RumorMQNodeUnreachable
        expr: up{job="rumormq"} == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.node }} does not answer Prometheus"
          description: >-
            It is down or unreachable. Messages for its clients wait on the other nodes. If it will not return, remove
            it with `rumormq forget`. If no node answers, check the node through which Prometheus scrapes them.
          runbook: "docs/guides/troubleshooting.md#a-node-is-down-or-unreachable"

      # The CA certificates of a bridge are often the system's whole trust store, in which some always expire soon.
      - alert: RumorMQCertificateEnds
        expr: rumormq_certificate_expiry_seconds{setting!~"..bridge.. .* tls_ca_file"} < 14 * 24 * 3600
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }} in {{ $labels.setting }} of {{ $labels.node }} expires within 14 days, or has expired"
          description: >-
            Replace its file, and send SIGHUP. A bridge reads its files for each new connection. Once a certificate
            has expired, new connections that depend on it fail.
          runbook: "docs/guides/troubleshooting.md#a-certificate-expires"
