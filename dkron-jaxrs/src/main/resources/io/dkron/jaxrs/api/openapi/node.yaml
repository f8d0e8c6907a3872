paths:
  /:
    get:
      operationId: root
      summary: Redirect to the dashboard
      responses:
        '303': {description: for browsers}
        default: {$ref: '#/components/responses/Problem'}

  /dashboard:
    get:
      operationId: oldDashboard
      summary: Redirect to the dashboard
      responses:
        '303': {description: /ui/}
        default: {$ref: '#/components/responses/Problem'}

  /dashboard/{page}:
    get:
      operationId: oldDashboardPage
      summary: Redirect to the same page of the dashboard
      parameters:
        - {name: page, in: path, required: true, schema: {type: string}}
      responses:
        '303': {description: /ui/ page}
        default: {$ref: '#/components/responses/Problem'}

  /debug/vars:
    get:
      operationId: vars
      summary: Figures of the process
      x-role: read
      responses:
        '200':
          description: figures
          content:
            application/json:
              schema:
                type: object
                properties:
                  node: {type: string}
                  cron_entries:
                    type: object
                    additionalProperties: {$ref: '#/components/schemas/Job'}
                    description: the jobs that have a next run
                  memstats: {type: object, additionalProperties: {type: integer, format: int64}}
        default: {$ref: '#/components/responses/Problem'}

  /health:
    get:
      operationId: health
      summary: Whether the process answers and its plug-ins run
      description: With the setting microprofile, the response is a Health.
      responses:
        '200':
          description: healthy
          content:
            application/json:
              schema: {anyOf: [{$ref: '#/components/schemas/NodeHealth'}, {$ref: '#/components/schemas/Health'}]}
        '503':
          description: a plug-in is down
          content:
            application/json:
              schema: {anyOf: [{$ref: '#/components/schemas/NodeHealth'}, {$ref: '#/components/schemas/Health'}]}
        default: {$ref: '#/components/responses/Problem'}

  /health/live:
    get:
      operationId: healthLive
      summary: Whether the process works (liveness)
      responses:
        '200': {$ref: '#/components/responses/Up'}
        '503': {$ref: '#/components/responses/Down'}
        default: {$ref: '#/components/responses/Problem'}

  /health/ready:
    get:
      operationId: healthReady
      summary: Whether the node accepts requests (readiness)
      responses:
        '200': {$ref: '#/components/responses/Up'}
        '503': {$ref: '#/components/responses/Down'}
        default: {$ref: '#/components/responses/Problem'}

  /health/started:
    get:
      operationId: healthStarted
      summary: Whether the node has started
      responses:
        '200': {$ref: '#/components/responses/Up'}
        '503': {$ref: '#/components/responses/Down'}
        default: {$ref: '#/components/responses/Problem'}

  /metrics:
    get:
      operationId: metrics
      summary: Prometheus metrics
      x-role: read
      responses:
        '200':
          description: text format 0.0.4
          content: {text/plain: {schema: {type: string}}}
        default: {$ref: '#/components/responses/Problem'}

  /openapi:
    get:
      operationId: openapi
      summary: 'This document as YAML, or as JSON with Accept: application/json'
      x-role: read
      responses:
        '200':
          description: OpenAPI
          content: {application/yaml: {schema: {type: string}}, application/json: {schema: {type: object}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1:
    get:
      operationId: index
      summary: Version, store and gossip figures of the node
      x-role: read
      parameters:
        - $ref: '#/components/parameters/Pretty'
      responses:
        '200':
          description: status
          content: {application/json: {schema: {$ref: '#/components/schemas/Index'}}}
        '503':
          description: store unavailable
          content: {application/json: {schema: {$ref: '#/components/schemas/Index'}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/openapi.json:
    get:
      operationId: openapiJson
      summary: This document as JSON
      x-role: read
      responses:
        '200':
          description: OpenAPI
          content: {application/json: {schema: {type: object, properties: {}}}}
        default: {$ref: '#/components/responses/Problem'}
components:
  schemas:
    Index:
      type: object
      properties:
        agent:
          type: object
          properties: {}
          additionalProperties: {type: string}
        serf:
          type: object
          properties: {}
          additionalProperties: {type: string}
        tags:
          type: object
          properties: {}
          additionalProperties: {type: string}

    Health:
      type: object
      properties:
        status: {type: string}
        checks:
          type: array
          items:
            type: object
            properties:
              name: {type: string}
              status: {type: string}
              data:
                type: object
                properties: {}

    NodeHealth:
      type: object
      properties:
        status: {type: string, enum: [healthy, unhealthy]}
        issues: {type: array, items: {type: string}}
        leader: {type: boolean, description: on servers only}
