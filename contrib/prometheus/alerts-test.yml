# For promtool test rules. Each series is healthy for 20 minutes, and then is not.
rule_files: [alerts.yml]
tests:
  - interval: 1m
    input_series: [{series: 'dkron_is_leader{job="dkron"}', values: 1x20 0x20}]
    alert_rule_test:
      - {alertname: DkronNoLeader, eval_time: 19m}
      - alertname: DkronNoLeader
        eval_time: 30m
        exp_alerts:
          - exp_labels: {"job": "dkron", "severity": "critical"}
            exp_annotations: {summary: "No server leads, so nothing fires."}
  - interval: 1m
    input_series: [{series: 'dkron_is_leader', values: 1x20 stale}]
    alert_rule_test:
      - {alertname: DkronAbsent, eval_time: 19m}
      - alertname: DkronAbsent
        eval_time: 30m
        exp_alerts:
          - exp_labels: {"severity": "critical"}
            exp_annotations: {summary: "Prometheus reaches no server."}
  - interval: 1m
    input_series: [{series: 'dkron_store_up', values: 1x20 0x20}]
    alert_rule_test:
      - {alertname: DkronStoreDown, eval_time: 19m}
      - alertname: DkronStoreDown
        eval_time: 30m
        exp_alerts:
          - exp_labels: {"severity": "critical"}
            exp_annotations: {summary: "The store takes no writes."}
  - interval: 1m
    input_series: [{series: 'dkron_store_damaged', values: 0x20 1x20}]
    alert_rule_test:
      - {alertname: DkronStoreDamaged, eval_time: 19m}
      - alertname: DkronStoreDamaged
        eval_time: 30m
        exp_alerts:
          - exp_labels: {"severity": "critical"}
            exp_annotations: {summary: "A server's store is damaged; /health/ready has the steps."}
  - interval: 1m
    input_series: [{series: 'dkron_firings_held', values: 0x20 3x20}]
    alert_rule_test:
      - {alertname: DkronFiringsHeld, eval_time: 19m}
      - alertname: DkronFiringsHeld
        eval_time: 30m
        exp_alerts:
          - exp_labels: {"severity": "critical"}
            exp_annotations: {summary: "Due firings do not start."}
  - interval: 1m
    input_series: [{series: 'dkron_firings_missed_total', values: 2x20 3x20}]
    alert_rule_test:
      - {alertname: DkronFiringsMissed, eval_time: 19m}
      - alertname: DkronFiringsMissed
        eval_time: 30m
        exp_alerts:
          - exp_labels: {"severity": "warning"}
            exp_annotations: {summary: "Firings were missed."}
  - interval: 1m
    input_series: [{series: 'dkron_job_failing{job_name="backup"}', values: 0x20 1x20}]
    alert_rule_test:
      - {alertname: DkronJobFailing, eval_time: 19m}
      - alertname: DkronJobFailing
        eval_time: 30m
        exp_alerts:
          - exp_labels: {"job_name": "backup", "severity": "warning"}
            exp_annotations: {summary: "The last run of this job failed."}
  - interval: 1m
    input_series: [{series: 'dkron_members{status="failed"}', values: 0x20 1x20}]
    alert_rule_test:
      - {alertname: DkronMemberFailed, eval_time: 19m}
      - alertname: DkronMemberFailed
        eval_time: 30m
        exp_alerts:
          - exp_labels: {"severity": "warning"}
            exp_annotations: {summary: "A member does not answer."}
  - interval: 1m
    input_series: [{series: 'dkron_clock_offset_seconds{node="a1"}', values: 0.2x20 -2x20}]
    alert_rule_test:
      - {alertname: DkronClockOffset, eval_time: 19m}
      - alertname: DkronClockOffset
        eval_time: 30m
        exp_alerts:
          - exp_labels: {"node": "a1", "severity": "warning"}
            exp_annotations: {summary: "The clock of this node is off by more than a second."}
  - interval: 1m
    input_series: [{series: 'dkron_term', values: 1x20 2+1x20}]
    alert_rule_test:
      - {alertname: DkronLeaderUnsteady, eval_time: 19m}
      - alertname: DkronLeaderUnsteady
        eval_time: 30m
        exp_alerts:
          - exp_labels: {"severity": "warning"}
            exp_annotations: {summary: "The leader changes often; look at network, load and disks."}
  - interval: 1m
    input_series: [{series: 'dkron_notifications_total{outcome="failed"}', values: 0x20 1x20}]
    alert_rule_test:
      - {alertname: DkronNotificationsLost, eval_time: 19m}
      - alertname: DkronNotificationsLost
        eval_time: 30m
        exp_alerts:
          - exp_labels: {"outcome": "failed", "severity": "warning"}
            exp_annotations: {summary: "Notifications were given up."}
  - interval: 1m
    input_series: [{series: 'dkron_job_missed{job_name="backup"}', values: 0x20 1x20}]
    alert_rule_test:
      - {alertname: DkronJobMissed, eval_time: 19m}
      - alertname: DkronJobMissed
        eval_time: 30m
        exp_alerts:
          - exp_labels: {"job_name": "backup", "severity": "warning"}
            exp_annotations: {summary: "This job missed a run and has not run since."}
  - interval: 1m
    input_series: [{series: 'dkron_job_alert_open{job_name="backup",kind="longest"}', values: 0x20 1x20}]
    alert_rule_test:
      - {alertname: DkronJobAlert, eval_time: 19m}
      - alertname: DkronJobAlert
        eval_time: 30m
        exp_alerts:
          - exp_labels: {"job_name": "backup", "kind": "longest", "severity": "warning"}
            exp_annotations: {summary: "This job breaks an expectation."}
  - interval: 1m
    input_series: [{series: 'dkron_alerts_open{kind="run_lost"}', values: 0x20 1x20}]
    alert_rule_test:
      - {alertname: DkronRunLost, eval_time: 19m}
      - alertname: DkronRunLost
        eval_time: 30m
        exp_alerts:
          - exp_labels: {"severity": "critical"}
            exp_annotations: {summary: "A run on a missing machine blocks other work; dkron alerts says how to free it."}
  - interval: 1m
    input_series: [{series: 'dkron_alerts_open{kind="work_stalled"}', values: 0x20 1x20}]
    alert_rule_test:
      - {alertname: DkronWorkStalled, eval_time: 19m}
      - alertname: DkronWorkStalled
        eval_time: 30m
        exp_alerts:
          - exp_labels: {"severity": "critical"}
            exp_annotations: {summary: "Work has no node or worker, or a run does not stop; dkron alerts says what helps."}
  - interval: 1m
    input_series: [{series: 'dkron_warnings{job="dkron",kind="backup"}', values: 0x20 1x20}]
    alert_rule_test:
      - {alertname: DkronBackupFailing, eval_time: 19m}
      - alertname: DkronBackupFailing
        eval_time: 30m
        exp_alerts:
          - exp_labels: {"job": "dkron", "severity": "critical"}
            exp_annotations: {summary: "A server's automatic backup has failed or is overdue; dkron status says why."}
  - interval: 1m
    input_series: [{series: 'dkron_warnings{job="dkron",kind="disk"}', values: 0x20 1x20}]
    alert_rule_test:
      - {alertname: DkronDiskLow, eval_time: 19m}
      - alertname: DkronDiskLow
        eval_time: 30m
        exp_alerts:
          - exp_labels: {"job": "dkron", "severity": "warning"}
            exp_annotations: {summary: "A node's disk is nearly full; dkron status names it."}
  - interval: 1m
    input_series: [{series: 'dkron_warnings{job="dkron",kind="certificate"}', values: 0x20 1x20}]
    alert_rule_test:
      - {alertname: DkronCertificateExpiring, eval_time: 19m}
      - alertname: DkronCertificateExpiring
        eval_time: 30m
        exp_alerts:
          - exp_labels: {"job": "dkron", "severity": "warning"}
            exp_annotations: {summary: "A certificate is about to expire; dkron status names it."}
  - interval: 1m
    input_series: [{series: 'dkron_warnings{job="dkron",kind="token"}', values: 0x20 1x20}]
    alert_rule_test:
      - {alertname: DkronTokenExpiring, eval_time: 19m}
      - alertname: DkronTokenExpiring
        eval_time: 30m
        exp_alerts:
          - exp_labels: {"job": "dkron", "severity": "warning"}
            exp_annotations: {summary: "A token in use is about to expire; dkron status names it to an admin."}
  - interval: 1m
    input_series: [{series: 'dkron_warnings{job="dkron",kind="calendar"}', values: 0x20 1x20}]
    alert_rule_test:
      - {alertname: DkronCalendarEnding, eval_time: 19m}
      - alertname: DkronCalendarEnding
        eval_time: 30m
        exp_alerts:
          - exp_labels: {"job": "dkron", "severity": "warning"}
            exp_annotations: {summary: "A calendar leaves a job without further runs; dkron status names the job."}
  - interval: 1m
    input_series: [{series: 'dkron_warnings{job="dkron",kind="secret"}', values: 0x20 1x20}]
    alert_rule_test:
      - {alertname: DkronSecretKeyMissing, eval_time: 19m}
      - alertname: DkronSecretKeyMissing
        eval_time: 30m
        exp_alerts:
          - exp_labels: {"job": "dkron", "severity": "warning"}
            exp_annotations: {summary: "A server lacks the key of a secret; dkron status names the server."}
