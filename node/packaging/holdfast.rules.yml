# What a Holdfast cluster should wake somebody for, and what can wait until the morning. docs/admin/monitoring.md says
# how it is used. `severity` is `page` or `ticket`, `description` gives the first step, and `runbook` names the section of the
# manual that has all steps.
groups:
  - name: holdfast
    rules:
      - alert: HoldfastGroupNotLed
        expr: max(holdfast_groups) - sum(holdfast_replicas_leading) > 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "{{ $value }} groups have no leader; the mail of their accounts waits"
          description: "`holdfast status` shows which. Bring back the nodes and shelves that are down, and replace nothing yet. If it shows a leader for each group, only Prometheus cannot reach a node."
          runbook: "docs/admin/runbooks.md#no-leader"
      - alert: HoldfastNodeDown
        expr: up{job="holdfast"} == 0
        for: 2m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: "The others serve, as long as it is the only one, so keep them up. Read `journalctl -u holdfast-node@NAME` on its machine."
          runbook: "docs/admin/runbooks.md#node-down"
      # Of more nodes than are down: for those there is the alert above.
      - alert: HoldfastNodeSilent
        expr: holdfast_nodes_silent > scalar(count(up{job="holdfast"} == 0) or vector(0))
        for: 2m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} does not hear {{ $value }} other nodes"
          description: "They are up, and cannot reach each other. Check UDP port 900 in both directions, and the clocks."
          runbook: "docs/admin/runbooks.md#node-down"
      - alert: HoldfastSiteDown
        expr: max(holdfast_problems{kind="site-down"}) > 0
        for: 2m
        labels: { severity: page }
        annotations:
          summary: "No node of a site is up: `holdfast status` names it"
          description: "Bring the site back, and keep the other nodes up."
          runbook: "docs/admin/runbooks.md#site-down"
      - alert: HoldfastSiteWaits
        expr: holdfast_site_waiting > 0
        for: 2m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} runs no replica until it knows that the other site was not promoted"
          description: "Bring back the other site; or make sure that it was not promoted, and run `holdfast site start`."
          runbook: "docs/admin/runbooks.md#site-waiting"
      # Not by the lag itself, which also grows while the primary is down.
      - alert: HoldfastStandbyBehind
        expr: max(holdfast_problems{kind="standby-behind"}) > 0
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "The standby lags or lacks groups, so a promotion would lose mail: see `holdfast status`"
          description: "Check the standby's disks, and the link between the sites."
          runbook: "docs/admin/runbooks.md#standby-behind"
      - alert: HoldfastSiteUnfinished
        expr: max(holdfast_problems{kind=~"site-promotion|site-former"}) > 0
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: A promotion is not finished, or the former primary site has no new role
          description: "`holdfast status` names the next command. Read the runbook before `holdfast site standby`, which deletes the old replicas."
          runbook: "docs/admin/runbooks.md#site-promotion"
      - alert: HoldfastSiteMajority
        expr: max(holdfast_problems{kind="site-majority"}) > 0
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: "One site has the majority of some groups: `holdfast status` names it"
          description: "Replicas move once each site has a healthy shelf with free space."
          runbook: "docs/admin/runbooks.md#site-majority"
      - alert: HoldfastShelfOut
        expr: holdfast_shelf_in_use == 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "Shelf {{ $labels.shelf }} of {{ $labels.instance }} is not in use"
          description: "`holdfast shelf explain` tells the reason, and what to do. Nothing is lost while the other replicas are well."
          runbook: "docs/admin/runbooks.md#shelf-down"
      - alert: HoldfastShelfDamaged
        expr: holdfast_shelf_state{state="damaged"} == 1
        labels: { severity: page }
        annotations:
          summary: "Shelf {{ $labels.shelf }} of {{ $labels.instance }} is damaged"
          description: "`holdfast shelf explain` has the evidence. Its groups have one replica less than they should."
          runbook: "docs/admin/runbooks.md#shelf-down"
      - alert: HoldfastShelfFilling
        expr: holdfast_shelf_free_bytes / holdfast_shelf_bytes < 0.15
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "Shelf {{ $labels.shelf }} of {{ $labels.instance }} has {{ $value | humanizePercentage }} left"
          description: "Free space on its file system, or add a shelf."
          runbook: "docs/admin/runbooks.md#shelf-filling"
      - alert: HoldfastShelfFull
        expr: holdfast_shelf_free_bytes / holdfast_shelf_bytes < 0.05
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "Shelf {{ $labels.shelf }} of {{ $labels.instance }} is full"
          description: "Free space on its file system, or add a shelf."
          runbook: "docs/admin/runbooks.md#shelf-filling"
      - alert: HoldfastCapacity
        expr: max(holdfast_problems{kind="capacity"}) > 0
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: "A shelf will be full within 30 days, or there is no space for the loss of a node: see `holdfast capacity`"
          description: "Add shelves, or rebalance: see docs/admin/capacity.md."
          runbook: "docs/admin/runbooks.md#capacity"
      - alert: HoldfastClassUnmet
        expr: max(holdfast_problems{kind="class-unmet"}) > 0
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: "Replicas cannot be on shelves of their class: `holdfast status` names the groups"
          description: "Add shelves, or rebalance: see docs/admin/capacity.md."
          runbook: "docs/admin/runbooks.md#class-unmet"
      - alert: HoldfastDiskFailing
        expr: max(holdfast_problems{kind="disk-failing"}) > 0
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "A disk reports that it will fail: `holdfast status` names it"
          description: "Drain its shelf, and replace the disk."
          runbook: "docs/admin/runbooks.md#disk-failing"
      - alert: HoldfastShelfSlow
        expr: shelf_sync_seconds{quantile="0.99"} > 0.5
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "Shelf {{ $labels.shelf }} of {{ $labels.instance }} takes {{ $value | humanizeDuration }} to sync"
          description: "Users are unaffected, but a disk that stays slow is often about to fail. Check it with `smartctl -a`."
          runbook: "docs/admin/runbooks.md#shelf-restricted"
      - alert: HoldfastShelfNotScrubbed
        expr: time() - (holdfast_shelf_scrubbed_seconds > 0) > 21 * 86400
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: "Shelf {{ $labels.shelf }} of {{ $labels.instance }} was last read as a whole {{ $value | humanizeDuration }} ago"
          description: "Only the weekly scrub finds bit rot in unread mail. See `holdfast shelf explain`, and run `holdfast shelf scrub`."
          runbook: "docs/admin/runbooks.md#scrub-overdue"
      - alert: HoldfastReplicasBehind
        expr: holdfast_replicas_behind_entries > 10000
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} log entries to catch up with"
          description: "Wait for the node to catch up, then check its disk and network."
          runbook: "docs/admin/runbooks.md#replicas-missing"
      - alert: HoldfastClockWrong
        expr: holdfast_clock_in_order == 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "The clock of {{ $labels.instance }} is off or has jumped"
          description: "Such a node does not lead. Look at chrony; `holdfast status` says by how much."
          runbook: "docs/admin/runbooks.md#node-fault"
      - alert: HoldfastListDelayed
        expr: max(holdfast_list_delay_seconds) > 300
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "A mailing list has had work for {{ $value }} seconds, and makes no progress"
          description: "`holdfast mailing-list show` counts what waits. The log of the group's leader has the cause."
          runbook: "docs/admin/runbooks.md#mailing-list-stalled"
      - alert: HoldfastQueueWaits
        expr: sum(holdfast_queue_deliveries) > 0
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: "{{ $value }} deliveries have waited for an hour"
          description: "`holdfast queue` shows for whom, and whether a mailbox is full or its group out of reach."
          runbook: "docs/admin/runbooks.md#incoming-mail-delayed"
      - alert: HoldfastAccountSuspected
        expr: max(holdfast_problems{kind="account-suspected"}) > 0
        labels: { severity: page }
        annotations:
          summary: An account sends mail as if it were stolen
          description: "`holdfast status` names it. Run `holdfast account secure`, or `holdfast account trust` after a false alarm."
          runbook: "docs/admin/runbooks.md#account-suspected"
      - alert: HoldfastMailHeld
        expr: increase(holdfast_events_total{kind="mail-held"}[1h]) > 0
        labels: { severity: page }
        annotations:
          summary: Somebody has used up the allowance for mail to external domains
          description: "A password may be stolen. `holdfast events` says whose, and what to do."
          runbook: "docs/admin/runbooks.md#mail-held"
      - alert: HoldfastMailStillHeld
        expr: sum(holdfast_outbound_held) > 0
        for: 12h
        labels: { severity: ticket }
        annotations:
          summary: "{{ $value }} messages for external domains wait for an administrator"
          description: "Held mail never leaves by itself, and its senders are not told. Release or remove it: see docs/admin/sending.md."
          runbook: "docs/admin/runbooks.md#mail-held"
      - alert: HoldfastOutboundOld
        expr: max(holdfast_outbound_oldest_seconds) > 86400
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "A message for an external domain has waited for {{ $value | humanizeDuration }}"
          description: "`holdfast queue summary` shows the failing domains and their replies."
          runbook: "docs/admin/runbooks.md#outgoing-queue"
      - alert: HoldfastOutboundDeep
        expr: sum(holdfast_outbound_queued) - sum(holdfast_outbound_held) > 1000
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: "{{ $value }} messages wait for external domains"
          description: "`holdfast queue summary` shows the failing domains and their replies."
          runbook: "docs/admin/runbooks.md#outgoing-queue"
      - alert: HoldfastOutboundRefused
        expr: |
          sum(increase(holdfast_outbound_attempts_total{result="failed"}[1h]))
            > 20 + 0.1 * sum(increase(holdfast_outbound_attempts_total[1h]))
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: Remote servers refuse more than one recipient in ten
          description: "`holdfast trace --outcome failed` has the replies. Check the block lists that they name, and run `holdfast dns check`."
          runbook: "docs/admin/runbooks.md#outgoing-queue"
      - alert: HoldfastRouteFailing
        expr: max(holdfast_problems{kind="route-failing"}) > 0
        for: 10m
        labels: { severity: page }
        annotations:
          summary: "Mail cannot leave: `holdfast status` names the smarthost and the error"
          description: "The mail waits in the queue. Fix what the error names, such as a password or a blocked port 25."
          runbook: "docs/admin/runbooks.md#route-failing"
      - alert: HoldfastConfigProblem
        expr: max(holdfast_problems{kind=~"config-invalid|config-differs"}) > 0
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: "A cluster file is invalid, or the nodes differ: `holdfast status` names them"
          description: "`holdfast config show` names the differing keys. Correct the file, and run `holdfast config apply`."
          runbook: "docs/admin/runbooks.md#config-invalid"
      - alert: HoldfastReportsShowFailures
        expr: max(holdfast_problems{kind="reports"}) > 0
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: "External domains report DMARC or TLS failures, or reports cannot be received: `holdfast status` says which"
          description: "See `holdfast reports dmarc` and `holdfast reports tls`, and run `holdfast dns check`."
          runbook: "docs/admin/runbooks.md#reports"
      - alert: HoldfastAccountsMissing
        expr: max(holdfast_problems{kind="accounts-missing"}) > 0
        for: 5m
        labels: { severity: page }
        annotations:
          summary: "A group lacks the mailboxes of some accounts, so their logins and deliveries fail"
          description: "`holdfast status` names the accounts."
          runbook: "docs/admin/runbooks.md#accounts-missing"
      - alert: HoldfastMailDamaged
        expr: max(holdfast_problems{kind="mail-damaged"}) > 0
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "Some mail is damaged in all its copies, and cannot be opened"
          description: "`holdfast check --mail` names the messages."
          runbook: "docs/admin/runbooks.md#mail-damaged"
      - alert: HoldfastNewerReplica
        expr: max(holdfast_problems{kind="newer-replica"}) > 0
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "A disk that has come back has changes that a recovery has lost"
          description: "Keep the disk, and run `holdfast group merge`."
          runbook: "docs/admin/runbooks.md#newer-replica"
      - alert: HoldfastLegalHoldProblem
        expr: max(holdfast_problems{kind="legal-hold"}) > 0
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: "A legal hold is missing or recovered, held data fills a shelf, or journaling needs `holdfast upgrade finish`"
          description: "`holdfast status` says which, and what to do."
          runbook: "docs/admin/runbooks.md#legal-hold"
      - alert: HoldfastAuditLogFillsUp
        expr: max(holdfast_problems{kind="audit-log"}) > 0
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: The audit log will delete records before their time
          description: "Raise its size with `holdfast audit retention`."
          runbook: "docs/admin/runbooks.md#audit-log"
      - alert: HoldfastLdapSourceProblem
        expr: max(holdfast_problems{kind="ldap-source"}) > 0
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: "Accounts are not copied, or a directory server fails: `holdfast status` says why"
          description: "Mail and known logins go on. New people and new passwords may have to wait."
          runbook: "docs/admin/runbooks.md#ldap-source"
      - alert: HoldfastMailDeferred
        expr: |
          sum(rate(holdfast_recipients_total{outcome="deferred"}[10m]))
            > 0.05 * sum(rate(holdfast_recipients_total[10m]))
        for: 15m
        labels: { severity: page }
        annotations:
          summary: More than one recipient in twenty is deferred
          description: "Senders try again, so that nothing is lost yet. `holdfast trace --outcome deferred` has the replies."
          runbook: "docs/admin/runbooks.md#incoming-mail-delayed"
      - alert: HoldfastCertificateEnds
        # An ordered certificate may live for a day only. The next alert watches over its renewal.
        expr: holdfast_certificate_end_seconds - time() < 14 * 86400 unless holdfast_certificate_ordered == 1
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: "The {{ $labels.certificate }} certificate of {{ $labels.instance }} ends in {{ $value | humanizeDuration }}"
          description: "Renew it: see docs/admin/certificates.md. A renewed certificate for mail clients counts after a reload of the node, any other after a restart."
          runbook: "docs/admin/runbooks.md#certificate"
      - alert: HoldfastCertificateFailed
        expr: max(holdfast_certificates_failing) > 0
        for: 2h
        labels: { severity: ticket }
        annotations:
          summary: The cluster fails to order certificates
          description: "The old ones stay in use until they end. `holdfast status` has the names and the reasons."
          runbook: "docs/admin/runbooks.md#certificate"
      - alert: HoldfastConnectionsRefused
        expr: sum by (instance, listener) (increase(holdfast_connections_refused_total[10m])) > 0
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} has no room for clients at {{ $labels.listener }}"
          description: "Search the node's log for `no room for a connection` to see who has reached the [limits] of the cluster file."
          runbook: "docs/admin/runbooks.md#connections-refused"
      - alert: HoldfastLimitReached
        expr: sum by (instance, limit) (increase(holdfast_limit_reached_total{limit!="refused-recipients"}[10m])) > 0
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} keeps refusing clients at its limit {{ $labels.limit }}"
          description: "Search the node's log for `limit reached` to see the client. Add your relay or webmail server to `trusted_from`."
          runbook: "docs/admin/runbooks.md#connections-refused"
      - alert: HoldfastBalancerRefused
        expr: sum by (instance, listener) (increase(holdfast_proxy_headers_refused_total[10m])) > 0
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "A balancer or reverse proxy sends no valid header about its client to {{ $labels.instance }} at {{ $labels.listener }}"
          description: "The node's log says what is wrong. A balancer has to send the PROXY header (HAProxy: `send-proxy-v2`)."
          runbook: "docs/admin/runbooks.md#connections-refused"
      - alert: HoldfastLoginsDenied
        expr: sum(rate(holdfast_logins_total{outcome="denied"}[15m])) > 1
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $value | humanize }} wrong passwords a second: somebody is guessing"
          description: "The nodes throttle this, and fail2ban can block it: see docs/admin/monitoring.md."
          runbook: "docs/admin/runbooks.md#password-guessing"
      - alert: HoldfastPasswordGuessing
        expr: increase(holdfast_events_total{kind="password-guessing"}[1h]) > 0
        labels: { severity: ticket }
        annotations:
          summary: "Somebody guesses the password of an account: `holdfast events` names it"
          description: "The node stops that. Make sure that the account has a good password."
          runbook: "docs/admin/runbooks.md#password-guessing"
      # A filter takes up to a minute to start again.
      - alert: HoldfastFilterAbsent
        expr: holdfast_filter_absent > 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "A filter gives {{ $labels.instance }} no verdicts: mail is deferred or unchecked"
          description: "Start or repair the filter that `holdfast status` names."
          runbook: "docs/admin/runbooks.md#filter-failing"
      - alert: HoldfastFilterHostFailing
        expr: holdfast_filter_hosts_failing > 0
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $value }} hosts of filters fail {{ $labels.instance }}: `holdfast status` names them"
          description: "Start or repair the filter that `holdfast status` names."
          runbook: "docs/admin/runbooks.md#filter-failing"
      - alert: HoldfastListFailing
        expr: holdfast_lists_failing > 0
        for: 30m
        labels: { severity: ticket }
        annotations:
          summary: "A subscribed list is missing, empty or stale at {{ $labels.instance }}: `holdfast status` names it"
          description: "`holdfast spam-rule subscriptions` says what is wrong with the list."
          runbook: "docs/admin/runbooks.md#screening"
      - alert: HoldfastBackupFailing
        expr: max(holdfast_backup_groups_failing) > 0
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: "A node cannot write the backup of {{ $value }} groups: `holdfast backup status` says why"
          description: "Repair the destination. `holdfast backup status` has the details."
          runbook: "docs/admin/runbooks.md#backup"
      - alert: HoldfastBackupBehind
        expr: max(holdfast_backup_log_behind_seconds - holdfast_backup_log_every_seconds) > 300
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "The backup lacks the changes of the last {{ $value | humanizeDuration }}"
          description: "Repair the destination. `holdfast backup status` has the details."
          runbook: "docs/admin/runbooks.md#backup"
      - alert: HoldfastBackupOld
        expr: max(holdfast_backup_age_seconds - holdfast_backup_every_seconds) > 86400
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: "A run of the backup is {{ $value | humanizeDuration }} overdue"
          description: "Repair the destination. `holdfast backup status` has the details."
          runbook: "docs/admin/runbooks.md#backup"
      - alert: HoldfastBackupGap
        expr: max(holdfast_backup_gaps_open) > 0 or sum(increase(holdfast_events_total{kind="backup-gap"}[1h])) > 0
        labels: { severity: ticket }
        annotations:
          summary: "The backup has a gap: `holdfast backup status` says from when to when"
          description: "Repair the destination. `holdfast backup status` has the details."
          runbook: "docs/admin/runbooks.md#backup"
      - alert: HoldfastBackupIncomplete
        expr: max(holdfast_backup_missing_pieces) > 0 or max(holdfast_backup_bases_unreadable) > 0
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: "The backup lacks message bodies, or a base cannot be read: `holdfast backup status` names the groups"
          description: "`holdfast backup run` replaces an unreadable base. `holdfast check --mail` names messages without an intact replica: restore them, or delete them and run `holdfast mailbox forget`."
          runbook: "docs/admin/runbooks.md#backup"
      - alert: HoldfastGroupsCrowded
        expr: max(holdfast_groups_crowded) > 0
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $value }} groups have several replicas on one node: `holdfast status` names it"
          description: "They move apart once another node has a healthy, undrained shelf with free space."
          runbook: "docs/admin/runbooks.md#weakened"
      - alert: HoldfastAccountMoveFailed
        expr: max(holdfast_account_moves{stage="failed"}) > 0
        labels: { severity: ticket }
        annotations:
          summary: "{{ $value }} moves of accounts have failed: `holdfast account move --status` says why"
          description: "Remove the cause and repeat the move, or dismiss it with `holdfast account move --stop`."
          runbook: "docs/admin/runbooks.md#account-move-failed"
      - alert: HoldfastInvitationsDeferred
        expr: sum(increase(holdfast_calendar_messages_sent_total{result="deferred"}[10m])) > 0
        for: 2h
        labels: { severity: ticket }
        annotations:
          summary: "Invitations, answers or cancellations have been deferred for two hours"
          description: "Solve the problems that `holdfast status` lists. After three days the messages are dropped."
          runbook: "docs/admin/runbooks.md#invitations-stalled"
      - alert: HoldfastInvitationsDropped
        expr: increase(holdfast_events_total{kind="invitations-dropped"}[1h]) > 0
        labels: { severity: ticket }
        annotations:
          summary: "Invitations, answers or cancellations were dropped: `holdfast events` has the accounts"
          description: "Ask the owners of those accounts to send them again."
          runbook: "docs/admin/runbooks.md#invitations-stalled"
      - alert: HoldfastWorkerFailed
        expr: increase(holdfast_events_total{kind="worker-failed"}[1h]) > 0
        labels: { severity: ticket }
        annotations:
          summary: "Background work of a node has panicked: `holdfast events` has the message"
          description: "See worker-failed in docs/admin/events.md."
          runbook: "docs/admin/runbooks.md#node-fault"
      - alert: HoldfastKeyFailed
        expr: increase(holdfast_events_total{kind=~"key-failed|secrets-lost"}[1h]) > 0
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} cannot renew its key, or lacks the secrets of the cluster: `holdfast events` says why"
          description: "See key-failed in docs/admin/events.md."
          runbook: "docs/admin/runbooks.md#node-fault"
      # The events that docs/admin/events.md marks with "now", where no other alert has them.
      - alert: HoldfastEventUrgent
        expr: sum by (kind) (increase(holdfast_events_total{kind=~"shelf-unmended|copies-differ|losses|account-copy-lost"}[1h])) > 0
        labels: { severity: page }
        annotations:
          summary: "Event {{ $labels.kind }}: the cluster needs a human"
          description: "`holdfast events` has it, docs/admin/events.md what to do."
          runbook: "docs/admin/runbooks.md#damaged-data"
      # Nothing is lost, and memory or a disk may be bad.
      - alert: HoldfastEventOdd
        expr: sum by (kind) (increase(holdfast_events_total{kind=~"shelf-damaged|shelf-mended|copy-differs"}[1h])) > 0
        labels: { severity: ticket }
        annotations:
          summary: "Event {{ $labels.kind }}: something was damaged, and is good again or about to be"
          description: "`holdfast events` has it, docs/admin/events.md what to do."
          runbook: "docs/admin/runbooks.md#damaged-data"
      - alert: HoldfastDeliveryLogLost
        expr: increase(holdfast_delivery_log_lost_total[1h]) > 0
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} could not write {{ $value | humanize }} lines of its delivery log"
          description: "The mail itself is safe. Look at the file system of the state directory."
          runbook: "docs/admin/runbooks.md#delivery-log-lost"
      - alert: HoldfastRestarts
        expr: resets(holdfast_uptime_seconds[1h]) > 2
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} was started {{ $value }} times within an hour"
          description: "Read `journalctl -u holdfast-node@NAME` on its machine, and keep the other nodes up."
          runbook: "docs/admin/runbooks.md#node-down"
