paths:
  /v1/hooks/{job}:
    post:
      operationId: deliverHook
      summary: Start a job by its webhook; the signature or token replaces the login
      security: []
      parameters:
        - $ref: '#/components/parameters/JobInPath'
      requestBody:
        content: {application/json: {schema: {type: object, additionalProperties: true}}}
      responses:
        '202':
          description: started, queued, repeated or ignored; with hook.accept_skipped also skipped
          content: {application/json: {schema: {$ref: '#/components/schemas/Delivery'}}}
        '400': {$ref: '#/components/responses/Problem'}
        '401': {$ref: '#/components/responses/Problem'}
        '409': {$ref: '#/components/responses/Problem'}
        '413': {$ref: '#/components/responses/Problem'}
        '429': {$ref: '#/components/responses/Problem'}
        default: {$ref: '#/components/responses/Problem'}

  /v1/jobs/{job}/deliveries:
    get:
      operationId: jobDeliveries
      summary: The last deliveries to the webhook of a job, newest first
      x-role: read
      parameters:
        - $ref: '#/components/parameters/JobInPath'
      responses:
        '200':
          description: deliveries
          content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Delivery'}}}}
        default: {$ref: '#/components/responses/Problem'}
components:
  schemas:
    Delivery:
      type: object
      properties:
        queue_id: {type: string, description: if its run waits or waited in the queue}
        at: {type: string, format: date-time}
        id: {type: string}
        address: {type: string}
        outcome:
          description: in the list of deliveries, queued becomes started or skipped when the run leaves the queue
          type: string
          enum: [started, queued, repeated, ignored, invalid, skipped]
        detail: {type: string}
        group: {type: string}
