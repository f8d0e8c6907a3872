paths:
  /v1/busy:
    get:
      operationId: busy
      summary: Running executions
      description: In the order of their start, with their output so far.
      x-role: read
      parameters:
        - $ref: '#/components/parameters/Pretty'
        - $ref: '#/components/parameters/OutputSizeLimit'
      responses:
        '200':
          description: executions
          content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Execution'}}}}
          headers: {X-Total-Count: {schema: {type: string}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/events:
    get:
      operationId: events
      summary: Changes as they happen
      x-role: read
      parameters:
        - {name: job, in: query, schema: {type: string}}
        - name: types
          in: query
          schema: {type: string}
          description: job, job-deleted, execution, missed, member, cluster
        - {name: Last-Event-ID, in: header, schema: {type: string}, description: event to continue after}
      responses:
        '200':
          description: events
          content: {text/event-stream: {schema: {type: string}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/executions:
    get:
      operationId: allExecutions
      summary: Executions of all jobs, newest first
      description: >-
        With any of from, to, job, owner, search, node, trigger, limit and cursor, all retained executions are searched,
        and since, _start and _end are refused. Without them, the list has the last 20 run groups of each job.
      x-role: read
      parameters:
        - $ref: '#/components/parameters/Pretty'
        - name: state
          in: query
          schema:
            type: string
            pattern: ^(waiting|running|success|failed|cancelled|lost)(,(waiting|running|success|failed|cancelled|lost))*$
          description: waiting, running, success, failed, cancelled or lost; in a search also several, with commas
        - {name: since, in: query, schema: {type: string, format: date-time}}
        - $ref: '#/components/parameters/OutputSizeLimit'
        - $ref: '#/components/parameters/Start'
        - $ref: '#/components/parameters/End'
        - name: from
          in: query
          schema: {type: string, format: date-time}
          description: it had not ended before this time
        - {name: to, in: query, schema: {type: string, format: date-time}, description: it started before this time}
        - $ref: '#/components/parameters/Job'
        - $ref: '#/components/parameters/Owner'
        - $ref: '#/components/parameters/Search'
        - {name: node, in: query, schema: {type: string}, description: exact name of the node}
        - name: trigger
          in: query
          schema: {type: string, enum: [schedule, manual, dependent, retry, create, backfill, hook, task]}
          description: what started it
        - name: limit
          in: query
          schema: {type: integer, minimum: 1, maximum: 1000, default: 100}
          description: rows of a page
        - {name: cursor, in: query, schema: {type: string}, description: from the Link header of the previous page}
      responses:
        '200':
          description: executions
          content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Execution'}}}}
          headers:
            Link: {description: the next page of a search; it may follow a short or empty page, schema: {type: string}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/missed:
    get:
      operationId: allMissed
      summary: Scheduled runs of all jobs that did not start, newest first
      x-role: read
      parameters:
        - $ref: '#/components/parameters/Pretty'
        - name: from
          in: query
          schema: {type: string, format: date-time}
          description: the last one was not due before this time
        - name: to
          in: query
          schema: {type: string, format: date-time}
          description: the first one was due before this time
        - $ref: '#/components/parameters/Job'
        - $ref: '#/components/parameters/Owner'
        - $ref: '#/components/parameters/Search'
        - $ref: '#/components/parameters/Start'
        - {name: _end, in: query, schema: {type: integer}, description: row after the last; by default 100 rows}
        - name: kind
          in: query
          schema: {type: string, enum: [missed, suspended, skipped]}
          description: skipped stands for the reasons forbid and cancelled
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
                    owner: {type: string}
                    reason:
                      type: string
                      enum:
                        - down
                        - no-leader
                        - store
                        - rollback
                        - misfire
                        - forbid
                        - suspended
                        - cordoned
                        - queue-full
                        - queue-timeout
                        - cancelled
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
                    made_up: {type: boolean, description: 'they ran later, with success; absent otherwise'}
                    kind: {type: string, enum: [missed, suspended, skipped]}
                    count_in_period: {type: integer, format: int64, description: how many were due between from and to}
          headers:
            X-Total-Count: {schema: {type: string}}
            Link: {schema: {type: string}}
            Dkron-Missed-Count:
              schema: {type: string}
              description: the missed runs of the period, counted as in the hourly totals
        default: {$ref: '#/components/responses/Problem'}

  /v1/jobs/{job}/executions:
    get:
      operationId: executions
      summary: The job's executions
      description: Running ones have their output so far.
      x-role: read
      parameters:
        - $ref: '#/components/parameters/JobInPath'
        - $ref: '#/components/parameters/Pretty'
        - $ref: '#/components/parameters/OutputSizeLimit'
        - {name: _sort, in: query, schema: {type: string}, description: any scalar field}
        - {name: _order, in: query, schema: {type: string, enum: [ASC, DESC]}}
        - $ref: '#/components/parameters/Start'
        - $ref: '#/components/parameters/End'
      responses:
        '200':
          description: executions
          content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Execution'}}}}
          headers:
            X-Total-Count: {schema: {type: string}}
            Link: {schema: {type: string}}
            Dkron-Oldest-Whole-Run:
              description: a group, once the job has reached its limit; of older regular runs, only failures are kept
              schema: {type: string}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      operationId: deleteExecutions
      summary: Delete ended executions, reset counters
      x-role: edit
      parameters:
        - $ref: '#/components/parameters/JobInPath'
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/DkronKeyRetention'
      responses:
        '200':
          description: the job
          content: {application/json: {schema: {$ref: '#/components/schemas/Job'}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/jobs/{job}/executions/{id}:
    get:
      operationId: execution
      summary: One execution
      x-role: read
      parameters:
        - $ref: '#/components/parameters/JobInPath'
        - $ref: '#/components/parameters/IdInPath'
        - $ref: '#/components/parameters/Pretty'
        - $ref: '#/components/parameters/OutputSizeLimit'
      responses:
        '200':
          description: the execution
          content: {application/json: {schema: {$ref: '#/components/schemas/Execution'}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/jobs/{job}/executions/{id}/cancel:
    post:
      operationId: cancelExecution
      summary: Cancel an execution
      description: Its process gets TERM, and then KILL after kill-grace.
      x-role: run
      parameters:
        - name: settle
          in: query
          schema: {type: boolean}
          description: end lost executions as failed, with the reason outcome-unknown; only if their processes have ended
        - $ref: '#/components/parameters/JobInPath'
        - $ref: '#/components/parameters/IdInPath'
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/DkronKeyRetention'
      responses:
        '202':
          description: being cancelled
          content: {application/json: {schema: {$ref: '#/components/schemas/Execution'}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/jobs/{job}/executions/{id}/output:
    get:
      operationId: output
      summary: 'Its output; as events with Accept: text/event-stream'
      x-role: read
      parameters:
        - $ref: '#/components/parameters/JobInPath'
        - $ref: '#/components/parameters/IdInPath'
        - {name: Range, in: header, schema: {type: string}, description: one range of bytes}
        - {name: Last-Event-ID, in: header, schema: {type: string}, description: offset to resume at}
      responses:
        '200':
          description: bytes
          headers: {Dkron-Output-Offset: {schema: {type: string}}}
          content:
            text/plain: {schema: {type: string}}
            application/octet-stream: {schema: {type: string, format: binary}}
            text/event-stream: {schema: {type: string}}
        '206':
          description: a range
          content:
            text/plain: {schema: {type: string}}
            application/octet-stream: {schema: {type: string, format: binary}}
        '416': {description: the range lies outside the output; Content-Range contains its length}
        default: {$ref: '#/components/responses/Problem'}

  /v1/jobs/{job}/executions/{id}/output/search:
    get:
      operationId: outputSearch
      summary: Lines of its output that contain a text
      x-role: read
      parameters:
        - $ref: '#/components/parameters/JobInPath'
        - $ref: '#/components/parameters/IdInPath'
        - name: q
          in: query
          required: true
          schema: {type: string, minLength: 1, maxLength: 1000}
          description: case-sensitive
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
      responses:
        '200':
          description: the lines, and whether more lines match
          content:
            application/json:
              schema:
                type: object
                properties:
                  lines:
                    type: array
                    items:
                      type: object
                      properties:
                        line: {type: integer, format: int64}
                        offset: {type: integer, format: int64}
                        text: {type: string}
                  more: {type: boolean}
        default: {$ref: '#/components/responses/Problem'}

  /v1/jobs/{job}/missed:
    get:
      operationId: jobMissed
      summary: Firings that did not run, newest first
      x-role: read
      parameters:
        - $ref: '#/components/parameters/JobInPath'
        - $ref: '#/components/parameters/Pretty'
        - $ref: '#/components/parameters/Start'
        - $ref: '#/components/parameters/End'
      responses:
        '200':
          description: missed
          content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Missed'}}}}
          headers: {X-Total-Count: {schema: {type: string}}, Link: {schema: {type: string}}}
        default: {$ref: '#/components/responses/Problem'}
components:
  schemas:
    Execution:
      type: object
      properties:
        id: {type: string}
        job_name: {type: string}
        started_at: {type: string, format: date-time}
        finished_at: {type: string, format: date-time}
        success: {type: boolean}
        output: {type: string}
        node_name: {type: string, description: 'dkron:items or dkron:steps if it only stands for the items of a step, or for the steps of a task'}
        group: {type: integer, format: int64}
        attempt: {type: integer, minimum: 1}
        output_truncated: {type: boolean}
        scheduled_at: {type: string, format: date-time, nullable: true}
        trigger: {type: string, enum: [schedule, manual, dependent, retry, create, backfill, hook, task]}
        state: {type: string, enum: [waiting, running, success, failed, cancelled, lost]}
        run_status:
          type: string
          enum: [running, success, failed, partially_failed, cancelled]
          description: the status of its whole run group; only in the list of one job's executions
        reason:
          type: string
          enum:
            - exit-code
            - signal
            - timeout
            - memory-limit
            - error
            - cancelled
            - node-stopped
            - no-target
            - not-started
            - outcome-unknown
          description: >-
            why it did not succeed; absent on success, and if an older version ran it. Later versions may add values
        exit_code: {type: integer, description: present if a process exited}
        started_by: {type: string, description: the caller who started the run group by hand; absent otherwise}
        cancelled_by: {type: string, description: the first caller who asked to cancel it; absent otherwise}
        backfill: {type: string, description: 'id of the backfill that asked for it, or for the root of its chain run'}
        task: {type: string, description: the key of the task that it is an attempt of}
        item: {type: integer, description: 'the position, from 0, of the item that it is an attempt of'}
        item_of: {type: string, description: the group of the run of the step that this item belongs to}
        lost_attempts:
          type: integer
          description: earlier attempts that were lost and repeated, which do not count against retries; absent if none
        wave: {type: integer, description: 'the number of its wave, from 1; absent if the run has no waves'}
        first_node: {type: string, description: 'the node of the first attempt, if this is a retry on another node'}
        not_before:
          type: string
          format: date-time
          description: the earliest start of a waiting execution, such as a retry
        worker: {type: string, description: 'the worker that claimed it, if it runs a method of an application'}
        replacement:
          type: string
          description: the node that ran it instead, since this one did not take it; absent otherwise
        details:
          type: object
          additionalProperties: {type: string}
          description: >-
            of a container: container_id, image_digest, and phase (pulling, waiting-for-volume). Of a Kubernetes Job:
            kubernetes_job, pod, phase (creating, scheduling, starting, stopping, reconnecting) and problem.
            While it runs, only
            where it is read by its id. Of a method: late (true) if it succeeded after its time limit, and logs_captured
            (false) if it printed nothing and its worker does not capture logs. Of a task: retry_after, the seconds for
            which the receiver of its request asked for a pause. Of any run: overdue (timeout, cancellation) if that has not
            stopped it, and timeout if its job has got another one since it started. Absent if empty
        output_size: {type: integer, format: int64}
        processor_errors:
          type: array
          items: {type: string}
          description: errors of processors; absent if there were none
        notifications:
          type: array
          description: notifications and their results; absent if there were none
          items: {$ref: '#/components/schemas/Notification'}
        at:
          type: string
          format: date-time
          description: the instant that its run works for; if absent, scheduled_at or else the time in group
        timezone: {type: string, description: 'in which at has its date; absent for tasks, and if an older version began it'}
        params:
          type: object
          additionalProperties: {type: string}
          description: the values of the job's parameters, as its process got them
        chain_run: {type: string, description: the id of its chain run; absent if it has none}
        result:
          type: object
          additionalProperties: {type: string}
          description: the values that it wrote to $DKRON_RESULT
        pools: {type: object, additionalProperties: {type: integer}, description: the slots that its run group took}
        queued_at: {type: string, format: date-time, description: when its run entered the queue}
        queue_id: {type: string, description: the id under which its run waited}

    Notification:
      type: object
      properties:
        channel: {type: string, enum: [mail, webhook, pre-webhook, cronitor]}
        event: {type: string, enum: [start, end, late]}
        state: {type: string, enum: [delivered, failed]}
        attempts: {type: integer, minimum: 1}
        at: {type: string, format: date-time}
        error: {type: string, description: why the last attempt failed; absent if delivered}

    Missed:
      type: object
      properties:
        reason:
          type: string
          enum:
            - down
            - no-leader
            - store
            - rollback
            - misfire
            - forbid
            - suspended
            - cordoned
            - queue-full
            - queue-timeout
            - cancelled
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
        made_up: {type: boolean, description: 'they ran later, with success; absent otherwise'}
