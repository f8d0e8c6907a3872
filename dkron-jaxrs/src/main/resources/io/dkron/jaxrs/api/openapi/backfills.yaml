paths:
  /v1/jobs/{job}/backfills:
    get:
      operationId: listBackfills
      summary: The backfills of a job, newest first
      x-role: read
      parameters:
        - $ref: '#/components/parameters/JobInPath'
        - $ref: '#/components/parameters/Pretty'
        - $ref: '#/components/parameters/Start'
        - $ref: '#/components/parameters/End'
      responses:
        '200':
          description: backfills
          content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Backfill'}}}}
        default: {$ref: '#/components/responses/Problem'}
    post:
      operationId: startBackfill
      summary: Run a job for past instants of its schedule
      x-role: run
      parameters:
        - $ref: '#/components/parameters/JobInPath'
        - {name: dry_run, in: query, schema: {type: boolean}, description: only list the instants}
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [from, to]
              properties:
                from: {type: string, description: 'an RFC 3339 time, or a date in the zone of the job'}
                to: {type: string, description: likewise; included}
                parallel: {type: integer, minimum: 1, maximum: 100, default: 1}
                only: {type: string, enum: ['', missed, failed]}
                chain: {type: boolean, description: whether the followers run too; by default true if the job has any}
                params: {type: object, additionalProperties: true}
      responses:
        '201':
          description: started
          content: {application/json: {schema: {$ref: '#/components/schemas/Backfill'}}}
        2XX:
          description: '200 with dry_run: the instants'
          content:
            application/json:
              schema:
                type: object
                properties:
                  instants: {type: array, items: {type: string, format: date-time}}
                  warnings:
                    type: array
                    items: {type: string}
                    description: the followers that a backfill with chain will not run, or not by itself
        '400': {$ref: '#/components/responses/Problem'}
        default: {$ref: '#/components/responses/Problem'}

  /v1/jobs/{job}/backfills/{id}:
    get:
      operationId: getBackfill
      summary: The progress of a backfill
      x-role: read
      parameters:
        - $ref: '#/components/parameters/JobInPath'
        - $ref: '#/components/parameters/IdInPath'
      responses:
        '200':
          description: the backfill
          content: {application/json: {schema: {$ref: '#/components/schemas/Backfill'}}}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      operationId: stopBackfill
      summary: Stop a backfill; runs that have started finish
      x-role: run
      parameters:
        - $ref: '#/components/parameters/JobInPath'
        - $ref: '#/components/parameters/IdInPath'
      responses:
        '200':
          description: the backfill
          content: {application/json: {schema: {$ref: '#/components/schemas/Backfill'}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/jobs/{job}/backfills/{id}/continue:
    post:
      operationId: continueBackfill
      summary: Start a backfill of the instants that a stopped one has not started
      x-role: run
      parameters:
        - $ref: '#/components/parameters/JobInPath'
        - $ref: '#/components/parameters/IdInPath'
        - {name: dry_run, in: query, schema: {type: boolean}, description: only list the instants}
      responses:
        '201':
          description: the new backfill; the same one if this is repeated
          content: {application/json: {schema: {$ref: '#/components/schemas/Backfill'}}}
        2XX:
          description: '200 with dry_run: the instants'
          content:
            application/json:
              schema:
                type: object
                properties:
                  instants: {type: array, items: {type: string, format: date-time}}
                  warnings: {type: array, items: {type: string}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/jobs/{job}/backfills/{id}/instants:
    get:
      operationId: listBackfillInstants
      summary: What became of each instant of a backfill
      x-role: read
      parameters:
        - $ref: '#/components/parameters/JobInPath'
        - $ref: '#/components/parameters/IdInPath'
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
                    at: {type: string, format: date-time}
                    state: {type: string, enum: [waiting, running, success, failed, made_up, not_run]}
                    execution: {type: string, description: 'the id of its last execution, while that is retained'}
                    chain_run: {type: string, description: 'the id of its chain run, while that is retained'}
                    resumable: {type: boolean, description: the caller can resume that chain run}
        default: {$ref: '#/components/responses/Problem'}

  /v1/backfills:
    get:
      operationId: listAllBackfills
      summary: The backfills of all jobs that the caller may see, newest first
      x-role: read
      parameters:
        - {name: job, in: query, schema: {type: string}, description: only those of this job}
        - {name: state, in: query, schema: {type: string, enum: [running, stopping, stopped, finished]}}
        - $ref: '#/components/parameters/Pretty'
        - $ref: '#/components/parameters/Start'
        - $ref: '#/components/parameters/End'
      responses:
        '200':
          description: backfills
          content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Backfill'}}}}
        default: {$ref: '#/components/responses/Problem'}
components:
  schemas:
    Backfill:
      type: object
      properties:
        id: {type: string}
        job: {type: string}
        state: {type: string, enum: [running, stopping, stopped, finished]}
        reason: {type: string}
        waits_for:
          type: array
          items: {type: string}
          description: >-
            only in responses to GET: why it does not advance, as for a queued run, or disabled, or followers; empty if
            it does not wait
        from: {type: string, description: 'an RFC 3339 time, or a date in the zone of the job'}
        to: {type: string, description: likewise; included}
        parallel: {type: integer, minimum: 1, maximum: 100, default: 1}
        only: {type: string, enum: ['', missed, failed]}
        chain: {type: boolean}
        params: {type: object, additionalProperties: true}
        created_at: {type: string, format: date-time}
        created_by: {type: string}
        total: {type: integer}
        started: {type: integer}
        succeeded: {type: integer}
        running: {type: array, items: {type: string, format: date-time}}
        failed: {type: array, items: {type: string, format: date-time}}
        timezone:
          type: string
          description: >-
            in which its instants have their dates. Only in responses to GET, and in lists only with failed instants;
            absent if an older version accepted it
        taken_over_count: {type: integer, description: 'how many instants it has left to other runs; absent for none'}
        taken_over: {type: array, items: {type: string, format: date-time}, description: the first 100 of those}
        done_by_others:
          type: array
          items: {type: string, format: date-time}
          description: 'only in responses to GET, while the store is available: those of taken_over whose work is done'
        warnings:
          type: array
          items: {type: string}
          description: >-
            only in the response to POST: the followers that a backfill with chain will not run, or not by itself
        made_up:
          type: array
          items: {type: string, format: date-time}
          description: >-
            only in responses to GET, while the store is available: the failed instants that a later backfill has run
            with success
