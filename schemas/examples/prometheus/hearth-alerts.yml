# Prometheus alert rules for Hearth. They expect the scrape job to be named hearth.
groups:
  - name: hearth
    rules:
      - alert: HearthDown
        expr: up{job="hearth"} == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: Prometheus cannot scrape Hearth
          description: Check that the server is running and that the token is still valid.

      - alert: HearthAgentDown
        expr: hearth_agent_up == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: Hearth's agent is not responding
          description: Run `sudo systemctl restart hearth-agent`.

      - alert: HearthMetricsIncomplete
        expr: hearth_collector_success == 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: Hearth cannot read the state of its {{ $labels.collector }}
          description: The alerts that depend on these metrics cannot fire. Run `hearth doctor`.

      - alert: HearthAppNotReady
        expr: sum without (state) (hearth_app_state{state=~"Ready|Stopped|Paused"}) == 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: App {{ $labels.app }} is not ready
          description: Run `hearth why app/{{ $labels.app }} -n {{ $labels.namespace }}`.

      - alert: HearthAppUpdateHeld
        expr: hearth_app_update_held == 1
        for: 1h
        labels: { severity: info }
        annotations:
          summary: An update of app {{ $labels.app }} is on hold
          description: Run `hearth why app/{{ $labels.app }} -n {{ $labels.namespace }}`.

      - alert: HearthBackupOverdue
        expr: hearth_backup_overdue == 1
        for: 1h
        labels: { severity: critical }
        annotations:
          summary: The backup of {{ $labels.item }} is overdue
          description: Run `hearth backup status`.

      - alert: HearthBackupAtRisk
        expr: max without (rating) (hearth_backup_rating{rating!~"Safe|Pending|Excluded|Overdue|UnknownHardware"})
        for: 1h
        labels: { severity: critical }
        annotations:
          summary: There is no safe backup of {{ $labels.item }}
          description: Run `hearth backup status`.

      - alert: HearthBackupTargetFailing
        expr: sum without (summary) (hearth_objects_by_summary{kind="BackupTarget",summary!~"Ready|Progressing|Paused"}) > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: A backup target needs attention
          description: Run `hearth get backuptargets`.

      - alert: HearthJobOverdue
        expr: hearth_job_overdue{type!="Backup"} == 1 or hearth_job_failing{type!~"Backup|AppUpdate"} == 1
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: The scheduled job {{ $labels.type }} is overdue or failing
          description: Run `hearth health jobs`.

      - alert: HearthDiskSpaceLow
        expr: hearth_disk_free_bytes / hearth_disk_size_bytes < 0.1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: Less than 10% of {{ $labels.mountpoint }} on {{ $labels.node }} is free
          description: Run `hearth disk` to see what is using the space.

      - alert: HearthCertificateExpiring
        expr: hearth_certificate_expiration_timestamp_seconds - time() < 7 * 86400
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: The {{ $labels.certificate }} certificate expires within 7 days
          description: Automatic renewal has failed. Run `hearth health`.

      - alert: HearthSecurityUpdatesPending
        expr: hearth_security_updates_pending > 0
        for: 3d
        labels: { severity: warning }
        annotations:
          summary: Security updates have been pending for 3 days
          description: Run `hearth machine updates`.

      - alert: HearthGitSyncFailing
        expr: hearth_git_source_synced == 0 and hearth_git_source_suspended == 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: Git source {{ $labels.source }} is not in sync
          description: Run `hearth why gitsource/{{ $labels.source }}`.

      - alert: HearthManifestsRejected
        expr: hearth_manifests_problems > 0 or hearth_manifests_unreadable == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: The manifests folder has problems
          description: Run `hearth configuration status`.
