# promtool test rules rumormq.rules.test.yml
rule_files:
  - rumormq.rules.yml

evaluation_interval: 15s

tests:
  - name: nothing is wrong
    interval: 15s
    input_series:
      - {series: 'rumormq_divergence_detected_total{cluster="c", node="n1@h"}', values: "0x80"}
      - {series: 'rumormq_route_lag_seconds{cluster="c", node="n1@h", origin="n2@h"}', values: "0 25 0x78"}
      - {series: 'rumormq_members{cluster="c", node="n1@h", state="alive"}', values: "2 1 1 2x77"}
      - {series: 'rumormq_members{cluster="c", node="n1@h", state="suspect"}', values: "0 1 1 0x77"}
      - {series: 'rumormq_members{cluster="c", node="n2@h", state="alive"}', values: "2x80"}
      - {series: 'rumormq_incarnation{cluster="c", node="n1@h"}', values: "1700000000000x80"}
      - {series: 'rumormq_incarnation{cluster="c", node="n2@h"}', values: "1700000000001x80"}
      - {series: 'rumormq_forward_oldest_seconds{cluster="c", node="n1@h", peer="n2@h"}', values: "0+15x20 0x60"}
      - {series: 'rumormq_forward_dropped_total{cluster="c", node="n1@h", peer="n2@h", reason="age"}', values: "7x80"}
      - {series: 'rumormq_forward_dropped_total{cluster="c", node="n1@h", peer="n2@h", reason="no_link"}', values: "0+9x80"}
      - {series: 'rumormq_messages_dropped_total{cluster="c", node="n1@h", reason="offline"}', values: "0+9x80"}
      - {series: 'rumormq_messages_dropped_total{cluster="c", node="n1@h", reason="queue_full"}', values: "3x80"}
      - {series: 'rumormq_unseen_losses{cluster="c", node="n1@h"}', values: "0x80"}
      - {series: 'rumormq_unknown_losses{cluster="c", node="n1@h"}', values: "0x80"}
      - {series: 'rumormq_data_dir_failing{cluster="c", node="n1@h"}', values: "0x80"}
      - {series: 'rumormq_backlog_bytes{cluster="c", node="n1@h", place="disk"}', values: "80x80"}
      - {series: 'rumormq_backlog_budget_bytes{cluster="c", node="n1@h", place="disk"}', values: "100x80"}
      - {series: 'rumormq_gossip_restarts_total{cluster="c", node="n1@h"}', values: "0x80"}
      - {series: 'rumormq_name_conflicts{cluster="c", node="n1@h"}', values: "0x80"}
      - {series: 'up{job="rumormq", cluster="c", node="n1@h"}', values: "1 0 0 1x77"}
    alert_rule_test:
      - {eval_time: 1m, alertname: RumorMQMembersDisagree}
      - {eval_time: 15s, alertname: RumorMQRouteLag}
      - {eval_time: 5m, alertname: RumorMQForwardBufferOld}
      - {eval_time: 20m, alertname: RumorMQDiverged}
      - {eval_time: 20m, alertname: RumorMQForwardsLost}
      - {eval_time: 20m, alertname: RumorMQMessagesLost}
      - {eval_time: 20m, alertname: RumorMQLossUnknown}
      - {eval_time: 20m, alertname: RumorMQDiskFailing}
      - {eval_time: 20m, alertname: RumorMQBacklogsLarge}
      - {eval_time: 20m, alertname: RumorMQMessagesDropped}
      - {eval_time: 20m, alertname: RumorMQGossipRestarted}
      - {eval_time: 20m, alertname: RumorMQNameConflict}
      - {eval_time: 2m, alertname: RumorMQNodeUnreachable}

  - name: the worst state of all nodes counts, once it lasts
    interval: 15s
    input_series:
      - {series: 'rumormq_cluster_state{cluster="c", node="n1@h", state="partitioned"}', values: "0 1 1 0 1x27 0x48"}
      - {series: 'rumormq_cluster_state{cluster="c", node="n2@h", state="partitioned"}', values: "0x80"}
      - {series: 'rumormq_cluster_state{cluster="c", node="n2@h", state="catching up"}', values: "1x80"}
    alert_rule_test:
      - {eval_time: 30s, alertname: RumorMQPartitioned}
      - eval_time: 2m
        alertname: RumorMQPartitioned
        exp_alerts:
          - exp_labels: {severity: critical, cluster: c}
            exp_annotations:
              summary: "The cluster c is partitioned"
              description: A member is unreachable, and messages for it wait. `rumormq status` names it.
              runbook: "docs/guides/troubleshooting.md#a-node-is-down-or-unreachable"
      - {eval_time: 7m, alertname: RumorMQCatchingUp}
      - {eval_time: 12m, alertname: RumorMQCatchingUp}
      - eval_time: 14m
        alertname: RumorMQCatchingUp
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c}
            exp_annotations:
              summary: "The cluster c is catching up"
              description: For 5 minutes, a node has lacked changes of another. `rumormq status` names the nodes and the table.
              runbook: "docs/guides/troubleshooting.md#the-cluster-is-catching-up"

  - name: everything is wrong
    interval: 15s
    input_series:
      - {series: 'rumormq_divergence_detected_total{cluster="c", node="n1@h"}', values: "0x10 1x30"}
      - {series: 'rumormq_route_lag_seconds{cluster="c", node="n1@h", origin="n2@h"}', values: "0+15x40"}
      - {series: 'rumormq_forward_oldest_seconds{cluster="c", node="n1@h", peer="n2@h"}', values: "0+15x40"}
      - {series: 'rumormq_forward_dropped_total{cluster="c", node="n1@h", peer="n2@h", reason="overflow"}', values: "0x10 100x30"}
      - {series: 'rumormq_messages_dropped_total{cluster="c", node="n1@h", reason="queue_full"}', values: "0+3x40"}
      - {series: 'rumormq_unseen_losses{cluster="c", node="n1@h"}', values: "0x10 5x30"}
      - {series: 'rumormq_unknown_losses{cluster="c", node="n1@h"}', values: "0x10 1x30"}
      - {series: 'rumormq_unknown_losses{cluster="c", node="n2@h"}', values: "0x10 1x30"}
      - {series: 'rumormq_data_dir_failing{cluster="c", node="n1@h"}', values: "0x10 1x30"}
      - {series: 'rumormq_data_dir_failing{cluster="c", node="n2@h"}', values: "0x40"}
      - {series: 'rumormq_backlog_bytes{cluster="c", node="n1@h", place="disk"}', values: "81x40"}
      - {series: 'rumormq_backlog_budget_bytes{cluster="c", node="n1@h", place="disk"}', values: "100x80"}
      - {series: 'rumormq_gossip_restarts_total{cluster="c", node="n1@h"}', values: "0x10 1x30"}
      - {series: 'rumormq_name_conflicts{cluster="c", node="n1@h"}', values: "0x10 1x30"}
      - {series: 'up{job="rumormq", cluster="c", node="n1@h", instance="h:18083"}', values: "1x4 0x40"}
    alert_rule_test:
      - eval_time: 4m
        alertname: RumorMQDiverged
        exp_alerts:
          - exp_labels: {severity: critical, cluster: c, node: n1@h}
            exp_annotations:
              summary: "n1@h had a wrong replica of another node's data"
              description: >-
                A replica had the same version as its origin, but different contents. The node fetched it again
                automatically. This is a bug: keep the logs of all nodes, and report it.
              runbook: "docs/guides/troubleshooting.md#a-node-reports-an-internal-error"
      - eval_time: 1m
        alertname: RumorMQRouteLag
        exp_alerts:
          - exp_labels: {severity: critical, cluster: c, node: n1@h, origin: n2@h}
            exp_annotations:
              summary: "n1@h lags behind the routes of n2@h"
              description: >-
                For 1m 0s it has known of newer routes and could not fetch them from any node. Messages for subscribers
                of n2@h may be lost on n1@h. Check the link between the two nodes.
              runbook: "docs/guides/troubleshooting.md#a-link-is-broken-or-slow"
      - eval_time: 6m
        alertname: RumorMQForwardBufferOld
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, node: n1@h, peer: n2@h}
            exp_annotations:
              summary: "Messages for n2@h have waited on n1@h for 6m 0s"
              description: >-
                They are dropped when they are older than forward_buffer_age (by default a week), or when the buffer is
                full. Bring n2@h back, or remove it with `rumormq forget`.
              runbook: "docs/guides/troubleshooting.md#a-backlog-grows"
      - eval_time: 4m
        alertname: RumorMQForwardsLost
        exp_alerts:
          - exp_labels: {severity: critical, cluster: c, node: n1@h, peer: n2@h}
            exp_annotations:
              summary: "n1@h has dropped acknowledged messages for n2@h"
              description: >-
                That node was down or unreachable for longer than the buffer allows. Raise forward_buffer_bytes or
                forward_buffer_age, or set forward_overflow to refuse, so that publishers get an error.
              runbook: "docs/guides/troubleshooting.md#a-loss-is-reported"
      - eval_time: 4m
        alertname: RumorMQMessagesDropped
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, node: n1@h, reason: queue_full}
            exp_annotations:
              summary: "n1@h drops messages: queue_full"
              description: Subscribers do not get all messages. docs/reference/limits.md explains the reason.
              runbook: "docs/guides/troubleshooting.md#messages-are-dropped"
      - eval_time: 4m
        alertname: RumorMQMessagesLost
        exp_alerts:
          - exp_labels: {severity: critical, cluster: c, node: n1@h}
            exp_annotations:
              summary: "n1@h has lost acknowledged messages"
              description: Its log names the receivers and the cause. `rumormq backlogs --seen` clears this alert.
              runbook: "docs/guides/troubleshooting.md#a-loss-is-reported"
      - eval_time: 4m
        alertname: RumorMQLossUnknown
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c}
            exp_annotations:
              summary: "A node has ended out of sight, and may have had messages that no other node has"
              description: "`rumormq status` names the node and the time. `rumormq backlogs --seen` clears this alert."
              runbook: "docs/guides/troubleshooting.md#a-loss-is-reported"
      - eval_time: 4m
        alertname: RumorMQDiskFailing
        exp_alerts:
          - exp_labels: {severity: critical, cluster: c, node: n1@h}
            exp_annotations:
              summary: "The disk of n1@h is full, fails or hangs"
              description: The node refuses QoS 1 and 2 publishes for persistent sessions. Its log has the cause.
              runbook: "docs/guides/troubleshooting.md#the-disk-is-full"
      - eval_time: 4m
        alertname: RumorMQBacklogsLarge
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, node: n1@h, place: disk}
            exp_annotations:
              summary: "Backlogs on n1@h use more than 80 % of backlog_disk"
              description: "`rumormq backlogs` lists their receivers. At 100 %, messages are dropped or refused."
              runbook: "docs/guides/troubleshooting.md#a-backlog-grows"
      - eval_time: 4m
        alertname: RumorMQGossipRestarted
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, node: n1@h}
            exp_annotations:
              summary: "The membership protocol of n1@h has failed and was restarted"
              description: "It works again, but this is a bug: keep the log of the node, and report it."
              runbook: "docs/guides/troubleshooting.md#a-node-reports-an-internal-error"
      - eval_time: 4m
        alertname: RumorMQNameConflict
        exp_alerts:
          - exp_labels: {severity: critical, cluster: c, node: n1@h}
            exp_annotations:
              summary: "More than one live node has the same name, reports n1@h"
              description: >-
                Messages from other nodes reach the clients of only one of these nodes. Stop one, and start it under
                another name.
              runbook: "docs/guides/troubleshooting.md#two-nodes-have-the-same-name"
      - eval_time: 4m
        alertname: RumorMQNodeUnreachable
        exp_alerts:
          - exp_labels: {severity: critical, job: rumormq, cluster: c, node: n1@h, instance: "h:18083"}
            exp_annotations:
              summary: "n1@h does not answer Prometheus"
              description: >-
                It is down or unreachable. Messages for its clients wait on the other nodes. If it will not return, remove
                it with `rumormq forget`. If no node answers, check the node through which Prometheus scrapes them.
              runbook: "docs/guides/troubleshooting.md#a-node-is-down-or-unreachable"

  - name: a cluster of three is partitioned, and one of another cluster is not
    interval: 15s
    input_series:
      - {series: 'rumormq_members{cluster="c", node="n1@h", state="alive"}', values: "3 2x20"}
      - {series: 'rumormq_members{cluster="c", node="n2@h", state="alive"}', values: "3 2x20"}
      - {series: 'rumormq_members{cluster="c", node="n3@h", state="alive"}', values: "3 1x20"}
      - {series: 'rumormq_members{cluster="d", node="m1@h", state="alive"}', values: "1x21"}
      - {series: 'rumormq_incarnation{cluster="c", node="n1@h"}', values: "1x21"}
      - {series: 'rumormq_incarnation{cluster="c", node="n2@h"}', values: "2x21"}
      - {series: 'rumormq_incarnation{cluster="c", node="n3@h"}', values: "3x21"}
      - {series: 'rumormq_incarnation{cluster="d", node="m1@h"}', values: "4x21"}
    alert_rule_test:
      - {eval_time: 1m, alertname: RumorMQMembersDisagree}
      - eval_time: 2m
        alertname: RumorMQMembersDisagree
        exp_alerts:
          - exp_labels: {severity: critical, cluster: c, node: n1@h}
            exp_annotations:
              summary: "n1@h sees 2 live members, but a different number of nodes answers Prometheus"
              description: >-
                The network is partitioned, or Prometheus cannot reach a node that the other nodes reach. Both sides of
                a partition serve their clients. Messages for the other side wait for up to forward_buffer_age.
              runbook: "docs/guides/troubleshooting.md#a-node-is-down-or-unreachable"
          - exp_labels: {severity: critical, cluster: c, node: n2@h}
            exp_annotations:
              summary: "n2@h sees 2 live members, but a different number of nodes answers Prometheus"
              description: >-
                The network is partitioned, or Prometheus cannot reach a node that the other nodes reach. Both sides of
                a partition serve their clients. Messages for the other side wait for up to forward_buffer_age.
              runbook: "docs/guides/troubleshooting.md#a-node-is-down-or-unreachable"
          - exp_labels: {severity: critical, cluster: c, node: n3@h}
            exp_annotations:
              summary: "n3@h sees 1 live members, but a different number of nodes answers Prometheus"
              description: >-
                The network is partitioned, or Prometheus cannot reach a node that the other nodes reach. Both sides of
                a partition serve their clients. Messages for the other side wait for up to forward_buffer_age.
              runbook: "docs/guides/troubleshooting.md#a-node-is-down-or-unreachable"

  - name: a certificate comes within 14 days of its expiry, and a CA certificate of a bridge has expired
    interval: 1m
    input_series:
      - series: 'rumormq_certificate_expiry_seconds{node="n1@h", setting="[tls] tls_certificate_file", subject="CN=h"}'
        values: "1209720-60x10"
      - series: 'rumormq_certificate_expiry_seconds{node="n1@h", setting="[[bridge]] b tls_ca_file", subject="CN=old"}'
        values: "-5-60x10"
    alert_rule_test:
      - {eval_time: 1m, alertname: RumorMQCertificateEnds}
      - eval_time: 5m
        alertname: RumorMQCertificateEnds
        exp_alerts:
          - exp_labels: {severity: warning, node: n1@h, setting: "[tls] tls_certificate_file", subject: CN=h}
            exp_annotations:
              summary: "CN=h in [tls] tls_certificate_file of n1@h expires within 14 days, or has expired"
              description: >-
                Replace its file, and send SIGHUP. A bridge reads its files for each new connection. Once a certificate
                has expired, new connections that depend on it fail.
              runbook: "docs/guides/troubleshooting.md#a-certificate-expires"

  - name: a site is unreachable while its members agree, and then its WAN link is too slow
    interval: 1m
    input_series:
      - {series: 'rumormq_site_up{cluster="c", node="n1@h", site="plant"}', values: "1x1 0x9 1x20"}
      - {series: 'rumormq_site_backlog_oldest_seconds{cluster="c", node="n1@h", site="plant"}', values: "0+60x32"}
      - {series: 'rumormq_site_catch_up_seconds{cluster="c", node="n1@h", site="plant"}', values: "0x32"}
      - {series: 'rumormq_site_members{cluster="c", node="n1@h", site="cloud"}', values: "1x32"}
      - {series: 'rumormq_members{cluster="c", node="n1@h", state="alive"}', values: "4x1 1x9 4x20"}
      - {series: 'rumormq_incarnation{cluster="c", node="n1@h"}', values: "1x32"}
    alert_rule_test:
      - {eval_time: 4m, alertname: RumorMQSiteAway}
      - {eval_time: 10m, alertname: RumorMQLineTooThin}
      - {eval_time: 20m, alertname: RumorMQMembersDisagree}
      - eval_time: 10m
        alertname: RumorMQSiteAway
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, site: plant}
            exp_annotations:
              summary: "The site plant is unreachable"
              description: If the site runs, it serves its own clients, and messages wait on both sides. Check its WAN link.
              runbook: "docs/guides/troubleshooting.md#a-node-is-down-or-unreachable"
      - eval_time: 30m
        alertname: RumorMQLineTooThin
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, site: plant}
            exp_annotations:
              summary: "More is published for the site plant than its WAN link carries"
              description: Raise line_rate, or keep topics within their site with local_topics.
              runbook: "docs/guides/troubleshooting.md#a-wan-link-is-too-slow"

  - name: one node has other access rules, and lacks a secret
    interval: 1m
    input_series:
      - {series: 'rumormq_setting_checksum{cluster="c", node="n1@h", site="s", setting="acl_file"}', values: "7x20"}
      - {series: 'rumormq_setting_checksum{cluster="c", node="n2@h", site="s", setting="acl_file"}', values: "7x20"}
      - {series: 'rumormq_setting_checksum{cluster="c", node="n3@h", site="s", setting="acl_file"}', values: "9x20"}
      - {series: 'rumormq_setting_checksum{cluster="c", node="n4@h", site="t", setting="acl_file"}', values: "1x20"}
      - {series: 'rumormq_config_faults{cluster="c", node="n3@h"}', values: "0x10 1x10"}
      - {series: 'rumormq_config_lost_revisions{cluster="c", node="n3@h"}', values: "0x20"}
    alert_rule_test:
      - {eval_time: 5m, alertname: RumorMQSettingDiffers}
      - {eval_time: 5m, alertname: RumorMQConfigNotInForce}
      - eval_time: 15m
        alertname: RumorMQSettingDiffers
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, node: n3@h, site: s, setting: acl_file}
            exp_annotations:
              summary: "acl_file on n3@h differs from other nodes of its site"
              description: >-
                Use the same value on all nodes, or set it once with `rumormq apply`. `rumormq status` shows the values.
              runbook: "docs/guides/troubleshooting.md#settings-differ-between-nodes"
      - eval_time: 15m
        alertname: RumorMQConfigNotInForce
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, node: n3@h}
            exp_annotations:
              summary: "A change of the cluster's configuration is not applied on n3@h"
              description: >-
                A part does not work on that node, or a later change has overridden it. `rumormq status` shows which.
              runbook: "docs/guides/troubleshooting.md#a-change-is-not-applied"

  - name: a target is down, and then refuses rows
    interval: 1m
    input_series:
      - {series: 'rumormq_sink_oldest_row_seconds{cluster="c", node="n1@h", sink="air"}', values: "0+60x10 0x10"}
      - {series: 'rumormq_sink_dead_letters{cluster="c", node="n1@h", sink="air"}', values: "0x10 3x10"}
    alert_rule_test:
      - {eval_time: 4m, alertname: RumorMQSinkBehind}
      - {eval_time: 10m, alertname: RumorMQDeadLetters}
      - eval_time: 10m
        alertname: RumorMQSinkBehind
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, sink: air}
            exp_annotations:
              summary: "Rows have waited for the sink air for 5 minutes"
              description: Its target is down, unreachable or too slow. `rumormq sinks` shows the last error.
              runbook: "docs/guides/troubleshooting.md#a-sink-fails"
      - eval_time: 15m
        alertname: RumorMQDeadLetters
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, sink: air}
            exp_annotations:
              summary: "The sink air has dead letters"
              description: Look at them with `rumormq sinks --show`, and then retry or discard them.
              runbook: "docs/guides/troubleshooting.md#a-sink-or-queue-has-dead-letters"

  - name: a worker hangs on a job, and another job is a dead letter
    interval: 1m
    input_series:
      - {series: 'rumormq_queue_stuck_seconds{cluster="c", node="n1@h", queue="billing"}', values: "0+60x10"}
      - {series: 'rumormq_queue_dead_letters{cluster="c", node="n1@h", queue="billing"}', values: "0x5 1x5"}
    alert_rule_test:
      - {eval_time: 4m, alertname: RumorMQQueueStuck}
      - eval_time: 8m
        alertname: RumorMQQueueStuck
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, queue: billing}
            exp_annotations:
              summary: "The queue billing makes no progress"
              description: No worker processes its jobs, or a worker hangs on a job. `rumormq status` shows which.
              runbook: "docs/guides/troubleshooting.md#a-queue-is-stuck"
      - {eval_time: 4m, alertname: RumorMQQueueDeadLetters}
      - eval_time: 8m
        alertname: RumorMQQueueDeadLetters
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, queue: billing}
            exp_annotations:
              summary: "The queue billing has dead letters"
              description: Look at them with `rumormq queues --show`, and then retry or discard them.
              runbook: "docs/guides/troubleshooting.md#a-sink-or-queue-has-dead-letters"

  - name: an edge is unreachable and then cloned, and its queue has no worker
    interval: 10m
    input_series:
      - {series: 'rumormq_edge_away_seconds{cluster="c", node="n1@h", edge="shop17"}', values: "0+600x10 0x10"}
      - {series: 'rumormq_edge_fault{cluster="c", node="n1@h", edge="shop17"}', values: "0x10 1x10"}
      - {series: 'rumormq_queue_oldest_seconds{cluster="c", node="n1@h", queue="billing"}', values: "0+600x10 0x10"}
    alert_rule_test:
      - {eval_time: 50m, alertname: RumorMQEdgeAway}
      - {eval_time: 50m, alertname: RumorMQQueueBehind}
      - {eval_time: 100m, alertname: RumorMQEdgeFault}
      - eval_time: 100m
        alertname: RumorMQEdgeAway
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, edge: shop17}
            exp_annotations:
              summary: "The edge shop17 has been unreachable for an hour"
              description: Its messages wait on both sides. `rumormq edges --away` lists all such edges.
              runbook: "docs/guides/troubleshooting.md#a-bridge-or-edge-is-not-connected"
      - eval_time: 100m
        alertname: RumorMQQueueBehind
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, queue: billing}
            exp_annotations:
              summary: "Messages have waited in the queue billing for an hour"
              description: Its workers are offline or too slow. `rumormq queues` shows how many there are.
              runbook: "docs/guides/troubleshooting.md#a-queue-is-stuck"
      - eval_time: 120m
        alertname: RumorMQEdgeFault
        exp_alerts:
          - exp_labels: {severity: critical, cluster: c, edge: shop17}
            exp_annotations:
              summary: "The edge shop17 needs an operator"
              description: Two machines claim to be this edge, or its grant is missing. `rumormq edges` shows which.
              runbook: "docs/guides/troubleshooting.md#an-edge-needs-an-operator"

  - name: the network is full for long at one node, and briefly at another
    interval: 15s
    input_series:
      - {series: 'rumormq_network_bottleneck{cluster="c", node="n1@h"}', values: "1x20 0 1x40"}
      - {series: 'rumormq_network_bottleneck{cluster="c", node="n2@h"}', values: "1x8 0x52"}
    alert_rule_test:
      - {eval_time: 5m, alertname: RumorMQNetworkBottleneck}
      - eval_time: 12m
        alertname: RumorMQNetworkBottleneck
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, node: n1@h}
            exp_annotations:
              summary: "Messages of n1@h wait for the network"
              description: The network carries less than the nodes send. `rumormq status` shows what the bytes are spent on.
              runbook: "docs/guides/troubleshooting.md#the-network-is-the-bottleneck"

  - name: a path is missing, and a link loses packets
    interval: 15s
    input_series:
      - {series: 'rumormq_path_hops{cluster="c", node="n1@h", peer="n2@h"}', values: "1 0 0 3x5 0x10"}
      - {series: 'rumormq_link_loss_ratio{cluster="c", node="n1@h", peer="n2@h"}', values: "0.25x60"}
      - {series: 'rumormq_link_loss_ratio{cluster="c", node="n2@h", peer="n1@h"}', values: "0.02x60"}
    alert_rule_test:
      - {eval_time: 30s, alertname: RumorMQNoPath}
      - {eval_time: 2m, alertname: RumorMQNoPath}
      - {eval_time: 5m, alertname: RumorMQLinkLossy}
      - eval_time: 4m
        alertname: RumorMQNoPath
        exp_alerts:
          - exp_labels: {severity: critical, cluster: c, node: n1@h, peer: n2@h}
            exp_annotations:
              summary: "n1@h has no path to the live member n2@h"
              description: >-
                Messages for that member wait, and sessions cannot move. Check the firewalls of the cluster ports and
                the advertised addresses.
              runbook: "docs/guides/troubleshooting.md#a-node-has-no-path-to-a-member"
      - eval_time: 12m
        alertname: RumorMQLinkLossy
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, node: n1@h, peer: n2@h}
            exp_annotations:
              summary: "The link from n1@h to n2@h loses 25% of its packets"
              description: Messages still arrive, but later. Check the cable, the radio or the VPN between the two nodes.
              runbook: "docs/guides/troubleshooting.md#a-link-is-broken-or-slow"

  - name: with a scrape every 30 s, one dropped QoS 0 message or one bad sample fires nothing
    interval: 30s
    input_series:
      - {series: 'rumormq_messages_dropped_total{cluster="c", node="n1@h", reason="slow_consumer"}', values: "0 1x20"}
      - {series: 'rumormq_forward_dropped_total{cluster="c", node="n1@h", peer="n2@h", reason="no_link"}', values: "0 1x20"}
      - {series: 'rumormq_path_hops{cluster="c", node="n1@h", peer="n2@h"}', values: "1 0 1x19"}
      - {series: 'up{job="rumormq", cluster="c", node="n2@h"}', values: "1 0 1x19"}
    promql_expr_test:
      - {eval_time: 10m, expr: 'count_over_time(ALERTS{alertstate="firing"}[10m])', exp_samples: []}

  - name: with a scrape every 30 s through n1, a partition fires an alert, and the heal ends it
    interval: 30s
    input_series:
      - {series: 'up{job="rumormq", cluster="c", node="n1@h"}', values: "1x8"}
      - {series: 'up{job="rumormq", cluster="c", node="n2@h"}', values: "1 0 0 0 0 1x3"}
    promql_expr_test:
      - eval_time: 90s
        expr: count by (alertname, node) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="RumorMQNodeUnreachable", node="n2@h"}', value: 1}
      - {eval_time: 150s, expr: ALERTS, exp_samples: []}

  - name: a clock stays wrong, and another one is corrected
    interval: 30s
    input_series:
      - {series: 'rumormq_clock_offset_seconds{cluster="c", node="n1"}', values: "-300x10"}
      - {series: 'rumormq_clock_offset_seconds{cluster="c", node="n2"}', values: "300x2 0x8"}
    alert_rule_test:
      - {eval_time: 1m, alertname: RumorMQClockWrong}
      - eval_time: 3m
        alertname: RumorMQClockWrong
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, node: n1}
            exp_annotations:
              summary: "The clock of n1 differs from the cluster's time"
              description: Certificates and JWTs may be refused. Check NTP on all machines.
              runbook: "docs/guides/troubleshooting.md#a-clock-is-wrong"
