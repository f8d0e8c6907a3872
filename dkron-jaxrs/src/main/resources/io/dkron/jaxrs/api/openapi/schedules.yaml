paths:
  /v1/jobs/{job}/schedule:
    get:
      operationId: jobSchedule
      summary: The next firings
      x-role: read
      parameters:
        - $ref: '#/components/parameters/JobInPath'
        - $ref: '#/components/parameters/Pretty'
        - {name: count, in: query, schema: {type: integer, minimum: 1, maximum: 100}}
      responses:
        '200':
          description: firings
          content: {application/json: {schema: {$ref: '#/components/schemas/Firings'}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/upcoming:
    get:
      operationId: upcoming
      summary: The next firing of each job, soonest first
      description: Runs that a suspension or quarantine will stop are left out.
      x-role: read
      parameters:
        - $ref: '#/components/parameters/Pretty'
        - {name: until, in: query, schema: {type: string, format: date-time}}
        - {name: limit, in: query, schema: {type: integer}}
      responses:
        '200':
          description: firings
          content:
            application/json:
              schema:
                type: array
                items:
                  type: object
                  properties:
                    job: {type: string}
                    at: {type: string, format: date-time}
                    timezone: {type: string}
        default: {$ref: '#/components/responses/Problem'}

  /v1/calendars:
    get:
      operationId: listCalendars
      summary: List the calendars
      x-role: read
      parameters: []
      responses:
        '200':
          description: OK
          content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Calendar'}}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/calendars/{name}:
    get:
      operationId: getCalendar
      summary: Show a calendar, with its ETag
      x-role: read
      parameters:
        - $ref: '#/components/parameters/NameInPath'
        - {name: year, in: query, description: adds the listed days of that year, schema: {type: string}}
      responses:
        '200':
          description: OK
          content: {application/json: {schema: {$ref: '#/components/schemas/Calendar'}}}
        default: {$ref: '#/components/responses/Problem'}
    put:
      operationId: setCalendar
      summary: Create or replace a calendar; If-Match is honoured
      x-role: edit
      parameters:
        - $ref: '#/components/parameters/NameInPath'
      requestBody:
        content:
          application/json: {schema: {$ref: '#/components/schemas/Calendar'}}
          text/csv: {schema: {type: string}}
          text/plain: {schema: {type: string}}
          text/calendar: {schema: {type: string}}
      responses:
        '200':
          description: OK
          content: {application/json: {schema: {$ref: '#/components/schemas/Calendar'}}}
        '201':
          description: created
          content: {application/json: {schema: {$ref: '#/components/schemas/Calendar'}}}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      operationId: deleteCalendar
      summary: Delete a calendar that no job uses
      x-role: edit
      parameters:
        - $ref: '#/components/parameters/NameInPath'
      responses:
        '204': {description: done}
        default: {$ref: '#/components/responses/Problem'}

  /v1/calendars/{name}/validate:
    post:
      operationId: validateCalendar
      summary: Read a calendar as a save would, and store nothing
      x-role: read
      parameters:
        - $ref: '#/components/parameters/NameInPath'
        - {name: year, in: query, description: adds the listed days of that year, schema: {type: string}}
        - $ref: '#/components/parameters/AsSave'
      requestBody:
        content:
          application/json: {schema: {$ref: '#/components/schemas/Calendar'}}
          text/calendar: {schema: {type: string}}
          text/csv: {schema: {type: string}}
          text/plain: {schema: {type: string}}
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                properties:
                  calendar: {$ref: '#/components/schemas/Calendar'}
                  etag: {type: string, description: the ETag that it would have}
                  year:
                    type: object
                    description: the listed days, as in a calendar's field year
                    additionalProperties: {type: string}
                  warnings: {type: array, items: {type: string}}
        default: {$ref: '#/components/responses/Problem'}
components:
  schemas:
    Firings:
      type: object
      properties:
        description: {type: string}
        timezone: {type: string}
        next:
          type: array
          items:
            type: object
            properties:
              utc: {type: string, format: date-time}
              local: {type: string}
              note: {type: string, nullable: true, description: 'gap or repeated, at a clock change'}
              moved_from: {type: string, description: only for a firing that a calendar moved, format: date}
        misfire_grace: {type: string, description: 'only for a stored job: its own grace period, or else the server''s'}

    Calendar:
      type: object
      properties:
        name: {type: string}
        timezone: {type: string, description: empty for each job's own}
        days: {type: array, items: {type: string}, description: 12-25 or 2027-03-26}
        weekdays: {type: array, items: {type: string}}
        ranges: {type: array, items: {type: object, properties: {from: {type: string}, to: {type: string}}}}
        holidays:
          type: string
          description: a country or region, such as DE-BY, whose public holidays it lists; shown only if set
        windows:
          type: array
          items:
            type: object
            required: [from, to]
            properties:
              from: {type: string, description: '22:00'}
              to: {type: string, description: on the next day unless it is after from}
              weekdays: {type: array, items: {type: string}}
              timezone: {type: string}
              since: {type: string, format: date}
              until: {type: string, format: date}
              except: {type: array, items: {type: string, format: date}}
          maxItems: 10
          description: hours that repeat every day or week; shown only if set
        work: {type: array, items: {type: string, format: date}, description: made-up working days}
        used_by: {type: array, items: {type: string}, readOnly: true}
        year: {type: object, readOnly: true, additionalProperties: {type: string, enum: [whole, part, work]}}
