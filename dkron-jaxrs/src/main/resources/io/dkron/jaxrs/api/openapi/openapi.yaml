# What all subjects share. Each tag has a file of its name with its paths and schemas; OpenApiDocument joins them.
openapi: 3.0.3
info:
  title: Dkron
  version: '1'
  description: >-
    REST API of Dkron. Requests with the header Dkron-Api-Compat: v1 get the responses of Dkron 1.x, which this document
    does not describe. Every GET below /v1 also accepts the parameter consistent.
tags:
  - {name: jobs, description: Jobs}
  - {name: executions, description: Executions and missed runs}
  - {name: schedules, description: Schedules and calendars}
  - {name: tasks, description: Tasks}
  - {name: queues, description: Queues and pools}
  - {name: pipelines, description: Pipelines}
  - {name: backfills, description: Backfills}
  - {name: webhooks, description: Webhooks}
  - {name: workers, description: Applications and workers}
  - {name: alerts, description: Alerts and notifications}
  - {name: reports, description: Overview and reports}
  - {name: history, description: Revisions and audit log}
  - {name: maintenance, description: Cordons and suspensions}
  - {name: access, description: 'Logins, accounts and secrets'}
  - {name: backups, description: Backup and restore}
  - {name: cluster, description: Cluster}
  - {name: node, description: Node}
security:
  - {token: []}
  - {password: []}
  - {}
paths: {}
components:
  securitySchemes:
    token: {type: http, scheme: bearer}
    password: {type: http, scheme: basic}
  parameters:
    JobInPath: {name: job, in: path, required: true, schema: {type: string}}
    Pretty: {name: pretty, in: query, description: 'if present, indents the JSON', schema: {type: string}}
    IdInPath: {name: id, in: path, required: true, schema: {type: string}}
    IdempotencyKey:
      name: Idempotency-Key
      in: header
      description: 1 to 255 printable characters; a repeated request with the same key changes nothing again
      schema: {type: string}
    DkronKeyRetention:
      name: Dkron-Key-Retention
      in: header
      description: remember the Idempotency-Key for 10 minutes instead of 24 hours
      schema: {enum: [short], type: string}
    Start: {name: _start, in: query, description: 'first row, from 0', schema: {minimum: 0, type: integer}}
    NameInPath: {name: name, in: path, required: true, schema: {type: string}}
    End: {name: _end, in: query, description: row after the last, schema: {minimum: 0, type: integer}}
    IfMatch: {name: If-Match, in: header, description: required ETag of the job, schema: {type: string}}
    JobUid: {name: Dkron-Job-Uid, in: header, description: required uid of the job, schema: {type: string}}
    AppInPath: {name: app, in: path, required: true, schema: {type: string}}
    Search:
      name: search
      in: query
      description: part of the job's name, display name or owner, in any case
      schema: {type: string}
    AsSave: {name: as_save, in: query, description: refuse all that a save by this caller would, schema: {type: string}}
    DryRun: {name: dry_run, in: query, description: check only, schema: {type: string}}
    SafeValues:
      name: safe_values
      in: query
      description: add the safe values that the job does not state, as for a job file; the key all_nodes keeps it on all matching nodes
      schema: {type: string}
    Strict:
      name: strict
      in: query
      description: refuse probable mistakes, such as an unknown field, instead of a warning
      schema: {type: string}
    OutputSizeLimit:
      name: output_size_limit
      in: query
      description: return only the last N bytes of output
      schema: {minimum: 0, type: integer}
    Owner: {name: owner, in: query, description: exact owner of the job, schema: {type: string}}
    IfNoneMatch: {name: If-None-Match, in: header, description: '* to create only', schema: {type: string}}
    KeyInPath: {name: key, in: path, required: true, schema: {type: string}}
    Job: {name: job, in: query, description: exact name of the job, schema: {type: string}}
    Runoncreate: {name: runoncreate, in: query, description: run it after saving, schema: {type: string}}
  responses:
    Problem:
      description: >-
        an error, as in RFC 9457. Only a path with invalid characters gets 400 in another format, from the web container
      content: {application/problem+json: {schema: {$ref: '#/components/schemas/Problem'}}}
    JobStored:
      description: stored
      content: {application/json: {schema: {$ref: '#/components/schemas/Job'}}}
      headers:
        Location: {schema: {type: string}}
        ETag: {schema: {type: string}}
        Dkron-Job-Uid: {schema: {type: string}}
        Warning: {schema: {type: string}}
        Dkron-Execution-Group: {schema: {type: string}}
    Up:
      description: up
      content: {application/json: {schema: {$ref: '#/components/schemas/Health'}}}
    Down:
      description: down
      content: {application/json: {schema: {$ref: '#/components/schemas/Health'}}}
    Paused:
      description: state
      content: {application/json: {schema: {type: object, properties: {paused: {type: boolean}}}}}
    JobChecked:
      description: 200 with dry_run. Generators take the lowest status for the result, hence the range
      content: {application/json: {schema: {$ref: '#/components/schemas/Validation'}}}
  schemas:
    Problem:
      type: object
      properties:
        type: {type: string}
        title: {type: string}
        status: {type: integer}
        detail: {type: string}
        instance: {type: string}
        errors:
          type: array
          items:
            type: object
            properties:
              field: {type: string}
              parameter: {type: string}
              message: {type: string}
