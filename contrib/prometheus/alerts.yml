groups:
  - name: dkron
    rules:
      - alert: DkronNoLeader
        expr: max by (job) (dkron_is_leader) == 0
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "No server leads, so nothing fires."}
      - alert: DkronAbsent
        expr: absent(dkron_is_leader)
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "Prometheus reaches no server."}
      - alert: DkronStoreDown
        expr: dkron_store_up == 0
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "The store takes no writes."}
      - alert: DkronStoreDamaged
        expr: dkron_store_damaged == 1
        labels: {severity: critical}
        annotations: {summary: "A server's store is damaged; /health/ready has the steps."}
      - alert: DkronFiringsHeld
        expr: dkron_firings_held > 0
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "Due firings do not start."}
      - alert: DkronFiringsMissed
        expr: increase(dkron_firings_missed_total[15m]) > 0
        labels: {severity: warning}
        annotations: {summary: "Firings were missed."}
      - alert: DkronJobFailing
        expr: max by (job, job_name) (dkron_job_failing) == 1
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "The last run of this job failed."}
      - alert: DkronJobMissed
        expr: max by (job, job_name) (dkron_job_missed) == 1
        labels: {severity: warning}
        annotations: {summary: "This job missed a run and has not run since."}
      - alert: DkronJobAlert
        expr: max by (job, job_name, kind) (dkron_job_alert_open{kind!="work_stalled"}) == 1
        labels: {severity: warning}
        annotations: {summary: "This job breaks an expectation."}
      - alert: DkronRunLost
        expr: max by (job) (dkron_alerts_open{kind="run_lost"}) > 0
        labels: {severity: critical}
        annotations: {summary: "A run on a missing machine blocks other work; dkron alerts says how to free it."}
      - alert: DkronWorkStalled
        expr: max by (job) (dkron_alerts_open{kind="work_stalled"}) > 0
        labels: {severity: critical}
        annotations: {summary: "Work has no node or worker, or a run does not stop; dkron alerts says what helps."}
      - alert: DkronMemberFailed
        expr: max by (job) (dkron_members{status="failed"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "A member does not answer."}
      - alert: DkronClockOffset
        expr: abs(dkron_clock_offset_seconds) > 1
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "The clock of this node is off by more than a second."}
      - alert: DkronLeaderUnsteady
        expr: max by (job) (changes(dkron_term[15m])) > 3
        labels: {severity: warning}
        annotations: {summary: "The leader changes often; look at network, load and disks."}
      - alert: DkronNotificationsLost
        expr: increase(dkron_notifications_total{outcome=~"failed|dropped"}[15m]) > 0
        labels: {severity: warning}
        annotations: {summary: "Notifications were given up."}
      - alert: DkronBackupFailing
        expr: max by (job) (dkron_warnings{kind="backup"}) > 0
        for: 5m
        labels: {severity: critical}
        annotations: {summary: "A server's automatic backup has failed or is overdue; dkron status says why."}
      - alert: DkronDiskLow
        expr: max by (job) (dkron_warnings{kind="disk"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "A node's disk is nearly full; dkron status names it."}
      - alert: DkronCertificateExpiring
        expr: max by (job) (dkron_warnings{kind="certificate"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "A certificate is about to expire; dkron status names it."}
      - alert: DkronTokenExpiring
        expr: max by (job) (dkron_warnings{kind="token"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "A token in use is about to expire; dkron status names it to an admin."}
      - alert: DkronCalendarEnding
        expr: max by (job) (dkron_warnings{kind="calendar"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "A calendar leaves a job without further runs; dkron status names the job."}
      - alert: DkronSecretKeyMissing
        expr: max by (job) (dkron_warnings{kind="secret"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "A server lacks the key of a secret; dkron status names the server."}
