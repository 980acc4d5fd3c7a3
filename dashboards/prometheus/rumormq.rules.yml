# Alerts for operators. The labels cluster and node come with the targets: see prometheus.yml.
groups:
  - name: rumormq
    rules:
      - alert: RumorMQDiverged
        expr: increase(rumormq_divergence_detected_total[15m]) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.node }} had a wrong copy of another node's data"
          description: >-
            A copy had the right version and other contents than its origin. It was fetched again automatically, but
            this must not happen: keep the logs of all nodes, and report it.

      - alert: RumorMQRouteLag
        expr: max by (cluster, node, origin) (rumormq_route_lag_seconds) > 30
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.node }} lags behind the routes of {{ $labels.origin }}"
          description: >-
            For {{ $value | humanizeDuration }} it has known of newer routes and could not fetch them from any node.
            Messages for subscribers of {{ $labels.origin }} may get lost on {{ $labels.node }}. Check the link between
            the two.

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
          summary: "{{ $labels.node }} counts {{ $value }} live members, but another number of nodes answers Prometheus"
          description: >-
            The network is split, or Prometheus cannot reach a node that the others reach. Both sides of a split serve
            their clients. Messages for the other side wait in the forward buffers, for forward_buffer_age.

      - alert: RumorMQNoPath
        expr: max by (cluster, node, peer) (rumormq_path_hops) == 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.node }} has no path to the live member {{ $labels.peer }}"
          description: >-
            Messages for it wait, and sessions cannot move. Check the firewalls of the cluster ports and the advertised
            addresses. Nodes of 0.1.1 relay over one hop only.

      - alert: RumorMQLinkLossy
        expr: max by (cluster, node, peer) (avg_over_time(rumormq_link_loss_ratio[5m])) > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The link from {{ $labels.node }} to {{ $labels.peer }} loses {{ $value | humanizePercentage }} of its packets"
          description: Messages still arrive, but later. Check the cable, the radio or the VPN between the two.

      - alert: RumorMQSiteAway
        expr: max by (cluster, site) (rumormq_site_backlog_oldest_seconds and rumormq_site_up == 0)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The site {{ $labels.site }} is away"
          description: It serves its own clients, and messages wait on both sides. Check its line.

      - alert: RumorMQLineTooThin
        expr: max by (cluster, site) (rumormq_site_backlog_oldest_seconds > 300 and rumormq_site_up == 1 and rumormq_site_catch_up_seconds == 0)
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "More is published for the site {{ $labels.site }} than its line carries"
          description: Raise line_rate, or keep topics within their site with local_topics.

      - alert: RumorMQForwardBufferOld
        expr: max by (cluster, node, peer) (rumormq_forward_oldest_seconds) > 300
        labels:
          severity: warning
        annotations:
          summary: "Messages for {{ $labels.peer }} wait on {{ $labels.node }} since {{ $value | humanizeDuration }}"
          description: >-
            They are dropped when they are older than forward_buffer_age (by default a week), or when the buffer is
            full. Bring {{ $labels.peer }} back, or let it leave.

      - alert: RumorMQForwardsLost
        expr: >-
          sum by (cluster, node, peer)
          (increase(rumormq_forward_dropped_total{reason=~"overflow|total_overflow|age|forgotten"}[5m])) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.node }} has dropped acknowledged messages for {{ $labels.peer }}"
          description: >-
            The node was away for longer than the buffer allows. Raise forward_buffer_bytes or forward_buffer_age, or
            set forward_overflow to refuse, so that publishers get an error.

      - alert: RumorMQMessagesLost
        expr: rumormq_unseen_losses > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.node }} has lost acknowledged messages"
          description: "Its log says whose, and why. Then run rumormq backlogs --seen."

      - alert: RumorMQBacklogsLarge
        expr: rumormq_backlog_bytes / rumormq_backlog_budget_bytes > 0.8
        labels:
          severity: warning
        annotations:
          summary: "Backlogs on {{ $labels.node }} take more than 80 % of backlog_{{ $labels.place }}"
          description: "rumormq backlogs says whose they are. At 100 %, messages are dropped or refused."

      - alert: RumorMQMessagesDropped
        expr: >-
          sum by (cluster, node, reason)
          (increase(rumormq_messages_dropped_total{reason!~"offline|expired|denied"}[5m])) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.node }} drops messages: {{ $labels.reason }}"
          description: >-
            Subscribers do not get all messages. docs/limits.md explains the reason.

      - alert: RumorMQSinkBehind
        expr: max by (cluster, sink) (rumormq_sink_oldest_row_seconds) > 300
        labels:
          severity: warning
        annotations:
          summary: "Rows have waited for the sink {{ $labels.sink }} for 5 minutes"
          description: Its target is away or too slow. `rumormq sinks` has the last error.

      - alert: RumorMQDeadLetters
        expr: sum by (cluster, sink) (rumormq_sink_dead_letters) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The sink {{ $labels.sink }} has dead letters"
          description: Look at them with `rumormq sinks --show`, and then retry or discard them.

      - alert: RumorMQEdgeAway
        expr: min by (cluster, edge) (rumormq_edge_away_seconds) > 3600
        labels:
          severity: warning
        annotations:
          summary: "The edge {{ $labels.edge }} has been away for an hour"
          description: Its messages wait on both sides. `rumormq edges --away` has all such edges.

      - alert: RumorMQEdgeFault
        expr: max by (cluster, edge) (rumormq_edge_fault) > 0
        labels:
          severity: critical
        annotations:
          summary: "The edge {{ $labels.edge }} needs an operator"
          description: Two boxes claim to be it, or its grant is gone. `rumormq edges` says which.

      - alert: RumorMQQueueBehind
        expr: max by (cluster, queue) (rumormq_queue_oldest_seconds) > 3600
        labels:
          severity: warning
        annotations:
          summary: "Messages have waited in the queue {{ $labels.queue }} for an hour"
          description: Its workers are away or too slow. `rumormq queues` has their number.

      - alert: RumorMQQueueStuck
        expr: max by (cluster, queue) (rumormq_queue_stuck_seconds) > 300
        labels:
          severity: warning
        annotations:
          summary: "The queue {{ $labels.queue }} makes no progress"
          description: It has jobs and no worker that does them, or a worker hangs on a job. `rumormq status` says which.

      - alert: RumorMQQueueDeadLetters
        expr: sum by (cluster, queue) (rumormq_queue_dead_letters) > 0
        labels:
          severity: warning
        annotations:
          summary: "The queue {{ $labels.queue }} has dead letters"
          description: Look at them with `rumormq queues --show`, and then retry or discard them.

      - alert: RumorMQSettingDiffers
        expr: >-
          rumormq_setting_checksum != on (cluster, site, setting) group_left
          quantile by (cluster, site, setting) (0.5, rumormq_setting_checksum)
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.setting }} on {{ $labels.node }} differs from other nodes of its site"
          description: Make their files equal, or set it once with `rumormq apply`. `rumormq status` has the values.

      - alert: RumorMQConfigNotInForce
        expr: rumormq_config_faults + rumormq_config_lost_revisions > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "A change of the cluster's configuration is not in force on {{ $labels.node }}"
          description: A part does not work there, or it has lost against a later one. `rumormq status` says which.

      - alert: RumorMQGossipRestarted
        expr: increase(rumormq_gossip_restarts_total[15m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "The membership protocol of {{ $labels.node }} has failed and was started again"
          description: "It works again, but this must not happen: keep the log of the node, and report it."

      - alert: RumorMQNameConflict
        expr: rumormq_name_conflicts > 0
        labels:
          severity: critical
        annotations:
          summary: "More than one live node has the same name, reports {{ $labels.node }}"
          description: >-
            From other nodes, messages reach the clients of only one of them. Stop one, and start it under another name.

      - alert: RumorMQNodeUnreachable
        expr: up{job="rumormq"} == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.node }} does not answer Prometheus"
          description: >-
            It is down, or cut off. Messages for its clients wait in the other nodes' forward buffers. If it does not
            return, it stays a target until the others have forgotten it (forget_after).

      # The authorities of a bridge are often all those of the system, of which some always end soon.
      - alert: RumorMQCertificateEnds
        expr: rumormq_certificate_expiry_seconds{setting!~"..bridge.. .* tls_ca_file"} < 14 * 24 * 3600
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }} in {{ $labels.setting }} of {{ $labels.node }} ends within 14 days, or has ended"
          description: >-
            Replace its file, and send SIGHUP; a bridge needs a restart. Once a certificate has ended, new connections
            that depend on it fail.
