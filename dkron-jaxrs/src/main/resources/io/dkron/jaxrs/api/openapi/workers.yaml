paths:
  /v1/apps:
    get:
      operationId: listApps
      summary: List the applications with their workers
      x-role: read
      parameters: []
      responses:
        '200':
          description: OK
          content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Application'}}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/apps/{app}:
    get:
      operationId: getApp
      summary: Show an application
      x-role: read
      parameters:
        - $ref: '#/components/parameters/AppInPath'
      responses:
        '200':
          description: OK
          content: {application/json: {schema: {$ref: '#/components/schemas/Application'}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/apps/{app}/workers/{id}:
    put:
      operationId: registerWorker
      summary: Register a worker with its declarations
      x-role: work
      parameters:
        - $ref: '#/components/parameters/AppInPath'
        - $ref: '#/components/parameters/IdInPath'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [jobs]
              properties:
                version: {type: string}
                host: {type: string}
                jobs:
                  type: array
                  items:
                    type: object
                    required: [name]
                    properties:
                      name: {type: string, description: the method}
                      pipeline:
                        type: string
                        description: its own name for the head of a pipeline; for a step, what its name has before a -
                  description: 'declarations: the method and fields of a job'
                tasks:
                  type: boolean
                  description: whether the worker hands the payloads of tasks to its methods; otherwise it is offered no task
                pipelines:
                  type: boolean
                  description: whether it knows items, workspaces and the tasks of pipelines; otherwise it is offered none
                workspace_volume:
                  type: string
                  description: the shared volume on which it keeps workspaces; otherwise it is offered no step that has one
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                properties:
                  ruling: {type: boolean, description: whether these declarations apply}
                  problems: {type: array, items: {type: string}, description: "what could not be applied, such as a job that a newer deployment has retired"}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      operationId: removeWorker
      summary: Leave; runs that the worker still holds are lost
      x-role: work
      parameters:
        - $ref: '#/components/parameters/AppInPath'
        - $ref: '#/components/parameters/IdInPath'
      responses:
        '204': {description: left}
        default: {$ref: '#/components/responses/Problem'}

  /v1/apps/{app}/workers/{id}/poll:
    post:
      operationId: pollOffers
      summary: Wait for offers and cancellations
      x-role: work
      parameters:
        - $ref: '#/components/parameters/AppInPath'
        - $ref: '#/components/parameters/IdInPath'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [slots]
              properties:
                slots: {type: integer, description: runs at a time in all}
                wait_ms: {type: integer, description: at most 20000, format: int64}
                running: {type: array, items: {type: string}, description: ids of the runs that the worker holds}
                cancelling: {type: array, items: {type: string}, description: those whose cancellation it has received}
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                properties:
                  offers: {type: array, items: {type: object, properties: {id: {type: string}, method: {type: string}}}}
                  cancel: {type: array, items: {type: string}}
                  delete_workspaces:
                    type: array
                    items: {type: string}
                    description: ids of workspaces that are no longer needed; absent if there is none
        default: {$ref: '#/components/responses/Problem'}

  /v1/apps/{app}/workers/{id}/claims:
    post:
      operationId: claimRuns
      summary: Claim offered runs
      x-role: work
      parameters:
        - $ref: '#/components/parameters/AppInPath'
        - $ref: '#/components/parameters/IdInPath'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [token, runs]
              properties:
                token: {type: string, description: 'random, and the same when the claim is repeated'}
                runs: {type: array, items: {type: string}}
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                properties:
                  granted: {type: array, items: {$ref: '#/components/schemas/Grant'}}
                  refused: {type: array, items: {type: string}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/apps/{app}/workers/{id}/reports:
    post:
      operationId: reportRuns
      summary: Report output, progress and results
      x-role: work
      parameters:
        - $ref: '#/components/parameters/AppInPath'
        - $ref: '#/components/parameters/IdInPath'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                reports:
                  type: array
                  items:
                    type: object
                    required: [id]
                    properties:
                      id: {type: string}
                      state: {type: string, enum: [running, success, failed, cancelled]}
                      output: {type: string}
                      output_offset: {type: integer, description: bytes printed before output, format: int64}
                      progress: {type: number, minimum: 0, maximum: 1}
                      message: {type: string}
                      error: {type: string}
                      reason: {type: string, enum: [error, timeout, node-stopped]}
                      result_dropped: {type: string, description: why the worker cannot send the method's result; fails the run}
                      late: {type: boolean, description: 'of success: the method completed after its time limit'}
                      retry: {type: boolean, description: 'of failed: false if a retry is pointless'}
                      retry_at: {type: string, format: date-time, description: 'of failed: when to retry'}
                      begun: {type: boolean, description: 'of failed: false if the method was not called'}
                      workspace_gone:
                        type: boolean
                        description: 'of failed: the method was not called, since the folder of its workspace is missing'
                      logs_captured:
                        type: boolean
                        description: false if the worker does not send the method's log as output
                      duration_ms: {type: integer, format: int64}
                      result: {type: object, additionalProperties: {type: string}}
                refill: {type: integer, minimum: 0, maximum: 500, description: also claim up to this many waiting runs}
                token:
                  type: string
                  description: >-
                    with refill: next_token of the last response, or empty; the same when the request is repeated
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                properties:
                  done: {type: array, items: {type: string}, description: ended runs that the worker may forget}
                  granted:
                    type: array
                    items: {$ref: '#/components/schemas/Grant'}
                    description: 'only with refill: the runs to start'
                  next_token:
                    type: string
                    description: 'only with refill: the token for the next one; empty if there is none'
        default: {$ref: '#/components/responses/Problem'}
components:
  schemas:
    Application:
      type: object
      properties:
        name: {type: string}
        version: {type: string, description: of the ruling deployment}
        workers:
          type: array
          items:
            type: object
            properties:
              id: {type: string}
              host: {type: string}
              version: {type: string}
              ruling: {type: boolean, description: whether its declarations apply}
              slots: {type: integer}
              running: {type: integer}
              silent_seconds: {type: integer, description: since its last poll arrived}
        jobs:
          type: array
          items:
            type: object
            properties:
              name: {type: string}
              method: {type: string}
              retired: {type: boolean, description: its method was removed}
              served: {type: boolean, description: a worker has its method}
        waiting: {type: integer, description: runs that no worker has claimed}
        runs:
          type: array
          items:
            type: object
            properties:
              job: {type: string}
              execution: {type: string}
              worker: {type: string}
              state: {type: string}
              started_at: {type: string, format: date-time}
              progress: {type: number, minimum: 0, maximum: 1}
              message: {type: string}
          description: claimed runs, 1,000 at most
        problems:
          type: array
          items: {type: string}
          description: declarations that could not be applied, and retired jobs that a live worker still declares

    Grant:
      type: object
      properties:
        id: {type: string}
        method: {type: string}
        job: {type: string}
        execution: {type: string}
        run_id: {type: string}
        attempt: {type: integer}
        trigger: {type: string}
        scheduled_at: {type: string, format: date-time}
        scheduled_date:
          type: string
          format: date
          description: the date of scheduled_at in timezone
        timezone: {type: string}
        traceparent:
          type: string
          description: the run's span as W3C Trace Context; absent if the server sends no traces
        last_attempt: {type: boolean, description: no retry follows if it fails}
        timeout_ms: {type: integer, description: 0 for no limit, format: int64}
        params: {type: object, additionalProperties: {type: string}}
        upstream: {type: object, additionalProperties: {type: object, additionalProperties: {type: string}}}
        chain_run: {type: string, description: absent outside a chain run}
        previous_scheduled_at:
          type: string
          format: date-time
          description: the scheduled instant before scheduled_at; absent if there is none
        parent_states:
          type: object
          additionalProperties: {type: string}
          description: the state of each direct parent, and with on_failure of each failed step, by job; absent if there is none
        task:
          type: object
          properties:
            key: {type: string}
            payload: {type: string, description: JSON as text; the text null if there is none}
          description: only for a task, for the steps of a pipeline's task, and for an item
        item:
          type: object
          properties:
            index: {type: integer, description: 'its position in the list, from 0'}
            value: {type: string, description: JSON as text}
          description: only for an item of a job with for_each
        workspace:
          type: object
          properties:
            id: {type: string, description: the name of its folder}
            new: {type: boolean, description: whether the folder is created if it is missing}
          description: only for a step with a workspace
