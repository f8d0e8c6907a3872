paths:
  /v1/audit:
    get:
      operationId: audit
      summary: What people changed or did, newest first
      x-role: admin
      parameters:
        - $ref: '#/components/parameters/Pretty'
        - $ref: '#/components/parameters/Start'
        - $ref: '#/components/parameters/End'
        - name: job
          in: query
          schema: {type: string}
          description: only records of this job, its runs, executions and alerts
        - name: kind
          in: query
          schema: {type: string}
          description: only records of this kind, such as job, run or login
        - {name: caller, in: query, schema: {type: string}, description: only changes by this caller}
        - {name: since, in: query, schema: {type: string, format: date-time}}
        - {name: until, in: query, schema: {type: string, format: date-time}}
      responses:
        '200':
          description: changes, at most 1000
          content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Change'}}}}
          headers: {X-Total-Count: {schema: {type: string}}, Link: {schema: {type: string}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/jobs/{job}/revisions:
    get:
      operationId: jobRevisions
      summary: Revisions of the job, newest first, also of a deleted one
      x-role: read
      parameters:
        - $ref: '#/components/parameters/JobInPath'
        - $ref: '#/components/parameters/Pretty'
        - $ref: '#/components/parameters/Start'
        - $ref: '#/components/parameters/End'
      responses:
        '200':
          description: revisions
          content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Revision'}}}}
          headers: {X-Total-Count: {schema: {type: string}}, Link: {schema: {type: string}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/jobs/{job}/revisions/{id}/restore:
    post:
      operationId: restoreRevision
      summary: Save the job as it was in this revision
      x-role: edit
      parameters:
        - $ref: '#/components/parameters/JobInPath'
        - $ref: '#/components/parameters/IdInPath'
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/IfMatch'
        - $ref: '#/components/parameters/JobUid'
        - {name: dry_run, in: query, schema: {type: string}, description: 'if present, only checks'}
        - $ref: '#/components/parameters/DkronKeyRetention'
      responses:
        '200':
          description: the job; with dry_run, the result of the check
          content:
            application/json:
              schema: {anyOf: [{$ref: '#/components/schemas/Job'}, {$ref: '#/components/schemas/Validation'}]}
          headers: {ETag: {schema: {type: string}}, Dkron-Job-Uid: {schema: {type: string}}}
        default: {$ref: '#/components/responses/Problem'}
components:
  schemas:
    Revision:
      type: object
      properties:
        id: {type: string}
        revision: {type: integer, nullable: true, format: int64}
        at: {type: string, format: date-time}
        action: {type: string}
        caller: {type: string}
        login: {type: string}
        address: {type: string}
        client: {type: string}
        changes: {type: array, items: {type: object, properties: {field: {type: string}, before: {}, after: {}}}}
        job:
          type: object
          allOf: [{$ref: '#/components/schemas/Job'}]
          nullable: true
          description: null for a deletion

    Change:
      type: object
      properties:
        id: {type: string}
        at: {type: string, format: date-time}
        action: {type: string}
        caller: {type: string}
        login: {type: string}
        address: {type: string}
        client: {type: string}
        kind: {type: string}
        name: {type: string}
        detail: {type: string}
