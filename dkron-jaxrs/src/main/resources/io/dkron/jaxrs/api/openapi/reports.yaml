paths:
  /v1/overview:
    get:
      operationId: overview
      summary: Numbers of jobs, executions and members
      x-role: read
      parameters:
        - $ref: '#/components/parameters/Pretty'
        - name: range
          in: query
          schema: {type: string, enum: [1h, 24h, 7d]}
          description: adds results over this time
        - name: broken
          in: query
          schema: {type: integer, minimum: 1, maximum: 100}
          description: adds up to N jobs each that are broken, missed runs, or have an overdue run
        - name: owners
          in: query
          schema: {type: integer, minimum: 1, maximum: 1000}
          description: adds up to N owners of jobs
        - name: explain
          in: query
          schema: {type: string}
          description: if present, adds situations, queued, held, undone, failed_tasks, and the situation of each listed job
      responses:
        '200':
          description: overview
          content:
            application/json:
              schema:
                type: object
                properties:
                  jobs:
                    type: object
                    properties: {}
                    additionalProperties: {type: integer}
                  running: {type: integer, format: int64}
                  blocking:
                    type: array
                    description: the oldest 100 open alerts of the kind run_lost, also those of deleted jobs
                    items:
                      type: object
                      properties:
                        job: {type: string}
                        text: {type: string}
                  stalled:
                    type: array
                    description: the same for the kind work_stalled
                    items:
                      type: object
                      properties:
                        job: {type: string}
                        text: {type: string}
                  warnings:
                    type: object
                    description: what is about to run out, as far as the caller may see it
                    properties:
                      total: {type: integer}
                      items:
                        type: array
                        description: up to 10 of each kind
                        items:
                          type: object
                          properties:
                            kind: {type: string, description: 'backup, disk, certificate, token, calendar or secret'}
                            subject: {type: string, description: 'the name of the node, token or job'}
                            text: {type: string}
                  backups:
                    type: object
                    description: the automatic backups of the server that responds; only for a reader of all jobs
                    properties:
                      enabled: {type: boolean}
                      folder: {type: string}
                      newest: {type: string, format: date-time, nullable: true}
                      on_data_disk: {type: boolean, description: they are on the disk of the data directory}
                  orphaned:
                    type: array
                    description: the oldest 100 executions of deleted jobs that may still run
                    items:
                      type: object
                      properties:
                        job: {type: string}
                        execution: {type: string}
                        state: {type: string, description: running or lost}
                  quarantined:
                    type: array
                    description: at most 100
                    items:
                      type: object
                      properties:
                        kind: {type: string, enum: [job, backfill, chain run]}
                        id: {type: string, description: of the backfill or chain run; empty for a job}
                        job: {type: string}
                        failed_at: {type: string, format: date-time}
                        error: {type: string, description: the class of the exception}
                  members:
                    type: object
                    description: by status, and the number of live servers
                    properties: {}
                    additionalProperties: {type: integer}
                  cluster:
                    type: object
                    properties:
                      node: {type: string, description: the node that answers}
                      leader: {type: string, description: empty if there is no leader}
                      term: {type: integer, format: int64}
                      store: {type: string}
                      store_status: {type: string, enum: [ok, away]}
                      raft: {type: boolean, description: whether /v1/raft exists}
                      format: {type: integer, description: the format version of the stored data}
                      older_servers:
                        type: array
                        items: {type: string}
                        description: the servers with an older format than the one that answers, also those that are down
                      spare_servers:
                        type: integer
                        description: >-
                          how many more servers may fail while jobs still run; negative if the majority of votes is lost
                      clock_offsets:
                        type: object
                        description: seconds by which each node's clock is ahead of the answering node's
                        properties: {}
                        additionalProperties: {type: number}
                  results:
                    type: object
                    description: 'only with range: the last 20 run groups of each job, counted by start time'
                    properties:
                      range: {type: string}
                      step: {type: integer, format: int64, description: seconds}
                      steps:
                        type: array
                        description: steps that are not empty
                        items:
                          type: object
                          properties:
                            at: {type: string, format: date-time}
                            success: {type: integer}
                            failed: {type: integer}
                            cancelled: {type: integer}
                  undone:
                    type: object
                    description: 'only with explain: pipelines with undone days that are not dismissed'
                    properties:
                      total: {type: integer}
                      complete: {type: boolean, description: false if some pipelines were not checked}
                      jobs:
                        type: array
                        description: at most 20
                        items:
                          type: object
                          properties:
                            name: {type: string, description: the pipeline's first job}
                            owner: {type: string}
                            may_dismiss: {type: boolean, description: whether the caller may run one of undone_jobs}
                            runnable_job:
                              type: string
                              description: the job to name in a repair or dismissal; absent if the caller may run none
                            undone_jobs: {type: array, items: {type: string}}
                            days: {type: array, items: {type: string, format: date}, description: oldest first}
                            states: {type: array, items: {type: string}, description: of the undone verdicts}
                  failed_tasks:
                    type: object
                    description: 'only with explain: jobs with failed tasks that are not dismissed'
                    properties:
                      total: {type: integer}
                      complete: {type: boolean, description: false if some dismissed jobs were not checked}
                      jobs:
                        type: array
                        description: at most 20
                        items:
                          type: object
                          properties:
                            name: {type: string}
                            owner: {type: string}
                            may_dismiss: {type: boolean}
                            count: {type: integer, format: int64}
                            failures: {type: string, description: names the failed tasks that are counted here; for task-changes}
                            dropped:
                              type: integer
                              format: int64
                              description: failed tasks that were deleted since the last dismissal because the job had too many
                  broken:
                    type: object
                    description: 'only with broken: enabled jobs whose last ended run failed'
                    properties:
                      total: {type: integer}
                      jobs:
                        type: array
                        description: jobs that broke last come first
                        items:
                          type: object
                          properties:
                            name: {type: string}
                            displayname: {type: string}
                            owner: {type: string}
                            owner_email: {type: string}
                            status: {type: string, enum: [failed, partially_failed]}
                            since:
                              type: string
                              format: date-time
                              description: >-
                                start of the first failed run after the last success; if that success is older than the
                                last 20 runs, its time
                            longer: {type: boolean, description: whether the job may have failed even earlier}
                            execution: {type: string, description: id of the last failed execution; empty if unknown}
                            reason: {type: string, description: of that execution; absent if unknown}
                            exit_code: {type: integer, description: of that execution; absent if it has none}
                            node_name: {type: string, description: of that execution; absent if unknown}
                            started_at:
                              type: string
                              format: date-time
                              description: of that execution; absent if unknown
                            finished_at:
                              type: string
                              format: date-time
                              description: of that execution; absent if unknown
                            situation: {$ref: '#/components/schemas/Situation'}
                  missed:
                    type: object
                    properties:
                      total: {type: integer}
                      jobs:
                        type: array
                        items:
                          type: object
                          properties:
                            name: {type: string}
                            displayname: {type: string}
                            owner: {type: string}
                            owner_email: {type: string}
                            reason:
                              type: string
                              enum:
                                - down
                                - no-leader
                                - store
                                - misfire
                                - rollback
                                - queue-full
                                - queue-timeout
                                - quarantined
                                - no-target
                                - results-too-large
                                - incomplete-period
                                - missing-key
                                - chain-timeout
                                - results-differ
                            count: {type: integer, format: int64}
                            first: {type: string, format: date-time}
                            last: {type: string, format: date-time}
                            ran_since: {type: boolean}
                            situation: {$ref: '#/components/schemas/Situation'}
                        description: each with its newest record of missed runs; jobs that have not run since come first
                    description: >-
                      only with broken: enabled jobs that missed a run within 24 hours, or have not run since they
                      missed one
                  owners:
                    type: array
                    description: 'only with owners: owners with most jobs come first'
                    items:
                      type: object
                      properties:
                        name: {type: string}
                        jobs: {type: integer}
                  overdue:
                    type: object
                    properties:
                      total: {type: integer}
                      jobs:
                        type: array
                        items:
                          type: object
                          properties:
                            name: {type: string}
                            owner: {type: string}
                            execution: {type: string}
                            node_name: {type: string}
                            started_at: {type: string, format: date-time}
                            usual_ms:
                              type: integer
                              format: int64
                              description: median of the recent successes; absent without one
                    description: >-
                      only with broken: jobs whose oldest running execution exceeds expect.longest or, without that,
                      five minutes and twice the longest of at least three recent successes
                  waiting: {type: integer, description: 'those of the running executions that wait, as for a retry'}
                  situations:
                    type: object
                    description: jobs that have a reason of each state
                    additionalProperties: {type: integer}
                  queued: {type: integer, description: queued runs}
                  held:
                    type: object
                    properties:
                      total: {type: integer}
                      jobs:
                        type: array
                        items:
                          type: object
                          properties:
                            name: {type: string}
                            displayname: {type: string}
                            owner: {type: string}
                            situation: {$ref: '#/components/schemas/Situation'}
        default: {$ref: '#/components/responses/Problem'}

  /v1/stats:
    get:
      operationId: getStats
      summary: Executions for each day in UTC, oldest first
      x-role: read
      parameters:
        - {name: days, in: query, description: 30 unless it is a positive number; 365 at most, schema: {type: integer}}
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                properties:
                  stats:
                    type: array
                    items:
                      type: object
                      properties:
                        date: {type: string, format: date-time}
                        success_count: {type: integer}
                        failed_count: {type: integer}
        default: {$ref: '#/components/responses/Problem'}

  /v1/stats/hourly:
    get:
      operationId: getHourlyStats
      summary: Runs for each hour, oldest first
      x-role: read
      parameters:
        - $ref: '#/components/parameters/Pretty'
        - name: hours
          in: query
          schema: {type: integer, minimum: 1, maximum: 192, default: 24}
          description: up to and including the present one
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                properties:
                  hours:
                    type: array
                    items:
                      type: object
                      properties:
                        at: {type: string, format: date-time, description: start of the hour}
                        success: {type: integer, format: int64}
                        failed: {type: integer, format: int64}
                        cancelled: {type: integer, format: int64}
                        missed: {type: integer, format: int64}
                        complete:
                          type: boolean
                          description: false if the hour has no stored totals, and counts only the last 20 runs of each job
        default: {$ref: '#/components/responses/Problem'}

  /v1/reports:
    get:
      operationId: getReport
      summary: How jobs did, beside the period before
      x-role: read
      parameters:
        - name: group
          in: query
          description: >-
            job (default), owner or metadata.KEY; or day, week or month for rows over time, named by their first day
          schema: {type: string}
        - name: sort
          in: query
          description: >-
            reliability (default): the least reliable first; slowdown: those first whose mean duration grew by the
            largest factor, and by a second at least. Rows over time stay in the order of time
          schema: {type: string}
        - {name: q, in: query, description: 'only jobs with this in name, owner or metadata', schema: {type: string}}
        - {name: range, in: query, description: '30d (default), month, or 2026-11', schema: {type: string}}
        - {name: format, in: query, description: json or csv, schema: {type: string}}
        - $ref: '#/components/parameters/Start'
        - $ref: '#/components/parameters/End'
      responses:
        '200':
          description: OK
          content:
            application/json: {schema: {$ref: '#/components/schemas/Report'}}
            text/csv: {schema: {type: string}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/jobs/{job}/report:
    get:
      operationId: getJobReport
      summary: How a job did, day by day
      x-role: read
      parameters:
        - $ref: '#/components/parameters/JobInPath'
        - {name: range, in: query, description: '30d (default), month, or 2026-11', schema: {type: string}}
        - {name: format, in: query, description: json or csv, schema: {type: string}}
        - $ref: '#/components/parameters/Start'
        - $ref: '#/components/parameters/End'
      responses:
        '200':
          description: OK
          content:
            application/json: {schema: {$ref: '#/components/schemas/Report'}}
            text/csv: {schema: {type: string}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/jobs/{job}/dismissals/days:
    post:
      operationId: dismissUndoneDays
      summary: Take the undone days of a job's pipeline off the overview
      x-role: run
      parameters:
        - $ref: '#/components/parameters/JobInPath'
        - {name: days, in: query, schema: {type: string}, description: 'only these dates, separated by commas'}
      responses:
        '200':
          description: done
          content:
            application/json:
              schema: {$ref: '#/components/schemas/DismissalResult'}
        default: {$ref: '#/components/responses/Problem'}
  /v1/jobs/{job}/dismissals/tasks:
    post:
      operationId: dismissFailedTasks
      summary: Take a job's failed tasks off the overview
      x-role: run
      parameters:
        - $ref: '#/components/parameters/JobInPath'
        - {name: failures, in: query, schema: {type: string}, description: as in the overview; 409 if they have changed since}
      responses:
        '200':
          description: done
          content:
            application/json:
              schema: {$ref: '#/components/schemas/DismissalResult'}
        default: {$ref: '#/components/responses/Problem'}
components:
  schemas:
    DismissalResult:
      type: object
      properties:
        dismissed: {type: array, items: {type: string}, description: jobs that are not listed until something new fails}
        left: {type: array, items: {type: string}, description: jobs that stay listed since the caller may not run them}
    ReportRow:
      type: object
      properties:
        name: {type: string}
        jobs: {type: integer}
        due: {type: integer}
        ran: {type: integer}
        succeeded: {type: integer}
        failed: {type: integer}
        missed: {type: integer}
        missed_down: {type: integer}
        missed_no_leader: {type: integer}
        missed_store: {type: integer}
        missed_misfire: {type: integer}
        missed_rollback: {type: integer}
        skipped: {type: integer}
        success_rate: {type: number, nullable: true}
        duration_mean_ms: {type: number, nullable: true}
        duration_p50_ms: {type: number, nullable: true}
        duration_p95_ms: {type: number, nullable: true}
        lateness_p50_ms: {type: number, nullable: true}
        lateness_p95_ms: {type: number, nullable: true}
        expectations_kept: {type: number, nullable: true}
        previous: {type: object, nullable: true, description: the same figures for the period before}
        missed_cordoned: {type: integer, description: Missed because every matching node was cordoned.}
        suspended: {type: integer, description: Not run because the job was suspended; outside the success rate.}
        missed_queue_full: {type: integer}
        missed_queue_timeout: {type: integer}

    Report:
      type: object
      properties:
        from: {type: string, format: date}
        to: {type: string, format: date}
        previous_from: {type: string, format: date, nullable: true}
        total: {$ref: '#/components/schemas/ReportRow'}
        rows: {type: array, items: {$ref: '#/components/schemas/ReportRow'}}
