paths:
  /v1/restore:
    post:
      operationId: restore
      summary: Store the jobs of an export
      description: >-
        All jobs are checked first. If any is invalid, nothing is stored, and the answer names the first 1000 errors by
        field, such as jobs[3].schedule. A backup of more than 500 jobs or 1 MiB is stored in steps, parents before
        their dependents, and the answer is sent meanwhile. It has a line for each job: success create NAME, or fail
        create NAME: REASON if the leader changed or another client changed jobs. With an Idempotency-Key, a repeated
        request continues where the first one ended.
      x-role: admin
      parameters:
        - $ref: '#/components/parameters/DryRun'
        - $ref: '#/components/parameters/Strict'
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/DkronKeyRetention'
      requestBody:
        required: true
        content:
          multipart/form-data: {schema: {type: object, properties: {file: {type: string, format: binary}}}}
          application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Job'}}}
      responses:
        '200':
          description: >-
            a string that contains a JSON array of strings, one for each job, in the order in which they were stored
          content: {application/json: {schema: {type: string}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/backup:
    get:
      operationId: backup
      summary: Download a backup of all data
      description: >-
        The state at one commit, from any server, while jobs run. If the backup fails after the status was sent, the
        file lacks its checksum and the end of its gzip stream, and cannot be restored.
      x-role: admin
      responses:
        '200':
          description: JSON Lines in gzip
          content: {application/gzip: {schema: {type: string, format: binary}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/restore/backup:
    post:
      operationId: restoreBackup
      summary: Restore a backup of all data
      description: >-
        The whole file is checked before anything changes. No job runs while it is written. Responds when the restore
        has ended; after the problem restore-interrupted, repeat the request.
      x-role: admin
      parameters:
        - name: replace
          in: query
          schema: {type: string}
          description: delete the cluster's data; without it, a cluster with data responds with 409 not-empty
        - name: ignore_missing_keys
          in: query
          schema: {type: string}
          description: restore secrets even if a server lacks their key, instead of 409 missing-key
        - name: suspended
          in: query
          schema: {type: string}
          description: >-
            suspend all jobs and hold all notifications until that suspension is ended.
        - $ref: '#/components/parameters/DryRun'
      requestBody:
        required: true
        content: {application/gzip: {schema: {type: string, format: binary}}}
      responses:
        '200':
          description: what was restored
          content:
            application/json:
              schema:
                type: object
                properties:
                  taken: {type: string, format: date-time}
                  cluster: {type: string, description: id of the cluster that the backup is from}
                  records:
                    type: object
                    description: their number by kind, such as job, execution, calendar, account or secret
                    additionalProperties: {type: integer, format: int64}
                  unfinished:
                    type: integer
                    format: int64
                    description: executions that are stored as failed with an unknown outcome
                  dropped:
                    type: array
                    description: accepted work that does not continue, by job
                    items:
                      type: object
                      properties:
                        source: {type: string, description: 'backup, or cluster for the data that are replaced'}
                        kind: {type: string, description: 'queued-run, backfill or open-chain-run'}
                        job: {type: string, description: empty for the sum of the jobs beyond the first 100}
                        count: {type: integer, format: int64}
                  held_tasks:
                    type: array
                    description: unfinished tasks, which wait until they are retried or cancelled, by job
                    items:
                      type: object
                      properties:
                        job: {type: string, description: empty for the sum of the jobs beyond the first 100}
                        count: {type: integer, format: int64}
                  accounts:
                    type: object
                    description: the users and tokens of the backup, except those that the cluster has unchanged
                    properties:
                      added: {type: array, description: the cluster never had them, items: {type: string}}
                      kept: {type: array, description: the cluster keeps its own password and grants, items: {type: string}}
                      revoked: {type: array, description: removed since and not restored, items: {type: string}}
                  locked_secrets: {type: array, description: secrets whose key a server lacks, items: {type: string}}
        default: {$ref: '#/components/responses/Problem'}
