paths:
  /v1/access:
    delete:
      operationId: removeAccess
      summary: Remove all users and tokens
      x-role: admin
      responses:
        '204': {description: removed}
        default: {$ref: '#/components/responses/Problem'}

  /v1/access/init:
    post:
      operationId: initAccess
      summary: Make an admin's token; needs the key in the node's data directory
      responses:
        '201':
          description: the token
          content: {application/json: {schema: {$ref: '#/components/schemas/NewToken'}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/account:
    get:
      operationId: account
      summary: Who the caller is
      x-role: read
      responses:
        '200':
          description: the caller
          content: {application/json: {schema: {$ref: '#/components/schemas/Caller'}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/account/password:
    put:
      operationId: changePassword
      summary: Change the caller's password
      description: The user's other sessions end. A wrong `old` counts as a failed login. While the address has to wait, the response is 429.
      x-role: read
      requestBody:
        required: true
        content: {application/json: {schema: {type: object, properties: {old: {type: string}, new: {type: string}}}}}
      responses:
        '204': {description: changed}
        default: {$ref: '#/components/responses/Problem'}

  /v1/login:
    post:
      operationId: login
      summary: Open a session of the dashboard
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                name: {type: string}
                password: {type: string}
                token: {type: string}
      responses:
        '200':
          description: the caller, with a cookie
          content: {application/json: {schema: {$ref: '#/components/schemas/Caller'}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/login/oidc:
    get:
      operationId: loginAtCompany
      summary: Lead a browser to the company's login
      parameters:
        - {name: page, in: query, schema: {type: string}, description: page of the dashboard to return to}
      responses:
        '303': {description: the company's login}
        default: {$ref: '#/components/responses/Problem'}

  /v1/login/oidc/callback:
    get:
      operationId: backFromCompany
      summary: End a login at the company, as a browser comes back from it
      parameters:
        - {name: state, in: query, schema: {type: string}, description: says to which login the answer belongs}
        - {name: code, in: query, schema: {type: string}, description: shows that the login succeeded}
        - {name: error, in: query, schema: {type: string}, description: why it did not}
        - name: error_description
          in: query
          schema: {type: string}
          description: the provider's explanation, for the server's log
      responses:
        '303': {description: 'the dashboard, with a cookie'}
        default: {$ref: '#/components/responses/Problem'}

  /v1/login/oidc/renew:
    post:
      operationId: renewCompanyLogin
      summary: Go on with a session that the company's login still confirms
      responses:
        '200':
          description: renewed, with a cookie
          content:
            application/json:
              schema:
                type: object
                properties:
                  renew_in: {type: integer, description: seconds until the next renewal}
        default: {$ref: '#/components/responses/Problem'}

  /v1/logout:
    post:
      operationId: logout
      summary: End the session
      responses:
        '200':
          description: ended; the browser has to log out at the company too
          content: {application/json: {schema: {type: object, properties: {location: {type: string}}}}}
        '204': {description: ended}
        default: {$ref: '#/components/responses/Problem'}

  /v1/secrets:
    get:
      operationId: secrets
      summary: Secrets of jobs by name, without values
      x-role: admin
      responses:
        '200':
          description: secrets
          content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Secret'}}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/secrets/{name}:
    put:
      operationId: setSecret
      summary: Create a secret, or change what is sent; it is sealed with the present key
      x-role: admin
      parameters:
        - $ref: '#/components/parameters/NameInPath'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                value: {type: string, description: at most 16 KiB}
                jobs:
                  type: array
                  items: {type: string}
                  description: which jobs may use it, such as billing-*, team=billing; an empty array for all
                callers:
                  type: array
                  items: {type: string}
                  description: >-
                    who may save jobs with it although their grant does not lie within jobs, such as anna, token:deploy,
                    oidc:anna, cert:deploy
                  maxItems: 100
      responses:
        '204': {description: stored}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      operationId: deleteSecret
      summary: Delete a secret that no job uses
      x-role: admin
      parameters:
        - $ref: '#/components/parameters/NameInPath'
      responses:
        '204': {description: deleted}
        default: {$ref: '#/components/responses/Problem'}

  /v1/tokens:
    get:
      operationId: tokens
      summary: Tokens by name
      x-role: admin
      responses:
        '200':
          description: tokens
          content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Account'}}}}
        default: {$ref: '#/components/responses/Problem'}
    post:
      operationId: createToken
      summary: Create a token
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                name: {type: string}
                grants:
                  type: array
                  items: {type: string}
                  description: such as read, edit:billing-*, run:team=billing
                nodes:
                  type: object
                  additionalProperties: {type: string}
                  description: >-
                    tags that each job must have which the account saves; an empty object for no limit. Not for admin or work.
                    dkron_server: any is no such tag, but lets the jobs of a limited editor run on servers
                expires_in: {type: string, description: a duration such as 720h; without it the token does not expire}
      responses:
        '201':
          description: the token
          content: {application/json: {schema: {$ref: '#/components/schemas/NewToken'}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/tokens/{name}:
    delete:
      operationId: removeToken
      summary: Revoke a token
      x-role: admin
      parameters:
        - $ref: '#/components/parameters/NameInPath'
      responses:
        '204': {description: revoked}
        default: {$ref: '#/components/responses/Problem'}

  /v1/users:
    get:
      operationId: users
      summary: Users by name
      x-role: admin
      responses:
        '200':
          description: users
          content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Account'}}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/users/{name}:
    put:
      operationId: saveUser
      summary: Create a user, or change what is sent
      description: A new password ends the user's sessions, except the one that sends it. A change of only grants or only nodes gets 409 if another request changed either at the same time.
      x-role: admin
      parameters:
        - $ref: '#/components/parameters/NameInPath'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                password: {type: string}
                grants:
                  type: array
                  items: {type: string}
                  description: such as read, edit:billing-*, run:team=billing
                nodes:
                  type: object
                  additionalProperties: {type: string}
                  description: >-
                    tags that each job must have which the account saves; an empty object for no limit. Not for admin or work.
                    dkron_server: any is no such tag, but lets the jobs of a limited editor run on servers
      responses:
        '204': {description: stored}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      operationId: removeUser
      summary: Remove a user
      x-role: admin
      parameters:
        - $ref: '#/components/parameters/NameInPath'
      responses:
        '204': {description: removed}
        default: {$ref: '#/components/responses/Problem'}
components:
  schemas:
    Account:
      type: object
      properties:
        name: {type: string}
        grants: {type: array, items: {type: string}, description: 'such as read, edit:billing-*, run:team=billing'}
        nodes:
          type: object
          additionalProperties: {type: string}
          description: tags that each saved job must have; empty for no limit
        created_at: {type: string, format: date-time}
        created_by: {type: string}
        expires_at: {type: string, format: date-time, nullable: true}
        last_used_at:
          type: string
          format: date-time
          nullable: true
          description: 'of tokens alone: the beginning of the hour in which it was last used; null for never'

    Caller:
      type: object
      properties:
        name: {type: string}
        required: {type: boolean, description: whether callers must log in}
        grants: {type: array, items: {type: string}, description: 'such as read, edit:billing-*, run:team=billing'}
        nodes:
          type: object
          additionalProperties: {type: string}
          description: >-
            tags that each saved job must have; empty for no limit; if the grants of several groups differ, each shows
            its own, as in edit@team=billing:billing-*
        renew_in:
          type: integer
          description: seconds until the dashboard should renew a session of the company's login

    NewToken:
      type: object
      properties:
        name: {type: string}
        token: {type: string, description: told this once}
        grants: {type: array, items: {type: string}, description: 'such as read, edit:billing-*, run:team=billing'}
        nodes:
          type: object
          additionalProperties: {type: string}
          description: tags that each saved job must have; empty for no limit
        expires_at: {type: string, format: date-time, nullable: true}

    Secret:
      type: object
      properties:
        name: {type: string}
        jobs: {type: array, items: {type: string}, description: which jobs may use it; empty for all}
        callers:
          type: array
          items: {type: string}
          description: >-
            who may save jobs with it although their grant does not lie within jobs, such as anna, token:deploy,
            oidc:anna, cert:deploy
        used_by: {type: array, items: {type: string}, description: names of jobs}
        changed_at: {type: string, format: date-time}
        changed_by: {type: string}
        trouble: {type: string, description: why this server cannot open it; empty if it can}
