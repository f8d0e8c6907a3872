paths:
  /v1/notifications/test:
    post:
      operationId: testNotifications
      summary: Send a test message to each configured receiver
      description: >-
        The server that is asked sends them by its own settings, once each. Answers when all receivers have answered or
        timed out.
      x-role: admin
      requestBody:
        required: false
        content:
          application/json:
            schema:
              type: object
              properties:
                to:
                  type: string
                  maxLength: 500
                  description: who gets the mail; by default the addresses in notify-routes, or else mail-from
                channel:
                  type: string
                  enum: ['', mail, webhook, pre-webhook, cronitor]
                  description: only this channel; empty for all
      responses:
        '200':
          description: a result for each receiver; empty if none is configured
          content:
            application/json:
              schema:
                type: array
                items:
                  type: object
                  properties:
                    channel: {type: string}
                    receiver: {type: string, description: 'mail addresses, or the setting or route that holds the URL'}
                    delivered: {type: boolean}
                    response:
                      type: string
                      description: what the receiver said, or why it was not reached; without secrets
        default: {$ref: '#/components/responses/Problem'}

  /v1/alerts:
    get:
      operationId: listAlerts
      summary: List broken expectations
      x-role: read
      parameters:
        - {name: open, in: query, description: only those that are open, schema: {type: string}}
        - name: state
          in: query
          description: only those in this state; an expired acknowledgement does not count
          schema: {type: string, enum: [unacknowledged, acknowledged, closed]}
        - name: kind
          in: query
          description: only those of this expectation
          schema:
            type: string
            enum: [start_within, done_by, longest, unusual, suspend_after, quarantine, tasks_held, tasks_late, run_lost, work_stalled]
        - {name: job, in: query, description: only those of this job, schema: {type: string}}
        - $ref: '#/components/parameters/Search'
        - $ref: '#/components/parameters/Start'
        - $ref: '#/components/parameters/End'
      responses:
        '200':
          description: OK
          content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Alert'}}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/alerts/{job}/{kind}/acknowledge:
    post:
      operationId: acknowledgeAlert
      summary: Say that you see to an open alert
      x-role: run
      parameters:
        - $ref: '#/components/parameters/JobInPath'
        - {name: kind, in: path, required: true, schema: {type: string}}
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                note: {type: string}
                until: {type: string, format: date-time, nullable: true}
      responses:
        '204': {description: done}
        default: {$ref: '#/components/responses/Problem'}
components:
  schemas:
    Alert:
      type: object
      properties:
        job: {type: string}
        kind:
          type: string
          enum: [start_within, done_by, longest, unusual, suspend_after, quarantine, tasks_held, tasks_late, run_lost, work_stalled]
        text: {type: string}
        opened_at: {type: string, format: date-time}
        closed_at: {type: string, format: date-time, nullable: true}
        ending:
          type: object
          properties:
            status: {type: string, enum: [running, failed, partially_failed, cancelled]}
            reason: {type: string, description: as of an execution; may be empty}
          description: the run that closed the alert; absent while it is open, and if that run succeeded
        acknowledged:
          type: object
          properties:
            by: {type: string}
            note: {type: string}
            until: {type: string, format: date-time, nullable: true}
          nullable: true
        owner: {type: string, description: of the job; not in events}
        may_acknowledge:
          type: boolean
          description: whether it is open and the caller has the role run for its job; not in events
        may_settle:
          type: boolean
          description: whether it is an open run_lost, and the caller can settle a lost run of its job; not in events
        lost_executions:
          type: array
          items: {type: string}
          description: the ids of the runs that the caller can settle; not in events
        job_deleted:
          type: boolean
          description: whether it is about the runs of a deleted job, and so cannot be acknowledged; not in events
