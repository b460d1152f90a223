# Alerts for nodes with ActorUdp. docs/guide/monitoring.md#alerts says how to load them. Adjust the limits to your network.
groups:
  - name: actorudp
    rules:
      - alert: ActorUdpMessagesLost
        # Restarts lose a few messages, for the excluded reasons. ActorUdpPeersDisconnected reports nodes that stay away.
        expr: sum by (actorudp_node_address, error_type) (increase(actorudp_message_undelivered_total{error_type!~"no_answer|peer_restarted|closed_by_peer|closed|shutting_down"}[5m])) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.actorudp_node_address }} has lost {{ $value | humanize }} messages to other nodes ({{ $labels.error_type }})."
          description: "Search its log for 'isn't delivered' and 'may be lost'. These lines name the other node, and what to do."

      - alert: ActorUdpMessagesDropped
        expr: sum by (actorudp_node_address, error_type) (increase(actorudp_message_dropped_total[5m])) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.actorudp_node_address }} can't deliver messages that it has received ({{ $labels.error_type }})."
          description: "Usually, the nodes run different versions of the application. Search its log for 'is dropped': the line names the sender and the type."

      - alert: ActorUdpRequestsUnanswered
        # The node decides that. It reports the problem until 30 to 60 s after the last timeout.
        expr: sum by (actorudp_node_address, actorudp_recipient) (actorudp_problems{actorudp_problem_kind="requests_unanswered",actorudp_problem_level="bad"}) > 0
        for: 90s
        labels: { severity: critical }
        annotations:
          summary: "Requests of {{ $labels.actorudp_node_address }} to {{ $labels.actorudp_recipient }} get no answer in time."
          description: "That node's dashboard shows their types and nodes. If all nodes are affected, check what the recipient waits for, such as its database."

      - alert: ActorUdpProblem
        # The kinds without an alert of their own.
        expr: sum by (actorudp_node_address, actorudp_problem_kind) (actorudp_problems{actorudp_problem_kind=~"not_joined|shut_down|feature_off|actors_fail|udp_limited|batches_lost"}) > 0
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.actorudp_node_address }} has a lasting problem: {{ $labels.actorudp_problem_kind }}."
          description: "That node's dashboard and health check describe it, and link to what helps."

      - alert: ActorUdpPeersDisconnected
        expr: sum by (actorudp_node_address) (actorudp_peer_disconnected) > 0
        # A node that only channels use is forgotten when it hasn't answered for ten minutes.
        for: 15m
        labels: { severity: critical }
        annotations:
          summary: "Nodes that {{ $labels.actorudp_node_address }} can't reach: {{ $value }}."
          description: "Messages to them are lost. Search its log for 'has stopped answering' and 'isn't delivered'. These lines name the nodes and the reason."

      - alert: ActorUdpProcessDown
        # The second part finds nodes in jobs with other names.
        expr: up{job="actorudp"} == 0 or (up == 0 and on (job, instance) last_over_time(actorudp_connection_inbound[1d]))
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: "Prometheus can't read the metrics of {{ $labels.instance }}."
          description: "Its process has ended, hangs, or isn't reachable. Read the end of its log."

      - alert: ActorUdpMembersDisagree
        # Only nodes count whose members haven't changed for 2 minutes. Clusters with the same name need a job each.
        expr: max by (job, actorudp_cluster_name) (actorudp_cluster_view > 0 and changes(actorudp_cluster_view[2m]) == 0) != min by (job, actorudp_cluster_name) (actorudp_cluster_view > 0 and changes(actorudp_cluster_view[2m]) == 0)
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The nodes of {{ $labels.actorudp_cluster_name }} disagree about the cluster's members."
          description: "There may be two clusters, which both run the entities and singletons. Nodes with the same actorudp_cluster_view agree. Restart the smaller group."

      - alert: ActorUdpCertificateExpiring
        expr: (actorudp_tls_certificate_remaining_seconds > 0) < actorudp_tls_certificate_lifetime_seconds / 5
        labels: { severity: warning }
        annotations:
          summary: "A certificate of {{ $labels.actorudp_node_address }} expires in {{ $value | humanizeDuration }}."
          description: "Renew it. Search its log for 'expires on': the line names the certificate."

      - alert: ActorUdpCertificateExpired
        expr: actorudp_tls_certificate_remaining_seconds <= 0
        labels: { severity: critical }
        annotations:
          summary: "A certificate of {{ $labels.actorudp_node_address }} has expired."
          description: "Its connections continue, but new ones fail. Renew the certificate before any node restarts."

      - alert: ActorUdpKeyFileProblem
        expr: sum by (actorudp_node_address, error_type) (actorudp_tls_key_problems) > 0
        # Kubernetes can take two minutes to update the files of all pods.
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.actorudp_node_address }} can't use its secret or certificate files as they are ({{ $labels.error_type }})."
          description: "It keeps its previous keys, but after a restart, it may not start or connect. Search its log for 'TLS still uses' and 'has skipped step': the line says what to correct."

      - alert: ActorUdpUsesTcp
        expr: sum by (actorudp_node_address) (actorudp_peer_connected{network_transport="tcp"}) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Nodes that {{ $labels.actorudp_node_address }} reaches only over TCP, which is slower: {{ $value }}."
          description: "No message is lost. Search its log for 'over UDP': the line names the node. Open the UDP ports of both nodes, in both directions."

      - alert: ActorUdpHandshakesRejected
        expr: sum by (actorudp_node_address, error_type) (increase(actorudp_handshake_rejected_total{error_type!="shutting_down"}[5m])) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Nodes reject connections from or to {{ $labels.actorudp_node_address }} ({{ $labels.error_type }})."
          description: "The certificates or settings of two nodes don't match. Search its log for 'rejected' and 'TLS handshake': the line says what to change."

      - alert: ActorUdpNodeStalled
        expr: sum by (actorudp_node_address, actorudp_stall_cause) (increase(actorudp_stall_time_seconds_total[5m])) >= 3
        labels: { severity: warning }
        annotations:
          summary: "The actors of {{ $labels.actorudp_node_address }} couldn't run for {{ $value | humanizeDuration }} ({{ $labels.actorudp_stall_cause }})."
          description: "Other nodes may take it for dead. Search its log for 'This node has stalled': the line says what helps."

      - alert: ActorUdpPeerBusy
        expr: sum by (actorudp_node_address) (actorudp_peer_busy) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.actorudp_node_address }} sees {{ $value }} nodes whose process answers while their actors don't."
          description: "Search its log for 'is busy': the line names the node. Usually, the application has blocked the thread pool there."

      - alert: ActorUdpPacketLoss
        expr: sum by (actorudp_node_address) (rate(actorudp_packet_lost_total[5m])) / sum by (actorudp_node_address) (rate(actorudp_packet_sent_total[5m])) > 0.05
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the datagrams from {{ $labels.actorudp_node_address }} are lost."
          description: "No message is lost, but they arrive late. Check the network, and ActorUdpReceiverOverloaded at the other nodes."

      - alert: ActorUdpRoundTripTime
        expr: histogram_quantile(0.99, sum by (actorudp_node_address, le) (rate(actorudp_peer_rtt_seconds_bucket[5m]))) > 0.25
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Round trips from {{ $labels.actorudp_node_address }} take {{ $value | humanizeDuration }}."
          description: "The network or another node is overloaded, so messages arrive late."

      - alert: ActorUdpQueueLong
        expr: sum by (actorudp_node_address) (actorudp_queue_size_bytes) > 64e6
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanize }}B of messages wait at {{ $labels.actorudp_node_address }}."
          description: "Another node, or the way to it, is slower than its senders. When its queue is full, messages to it are lost."

      - alert: ActorUdpReceiverOverloaded
        expr: sum by (actorudp_node_address, error_type) (increase(actorudp_network_dropped_total{error_type=~"socket_buffer_full|receive_queue_full"}[5m])) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.actorudp_node_address }} receives more datagrams than it can process ({{ $labels.error_type }})."
          description: "No message is lost, but they arrive late. Give the node more processor time or larger buffers: see docs/reference/metrics.md#dropped-datagrams."
