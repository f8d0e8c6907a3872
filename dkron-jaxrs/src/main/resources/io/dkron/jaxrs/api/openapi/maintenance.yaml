paths:
  /v1/members/{name}/cordon:
    post:
      operationId: cordonMember
      summary: Start nothing new on a node
      x-role: admin
      parameters:
        - $ref: '#/components/parameters/NameInPath'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason]
              properties:
                reason: {type: string, minLength: 1, maxLength: 200, description: One line.}
                until:
                  type: string
                  format: date-time
                  nullable: true
                  description: When it ends by itself; null for never.
      responses:
        '200':
          description: cordoned
          content: {application/json: {schema: {$ref: '#/components/schemas/Cordon'}}}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      operationId: uncordonMember
      summary: Lift the cordon of a node
      x-role: admin
      parameters:
        - $ref: '#/components/parameters/NameInPath'
      responses:
        '204': {description: not cordoned any more}
        default: {$ref: '#/components/responses/Problem'}

  /v1/cordons:
    get:
      operationId: listCordons
      summary: List the cordons
      x-role: read
      parameters: []
      responses:
        '200':
          description: OK
          content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Cordon'}}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/suspensions:
    get:
      operationId: listSuspensions
      summary: List the suspensions
      x-role: read
      parameters:
        - {name: job, in: query, schema: {type: string}, description: only those that cover this job}
      responses:
        '200':
          description: OK
          content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Suspension'}}}}
        default: {$ref: '#/components/responses/Problem'}
    post:
      operationId: suspendJobs
      summary: Keep jobs from starting by themselves
      x-role: run
      parameters: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason]
              properties:
                jobs:
                  type: string
                  default: '*'
                  description: A job, a pattern such as billing-*, metadata such as team=billing, or * for all.
                reason: {type: string, minLength: 1, maxLength: 200, description: One line.}
                until:
                  type: string
                  format: date-time
                  nullable: true
                  description: When it ends by itself; null for never.
      responses:
        '201':
          description: suspended
          content: {application/json: {schema: {$ref: '#/components/schemas/Suspension'}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/suspensions/{id}:
    delete:
      operationId: resumeJobs
      summary: End a suspension
      x-role: run
      parameters:
        - $ref: '#/components/parameters/IdInPath'
      responses:
        '204': {description: ended}
        default: {$ref: '#/components/responses/Problem'}

  /v1/pause:
    get:
      operationId: pauseStatus
      summary: Whether new jobs are paused
      x-role: read
      responses:
        '200': {$ref: '#/components/responses/Paused'}
        default: {$ref: '#/components/responses/Problem'}
    post:
      operationId: pause
      summary: 'Pause: refuse new jobs'
      description: Jobs can be neither saved nor restored. Schedules, runs, toggle and delete still work.
      x-role: admin
      responses:
        '200': {$ref: '#/components/responses/Paused'}
        default: {$ref: '#/components/responses/Problem'}

  /v1/unpause:
    post:
      operationId: unpause
      summary: Accept new jobs again
      x-role: admin
      responses:
        '200': {$ref: '#/components/responses/Paused'}
        default: {$ref: '#/components/responses/Problem'}
components:
  schemas:
    Cordon:
      type: object
      required: [node, reason, since, until, by]
      properties:
        node: {type: string}
        reason: {type: string}
        since: {type: string, format: date-time}
        until: {type: string, format: date-time, nullable: true, description: When it ends by itself; null for never.}
        by: {type: string, description: The name or address of the caller.}
        running: {type: integer, description: Executions that still run there; absent in the list of members.}

    Suspension:
      type: object
      required: [id, jobs, reason, since, until, by, automatic, job_count, may_resume]
      properties:
        id: {type: string}
        jobs:
          type: string
          description: A job, a pattern such as billing-*, metadata such as team=billing, or * for all.
        reason: {type: string}
        since: {type: string, format: date-time}
        until: {type: string, format: date-time, nullable: true, description: When it ends by itself; null for never.}
        by: {type: string, description: The name or address of the caller.}
        automatic: {type: boolean, description: Whether suspend_after caused it.}
        job_count: {type: integer, description: 'The jobs that it covers now, of those that the caller may see.'}
        may_resume: {type: boolean}
        holds_notifications:
          type: boolean
          description: Only in the suspension of a restore. All notifications and the heartbeat wait for its end.
        by_operator:
          type: boolean
          description: Whether it was made with a grant for all jobs, so that lifting it needs one.
