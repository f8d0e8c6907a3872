paths:
  /v1/chain-steps:
    get:
      operationId: chainSteps
      summary: Steps of chain runs that failed or were not reached, newest first
      x-role: read
      parameters:
        - $ref: '#/components/parameters/Pretty'
        - name: from
          in: query
          schema: {type: string, format: date-time}
          description: the chain run had not ended before this time
        - name: to
          in: query
          schema: {type: string, format: date-time}
          description: the chain run started before this time
        - $ref: '#/components/parameters/Job'
        - $ref: '#/components/parameters/Owner'
        - $ref: '#/components/parameters/Search'
        - $ref: '#/components/parameters/Start'
        - $ref: '#/components/parameters/End'
        - {name: state, in: query, schema: {type: string, enum: [failed, not_reached]}, description: by default both}
        - name: unstarted
          in: query
          schema: {type: string}
          description: if present, also the followers of runs that were missed or suspended
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: array
                items:
                  type: object
                  properties:
                    job_name: {type: string}
                    state: {type: string, enum: [failed, not_reached]}
                    chain_run: {type: string, description: absent if none began}
                    at: {type: string, format: date-time}
                    chain_started_at: {type: string, format: date-time}
                    resumable:
                      type: boolean
                      description: the chain run has jobs to restart, and the caller may run this job
                    group: {type: integer, format: int64}
                    verdict: {$ref: '#/components/schemas/VerdictState'}
                    message: {type: string}
                    count: {type: integer, description: 'without a chain run: how many runs the row stands for'}
          headers: {X-Total-Count: {schema: {type: string}}, Link: {schema: {type: string}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/jobs/{job}/chain:
    get:
      operationId: jobChain
      summary: Parents and dependents
      x-role: read
      parameters:
        - $ref: '#/components/parameters/JobInPath'
        - $ref: '#/components/parameters/Pretty'
      responses:
        '200':
          description: chain
          content:
            application/json:
              schema:
                type: object
                properties:
                  job: {type: string}
                  parents:
                    type: array
                    items: {type: string}
                    description: all ancestors, each after its own parents
                  dependents:
                    type: array
                    items:
                      type: object
                      properties:
                        name: {type: string}
                        dependents: {type: array, items: {type: object, properties: {}}}
                    description: a job with several parents stands under each, and has its own dependents only the first time
                  jobs:
                    type: array
                    description: >-
                      status of each job in the chain, including this one. Unlike dependents, which ends after 51
                      levels, it has all levels
                    items:
                      type: object
                      properties:
                        name: {type: string}
                        uid: {type: string}
                        status: {type: string}
                        disabled: {type: boolean}
                        parent_job: {type: string, description: absent if it has none that the caller may see}
                        last_run:
                          type: string
                          format: date-time
                          description: when its newest run began; absent if it never ran
                        needs:
                          type: array
                          description: the entries of needs that the caller may see; absent, like join, if the job has none
                          items: {$ref: '#/components/schemas/PipelineEdge'}
                        join: {type: string}
        default: {$ref: '#/components/responses/Problem'}

  /v1/pipelines:
    get:
      operationId: listPipelines
      summary: List the sets of jobs that are connected as parents and dependents
      x-role: read
      parameters:
        - {name: job, in: query, schema: {type: string}, description: 'only that of this job, even if it stands alone'}
        - {name: search, in: query, schema: {type: string}, description: part of a job's name}
        - $ref: '#/components/parameters/Pretty'
        - $ref: '#/components/parameters/Start'
        - $ref: '#/components/parameters/End'
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: array
                items:
                  type: object
                  properties:
                    jobs:
                      type: array
                      description: those that the caller may see, each after its parents
                      items:
                        type: object
                        properties:
                          name: {type: string}
                          head: {type: string, description: 'for a step or a head: the name of its pipeline file'}
                          needs:
                            type: array
                            items: {$ref: '#/components/schemas/PipelineEdge'}
                          join: {type: string}
                          disabled: {type: boolean}
                          suspended: {type: boolean}
                          on_failure: {type: boolean, description: true if it runs after any failure above it; otherwise absent}
        default: {$ref: '#/components/responses/Problem'}

  /v1/chain-runs:
    get:
      operationId: listChainRuns
      summary: List chain runs, newest first
      x-role: read
      parameters:
        - {name: job, in: query, schema: {type: string}, description: only those that this job takes part in}
        - name: pipeline
          in: query
          schema: {type: string}
          description: 'instead of job: those that any job of this job''s pipeline takes part in'
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 100, default: 20}}
      responses:
        '200':
          description: OK
          content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/ChainRun'}}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/chain-runs/{id}:
    get:
      operationId: getChainRun
      summary: The state of each job in a chain run
      x-role: read
      parameters:
        - $ref: '#/components/parameters/IdInPath'
      responses:
        '200':
          description: OK
          content: {application/json: {schema: {$ref: '#/components/schemas/ChainRun'}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/chain-runs/{id}/steps/{job}:
    get:
      operationId: getChainStep
      summary: The executions, inputs and items of a step
      x-role: read
      parameters:
        - $ref: '#/components/parameters/IdInPath'
        - $ref: '#/components/parameters/JobInPath'
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                properties:
                  executions:
                    type: array
                    description: of its newest run, without output
                    items: {$ref: '#/components/schemas/Execution'}
                  items:
                    type: array
                    description: in the order of the list; absent unless its newest run has items
                    items: {$ref: '#/components/schemas/Item'}
                  inputs:
                    type: object
                    description: the results that it got, by parent
                    additionalProperties: {type: object, additionalProperties: {type: string}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/chain-runs/{id}/resume:
    post:
      operationId: resumeChainRun
      summary: Continue a chain run at what failed, with the earlier results
      description: Without `from`, the response is 409 if later runs have done all its work for that instant, or are doing it, if a step would start before a new parent that has not done its work, and if it would start a job that may be a renamed step whose work is done. It is also 409 if an edited `when` would leave out a step without another branch in its place, if a step would get an early instant's input for a period that it has joined by since, and if it would repeat a later success whose parent has failed again. A dry run that has no job to start gives the advice after an edit as a warning instead.
      x-role: run
      parameters:
        - $ref: '#/components/parameters/IdInPath'
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/DkronKeyRetention'
        - {name: dry_run, in: query, schema: {type: boolean}, description: only return the jobs and the warnings}
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                from: {type: string, description: 'the job to run again with all below it, also after a success'}
      responses:
        '202':
          description: resumed
          content: {application/json: {schema: {type: object, properties: {id: {type: string}}}}}
        2XX:
          description: 200 with dry_run
          content:
            application/json:
              schema:
                type: object
                properties:
                  id: {type: string}
                  restarts: {type: array, items: {type: string}}
                  warnings: {type: array, items: {type: string}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/chain-runs/{id}/cancel:
    post:
      operationId: cancelChainRun
      summary: Cancel the running and queued jobs of a chain run
      x-role: run
      parameters:
        - $ref: '#/components/parameters/IdInPath'
      responses:
        '202':
          description: they are being cancelled
          content: {application/json: {schema: {type: object, properties: {id: {type: string}}}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/chain-runs/{id}/steps/{job}/mark:
    post:
      operationId: markChainStep
      summary: Mark a failed step as done, and continue below it
      description: The response is 409 if an edited `when` would then leave out undone work without another branch in its place.
      x-role: run
      parameters:
        - $ref: '#/components/parameters/IdInPath'
        - $ref: '#/components/parameters/JobInPath'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [reason]
              additionalProperties: false
              properties:
                reason: {type: string, minLength: 1, maxLength: 500}
      responses:
        '202':
          description: marked
          content: {application/json: {schema: {type: object, properties: {id: {type: string}}}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/jobs/{job}/instants:
    get:
      operationId: listInstants
      summary: The verdict of each instant of a job, oldest first
      x-role: read
      parameters:
        - $ref: '#/components/parameters/JobInPath'
        - {name: from, in: query, schema: {type: string}, description: 'an RFC 3339 time, or a date in the zone of the job'}
        - {name: to, in: query, schema: {type: string}, description: 'likewise; included. By default now'}
        - {name: last, in: query, schema: {type: integer, default: 30}, description: 'without from: how many instants'}
        - {name: groups, in: query, schema: {type: string}, description: 'in place of a time: run groups, with commas'}
      responses:
        '200':
          description: OK
          content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Verdict'}}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/jobs/{job}/grid:
    get:
      operationId: pipelineGrid
      summary: The verdicts of all jobs of a job's pipeline
      x-role: read
      parameters:
        - $ref: '#/components/parameters/JobInPath'
        - {name: from, in: query, schema: {type: string}, description: 'an RFC 3339 time, or a date in the zone of the job'}
        - {name: to, in: query, schema: {type: string}, description: 'likewise; included. By default now'}
        - {name: last, in: query, schema: {type: integer, default: 30}, description: 'without from: how many instants'}
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                properties:
                  jobs:
                    type: array
                    description: those that the caller may see, each after its parents
                    items:
                      type: object
                      properties:
                        name: {type: string}
                        timezone: {type: string, description: of its days}
                        first_recorded:
                          type: string
                          format: date-time
                          description: its first instant that was run or missed, or else its creation; absent if older records have expired
                        instants: {type: array, items: {$ref: '#/components/schemas/Verdict'}}
                  changed: {type: array, items: {$ref: '#/components/schemas/ChangedDay'}}
                  hidden_undone:
                    type: array
                    description: the days that are undone in followers which are hidden from the caller
                    items: {type: string, format: date}
        default: {$ref: '#/components/responses/Problem'}

  /v1/jobs/{job}/repairs:
    post:
      operationId: repairPipeline
      summary: Start what failed, was missed, was not reached or is stale in a job's pipeline
      x-role: run
      parameters:
        - $ref: '#/components/parameters/JobInPath'
        - {name: dry_run, in: query, schema: {type: boolean}, description: only return the plan}
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [from, to]
              additionalProperties: false
              properties:
                from: {type: string, description: 'an RFC 3339 time, or a date in the zone of each job'}
                to: {type: string, description: likewise; included}
                instants: {type: array, items: {type: string, format: date-time}, description: only these of that time}
                include: {type: array, items: {type: string, enum: [unknown, cancelled, added]}}
                start: {type: array, items: {type: string}, description: the jobs from which the changed days are to run}
      responses:
        '200':
          description: what it started, or would
          content:
            application/json:
              schema:
                type: object
                properties:
                  starts: {type: array, items: {$ref: '#/components/schemas/RepairItem'}}
                  follows: {type: array, items: {$ref: '#/components/schemas/RepairItem'}}
                  left: {type: array, items: {$ref: '#/components/schemas/RepairItem'}}
                  refused: {type: array, items: {$ref: '#/components/schemas/RepairItem'}}
                  changed: {type: array, items: {$ref: '#/components/schemas/ChangedDay'}}
                  added: {type: integer, description: how many verdicts of inserted steps it leaves out}
                  in_order:
                    type: boolean
                    description: only in a dry run, if a pipeline has after_previous. A caller that waits must start one day at a time
                  advancing:
                    type: boolean
                    description: only with in_order, while a day of that time runs, or is queued and waits for no other day
                  warnings: {type: array, items: {type: string}}
        default: {$ref: '#/components/responses/Problem'}
components:
  schemas:
    PipelineEdge:
      type: object
      properties:
        job: {type: string, description: the parent}
        'on': {type: string}
        when:
          type: object
          additionalProperties:
            anyOf:
              - {type: array, items: {type: string}}
              - {type: object, required: [not], properties: {not: {type: array, items: {type: string}}}}
          description: >-
            for each key of the parent's result, the values of which it must have one, or under not those that it must not have;
            absent if there are none
        optional: {type: boolean, description: also met if the parent was not needed; absent if false}

    ItemCount:
      type: object
      description: of a step with for_each, while it runs and afterwards
      properties:
        count: {type: integer}
        succeeded: {type: integer}
    Item:
      type: object
      required: [index, state]
      properties:
        index: {type: integer, description: 'its position in the list, from 0'}
        value:
          type: string
          description: as in DKRON_ITEM; absent if a parent is hidden from the caller, or the execution of the step is no longer kept
        state:
          type: string
          enum: [scheduled, running, lost, success, failed, cancelled, undone]
          description: undone if the step has ended, and the item never started or its execution is no longer kept
        error: {type: string, description: 'of its last failed attempt, until it has succeeded. It begins with timeout or memory-limit if that ended the attempt'}
        execution: {type: string, description: 'its last attempt, while that is kept'}

    VerdictState:
      type: string
      enum: [success, failed, missed, not_reached, running, waiting, not_needed, stale, cancelled, unknown]
    Verdict:
      type: object
      properties:
        at: {type: string, format: date-time}
        day: {type: string, description: the date that its runs get}
        unit: {type: string, description: names the work within its job; two can share an instant}
        state: {$ref: '#/components/schemas/VerdictState'}
        reason: {type: string, description: 'a code that says more, such as expired, no-record, lost, added, when, marked, tolerated or started'}
        chain_run: {type: string}
        groups: {type: array, items: {type: integer, format: int64}, description: 'its kept runs, newest first'}
        execution: {type: string, description: of the newest run}
        started_at: {type: string, format: date-time}
        finished_at: {type: string, format: date-time}
        marked: {type: string, description: 'who has marked its failure as done, and why'}
        items: {$ref: '#/components/schemas/ItemCount'}
    ChangedDay:
      type: object
      description: an undone day that starts only when a person has chosen where
      required: [at, day, unit, reason, start, message]
      properties:
        at: {type: string, format: date-time, description: the instant of its first job}
        day: {type: string, format: date}
        unit: {type: string}
        reason: {type: string, enum: [step-gone, left-out, files-overwritten, workspace-gone]}
        start: {type: array, items: {type: string}, description: the steps from which it would run completely; empty if there are none to offer}
        message: {type: string, description: what has changed and what to do}
    RepairItem:
      type: object
      properties:
        job: {type: string}
        at: {type: string, format: date-time}
        day: {type: string}
        unit: {type: string}
        state: {$ref: '#/components/schemas/VerdictState'}
        reason: {type: string}
        by: {type: string, enum: [resume, backfill]}
        chain_run: {type: string}
        backfill: {type: string}
        message: {type: string, description: why it is left or was refused}
        conditional: {type: boolean, description: true if it follows only where a when holds or a join starts that the repair cannot be sure of; otherwise absent}
    ChainRun:
      type: object
      properties:
        id: {type: string}
        state:
          type: string
          enum: [running, success, failed, cancelled, incomplete]
          description: incomplete also if only hidden steps did not succeed, unless the caller may read their head
        hidden_undone: {type: boolean, description: true if the state is due to a step that is hidden from the caller; otherwise absent}
        root:
          type: string
          description: its first job; absent, like trigger and backfill, if the caller may not see it
        trigger: {type: string, description: why the first job ran}
        backfill: {type: string, description: 'the id of the backfill that started it, if one did'}
        task: {type: string, description: 'the key of the task of root that it works for. It then has no day, and only a retry of the task continues it'}
        at: {type: string, format: date-time, description: the instant that its runs work for}
        timezone: {type: string, description: 'in which at has its date; absent if an older version began it'}
        started_at: {type: string, format: date-time}
        finished_at: {type: string, format: date-time, nullable: true}
        resumes: {type: integer}
        jobs:
          type: array
          description: those that the caller may see, each after its parents
          items:
            type: object
            properties:
              name: {type: string}
              state:
                type: string
                enum: [waiting, queued, running, success, failed, cancelled, skipped, not_reached, deferred, unknown]
              needs:
                type: array
                description: the parents that the caller may see
                items: {$ref: '#/components/schemas/PipelineEdge'}
              reason:
                type: string
                description: >-
                  why it is in this state, such as parents, condition, overlap, inactive, added, not-in-chain-run,
                  independent-parent, later-instant, incomplete-period, started, period-joined, params-differ, no-timezone, runs-under-way,
                  ran-elsewhere, taken-over, outdated, when, missing-key, edited, chain-timeout, workspace-gone or marked; lost also for a running step
              waits_for: {type: array, items: {type: string}, description: the parents that have not ended}
              blocked_by:
                type: array
                items: {type: string}
                description: the parents because of which it was not reached
              message: {type: string, description: 'the reason in words, or what is wrong with the list of a step with for_each'}
              resume_from: {type: string, description: 'the parent whose result has made it fail, so that a resume has to start there'}
              group:
                type: integer
                format: int64
                description: of its executions; absent, like the times, unless it started
              started_at: {type: string, format: date-time}
              finished_at: {type: string, format: date-time, nullable: true}
              items: {$ref: '#/components/schemas/ItemCount'}
              workspace: {type: string, description: 'of a head: where the workspace of its steps is, as node:NAME or volume:NAME; absent after a success'}
              tolerated: {type: boolean, description: true for a failure that allow_failure covers; otherwise absent}
              needed:
                type: boolean
                description: >-
                  false for a step that was not reached although nothing broke, such as a handler of failures; otherwise
                  absent
        repeated:
          type: boolean
          description: it did not succeed, and later runs have taken up its work for the same instant with the same parameters
        restarts:
          type: array
          items: {type: string}
          description: the jobs that the caller's resume would start; empty if it is repeated or changed, or works for a task
        changed: {$ref: '#/components/schemas/ChangedDay'}
