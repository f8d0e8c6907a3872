paths:
  /v1/pools:
    get:
      operationId: listPools
      summary: List the pools and their use
      x-role: read
      responses:
        '200':
          description: OK
          content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Pool'}}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/pools/{name}:
    get:
      operationId: getPool
      summary: Show a pool, with its ETag
      x-role: read
      parameters:
        - $ref: '#/components/parameters/NameInPath'
      responses:
        '200':
          description: OK
          content: {application/json: {schema: {$ref: '#/components/schemas/Pool'}}}
        default: {$ref: '#/components/responses/Problem'}
    put:
      operationId: setPool
      summary: Create or replace a pool; If-Match is honoured
      x-role: admin
      parameters:
        - $ref: '#/components/parameters/NameInPath'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/Pool'}}}
      responses:
        '200':
          description: OK
          content: {application/json: {schema: {$ref: '#/components/schemas/Pool'}}}
        '201':
          description: created
          content: {application/json: {schema: {$ref: '#/components/schemas/Pool'}}}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      operationId: deletePool
      summary: Delete a pool that no job or run uses
      x-role: admin
      parameters:
        - $ref: '#/components/parameters/NameInPath'
      responses:
        '204': {description: done}
        default: {$ref: '#/components/responses/Problem'}

  /v1/pools/{name}/validate:
    post:
      operationId: validatePool
      summary: Check a pool as a save would, and store nothing
      x-role: admin
      parameters:
        - $ref: '#/components/parameters/NameInPath'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/Pool'}}}
      responses:
        '204':
          description: it would succeed, unless a warning says that it was not checked
          headers: {Warning: {schema: {type: string}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/queue:
    get:
      operationId: listQueue
      summary: List the waiting runs in their order
      x-role: read
      parameters:
        - {name: job, in: query, description: only runs of this job, schema: {type: string}}
        - {name: pool, in: query, description: only runs that need this pool, schema: {type: string}}
        - {name: _start, in: query, description: 'the first row, from 0', schema: {type: integer}}
        - {name: _end, in: query, description: 'after the last row; without it, 1,000 rows', schema: {type: integer}}
        - $ref: '#/components/parameters/Owner'
        - $ref: '#/components/parameters/Search'
        - {name: trigger, in: query, schema: {type: string}, description: exact trigger of the run}
        - {name: to, in: query, schema: {type: string, format: date-time}, description: it was queued before this time}
      responses:
        '200':
          description: OK
          content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/QueuedRun'}}}}
          headers:
            X-Total-Count: {schema: {type: integer}}
            Dkron-Hidden-Count: {description: runs of jobs that the caller may not see, schema: {type: integer}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/queue/{id}:
    get:
      operationId: getQueuedRun
      summary: Show a waiting run
      x-role: read
      parameters:
        - $ref: '#/components/parameters/IdInPath'
      responses:
        '200':
          description: OK
          content: {application/json: {schema: {$ref: '#/components/schemas/QueuedRun'}}}
        default:
          headers:
            Dkron-Execution-Group: {description: 'with 404, if the run has started recently', schema: {type: string}}
            Dkron-Drop-Reason: {description: 'why the run was dropped from the queue, if known', schema: {type: string}}
          description: problem
          content: {application/problem+json: {schema: {$ref: '#/components/schemas/Problem'}}}
    delete:
      operationId: cancelQueuedRun
      summary: Cancel a waiting run
      x-role: run
      parameters:
        - $ref: '#/components/parameters/IdInPath'
      responses:
        '204': {description: done}
        default: {$ref: '#/components/responses/Problem'}

  /v1/queue/{id}/start:
    post:
      operationId: startQueuedRun
      summary: Start a waiting run now, beyond all limits
      x-role: edit
      parameters:
        - $ref: '#/components/parameters/IdInPath'
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                properties:
                  id: {type: string}
                  job: {type: string}
                  group: {type: integer, format: int64}
        default: {$ref: '#/components/responses/Problem'}
components:
  schemas:
    Pool:
      type: object
      required: [slots]
      properties:
        name: {type: string}
        slots: {type: integer, minimum: 1, maximum: 1000000}
        jobs: {type: array, items: {type: string}, description: scopes of the jobs that may use it; empty for all}
        used: {type: integer, description: slots that runs hold, readOnly: true}
        free: {type: integer, description: slots that no run holds, readOnly: true}
        waiting: {type: integer, description: queued runs that need it, readOnly: true}
        running:
          type: array
          items:
            type: object
            properties:
              job: {type: string}
              group: {type: integer, format: int64}
              slots: {type: integer}
              job_deleted: {type: boolean, description: only if the job was deleted while the run went on}
          description: the run groups that hold slots
          readOnly: true
        hidden_running:
          type: integer
          description: further groups, of jobs that the caller may not see
          readOnly: true
        used_by: {type: array, items: {type: string}, description: the jobs that name it, readOnly: true}

    QueuedRun:
      type: object
      properties:
        id: {type: string}
        position: {type: integer, description: 'in the whole queue, from 1'}
        job: {type: string}
        trigger: {type: string}
        due_at: {type: string, format: date-time}
        queued_at: {type: string, format: date-time}
        expires_at: {type: string, format: date-time, description: when its queue_timeout ends}
        priority: {type: integer}
        effective_priority: {type: integer, description: with one point for each minute of waiting}
        pools: {type: object, additionalProperties: {type: integer}}
        waits_for:
          type: array
          items: {type: string}
          description: >-
            overlap, previous-day, pool:NAME, nodes, workers, suspension or disabled (both for runs of backfills and webhooks), or
            quarantine
        previous_day: {type: string, description: "with after_previous, the date or instant that it waits for, while that is not done"}
        repair_command: {type: string, description: the command that repairs previous_day; absent while that day is under way}
        started_by: {type: string}
        at: {type: string, format: date-time}
        params: {type: object, additionalProperties: {type: string}}
        backfill: {type: string}
        may_cancel: {type: boolean}
        may_start: {type: boolean}
