paths:
  /v1/jobs/{job}/tasks:
    get:
      operationId: listTasks
      summary: The tasks of a job in one state, and the counts of all
      x-role: read
      parameters:
        - $ref: '#/components/parameters/JobInPath'
        - name: state
          in: query
          schema: {type: string, enum: [scheduled, running, success, failed, cancelled], default: scheduled}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
        - {name: cursor, in: query, schema: {type: string}, description: from the previous page}
      responses:
        '200':
          description: a page of tasks
          content:
            application/json:
              schema:
                type: object
                properties:
                  counts: {type: object, additionalProperties: {type: integer}, description: 'by state, and held'}
                  first_due_at:
                    type: string
                    format: date-time
                    nullable: true
                    description: of the earliest scheduled task
                  failures: {type: string, description: names the failed tasks that are counted here; for task-changes}
                  under_way:
                    type: string
                    enum: [retry-failed, cancel-failed, retry-held, cancel-held, cancel-scheduled, delete-ended]
                    description: a change of many tasks that has not ended
                  tasks: {type: array, items: {$ref: '#/components/schemas/Task'}}
                  cursor: {type: string, description: absent on the last page}
        default: {$ref: '#/components/responses/Problem'}
    post:
      operationId: addTasks
      summary: Add tasks; if one is invalid, none is stored
      x-role: run
      parameters:
        - $ref: '#/components/parameters/JobInPath'
        - {name: replace, in: query, schema: {type: boolean}, description: replace the task of a known key}
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema: {type: array, minItems: 1, maxItems: 1000, items: {$ref: '#/components/schemas/NewTask'}}
      responses:
        '200':
          description: the tasks, in the order of the request
          content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Task'}}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/jobs/{job}/tasks/{key}:
    get:
      operationId: getTask
      summary: A task with its parameters and payload
      x-role: read
      parameters:
        - $ref: '#/components/parameters/JobInPath'
        - $ref: '#/components/parameters/KeyInPath'
        - {name: changed_by, in: query, schema: {type: string}, description: an Idempotency-Key of the caller; see the field changed}
      responses:
        '200':
          description: the task
          content: {application/json: {schema: {$ref: '#/components/schemas/Task'}}}
        default: {$ref: '#/components/responses/Problem'}
    put:
      operationId: putTask
      summary: Add a task
      x-role: run
      parameters:
        - $ref: '#/components/parameters/JobInPath'
        - $ref: '#/components/parameters/KeyInPath'
        - {name: replace, in: query, schema: {type: boolean}, description: replace the task of a known key}
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content: {application/json: {schema: {$ref: '#/components/schemas/NewTask'}}}
      responses:
        '200':
          description: the key is known; nothing changed, except with replace
          content: {application/json: {schema: {$ref: '#/components/schemas/Task'}}}
        '201':
          description: added
          content: {application/json: {schema: {$ref: '#/components/schemas/Task'}}}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      operationId: cancelTask
      summary: Cancel a task, also one that has not arrived yet
      x-role: run
      parameters:
        - $ref: '#/components/parameters/JobInPath'
        - $ref: '#/components/parameters/KeyInPath'
        - {name: state, in: query, schema: {type: string}, description: 409 unless the task has this state}
      responses:
        '200':
          description: cancelled
          content: {application/json: {schema: {$ref: '#/components/schemas/Task'}}}
        '202':
          description: it is running, and may still succeed
          content: {application/json: {schema: {$ref: '#/components/schemas/Task'}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/jobs/{job}/tasks/{key}/retry:
    post:
      operationId: retryTask
      summary: Schedule a failed, held or retriable cancelled task again
      x-role: run
      parameters:
        - $ref: '#/components/parameters/JobInPath'
        - $ref: '#/components/parameters/KeyInPath'
      responses:
        '200':
          description: the task
          content: {application/json: {schema: {$ref: '#/components/schemas/Task'}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/jobs/{job}/tasks/{key}/run:
    post:
      operationId: runTask
      summary: Make a scheduled task due now
      x-role: run
      parameters:
        - $ref: '#/components/parameters/JobInPath'
        - $ref: '#/components/parameters/KeyInPath'
      responses:
        '200':
          description: the task
          content: {application/json: {schema: {$ref: '#/components/schemas/Task'}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/jobs/{job}/task-changes:
    post:
      operationId: changeTasks
      summary: Retry, cancel or delete many tasks of a job
      x-role: run
      parameters:
        - $ref: '#/components/parameters/JobInPath'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [change]
              properties:
                change:
                  type: string
                  enum: [retry-failed, cancel-failed, retry-held, cancel-held, cancel-scheduled, delete-ended]
                  description: delete-ended needs the role admin
                failures:
                  type: string
                  description: limits retry-failed and cancel-failed to the failed tasks that were counted beside this value
      responses:
        '202':
          description: begun
          content:
            application/json:
              schema:
                type: object
                properties:
                  count: {type: integer, description: how many tasks it concerns at most}
                  replayed: {type: boolean, description: a request with this Idempotency-Key began it; count is what is left}
        default: {$ref: '#/components/responses/Problem'}
components:
  schemas:
    NewTask:
      type: object
      properties:
        key:
          type: string
          description: 1 to 200 letters, digits or characters of ._:@=+~-; generated if the path has none either
        at: {type: string, format: date-time, description: 'by default now; a past time orders it in its partition'}
        in: {type: string, description: 'a duration such as 72h or 3d, instead of at'}
        params: {type: object, additionalProperties: true}
        payload: {description: 'any JSON, up to 64 KiB or the limit of the store'}
        partition: {type: string, maxLength: 200, description: 'tasks of one partition run one at a time, in order'}

    Task:
      type: object
      required: [key, state, at, attempts]
      properties:
        key: {type: string}
        state: {type: string, enum: [scheduled, running, success, failed, cancelled]}
        at: {type: string, format: date-time, description: the time that it was scheduled for}
        asked_at: {type: string, format: date-time, description: a past time that orders it in its partition}
        partition: {type: string}
        held: {type: boolean, description: waits for a decision after a restore or rollback}
        lost: {type: boolean, description: 'when it is read: it counts as running, but its node is out of reach'}
        due_at: {type: string, format: date-time, description: until it has ended}
        finished_at: {type: string, format: date-time}
        cancel_requested: {type: boolean}
        successor_at: {type: string, format: date-time, description: if it was replaced while it runs}
        attempts: {type: integer}
        retriable: {type: boolean, description: present if it was cancelled and has kept its payload}
        execution: {type: string, description: the last attempt that ended; the next five fields are about it}
        reason: {type: string}
        error: {type: string}
        result: {type: object, additionalProperties: {type: string}}
        result_omitted: {type: boolean, description: 'true if its result was invalid, such as one above 4 KiB'}
        exit_code: {type: integer}
        chain_run: {type: string, description: 'for a task of a pipeline: the chain run that works for it, or that a retry continues'}
        progress: {type: number, description: 'of its running method, 0 to 1; only when it is read by its key'}
        message: {type: string, description: the status line that goes with progress}
        created:
          type: boolean
          description: 'when adding, and when cancelling an unknown key: whether the key was new'
        replayed: {type: boolean, description: a request with this Idempotency-Key had changed it already}
        changed: {type: boolean, description: 'with changed_by: whether that request is among the last 16 that changed it'}
        params: {type: object, additionalProperties: {type: string}, description: only when it is read by its key}
        payload: {description: only when it is read by its key}
