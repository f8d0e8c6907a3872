paths:
  /v1/features:
    get:
      operationId: features
      summary: The features of release 1.0.0, which every server has; for the command line of that release
      deprecated: true
      x-role: read
      parameters:
        - $ref: '#/components/parameters/Pretty'
      responses:
        '200':
          description: the features, ordered by name
          content:
            application/json:
              schema:
                type: array
                items:
                  type: object
                  required: [name, description, in_use, missing_on]
                  properties:
                    name: {type: string}
                    description: {type: string}
                    in_use: {type: boolean, description: always true}
                    missing_on: {type: array, items: {type: string}, description: always empty}
        default: {$ref: '#/components/responses/Problem'}

  /v1/isleader:
    get:
      operationId: isleader
      summary: Whether this node is the leader
      x-role: read
      responses:
        '200':
          description: the string "I am a leader"
          content: {application/json: {schema: {type: string}}}
        '404':
          description: the string "I am a follower"
          content: {application/json: {schema: {type: string}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/leader:
    get:
      operationId: leader
      summary: The leader
      x-role: read
      parameters:
        - $ref: '#/components/parameters/Pretty'
      responses:
        '200':
          description: the leader
          content: {application/json: {schema: {$ref: '#/components/schemas/Member'}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/leave:
    post:
      operationId: leave
      summary: Leave the cluster and end the process
      description: The node waits for running executions, transfers the leadership, leaves, responds and exits. A stored user or token gets 503 unless a leader confirms its access.
      x-role: admin
      responses:
        '200':
          description: left; with a Warning if no leader could take its vote away
          headers: {Warning: {schema: {type: string}}}
          content: {application/json: {schema: {type: object, properties: {}}}}
        '409':
          description: 'last-server: agents are alive and would have no server'
          content: {application/problem+json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/members:
    get:
      operationId: members
      summary: All members
      x-role: read
      parameters:
        - $ref: '#/components/parameters/Pretty'
      responses:
        '200':
          description: members
          content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Member'}}}}
          headers: {X-Total-Count: {schema: {type: string}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/members/match:
    post:
      operationId: membersMatch
      summary: The live members that have all of these tags
      description: 'Counts, as in role: web:1, are checked but not applied.'
      x-role: read
      parameters:
        - name: explain
          in: query
          schema: {type: string}
          description: if present, the response has a verdict on each member in place of names
        - name: job
          in: query
          schema: {type: string}
          description: 'with explain: judges this job in place of the tags in the body'
        - $ref: '#/components/parameters/Pretty'
      requestBody:
        required: false
        content: {application/json: {schema: {type: object, properties: {}, additionalProperties: {type: string}}}}
      responses:
        '200':
          description: names, or verdicts
          content:
            application/json:
              schema: {type: array, items: {oneOf: [{type: string}, {$ref: '#/components/schemas/NodeVerdict'}]}}
          headers: {X-Total-Count: {schema: {type: string}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/members/{name}:
    delete:
      operationId: forgetMember
      summary: Forget a failed member
      x-role: admin
      parameters:
        - {name: name, in: path, required: true, schema: {type: string}, description: its node name}
      responses:
        '200':
          description: forgotten
          content: {application/json: {schema: {type: object, properties: {}}}}
        '409':
          description: 'member-alive: it has not failed; raft-refused: its vote cannot be taken away'
          content: {application/problem+json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/raft:
    get:
      operationId: raft
      summary: The Raft group; 404 with an external store
      x-role: read
      parameters:
        - $ref: '#/components/parameters/Pretty'
      responses:
        '200':
          description: the group
          content: {application/json: {schema: {$ref: '#/components/schemas/Raft'}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/raft/{id}:
    delete:
      operationId: removeRaftPeer
      summary: Remove a server from the Raft group
      description: 404 with an external store.
      x-role: admin
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}, description: 'Raft id (# is %23 in a URL) or node name'}
        - $ref: '#/components/parameters/Pretty'
      responses:
        '200':
          description: the group after the change
          content: {application/json: {schema: {$ref: '#/components/schemas/Raft'}}}
        '409':
          description: 'raft-refused: the group would lose its majority'
          content: {application/problem+json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/raft/{id}/promote:
    post:
      operationId: promoteRaftPeer
      summary: Transfer the leadership to a server
      description: 404 with an external store.
      x-role: admin
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}, description: 'Raft id (# is %23 in a URL) or node name'}
        - $ref: '#/components/parameters/Pretty'
      responses:
        '200':
          description: the group after the change
          content: {application/json: {schema: {$ref: '#/components/schemas/Raft'}}}
        '409':
          description: 'raft-refused: the server is not up to date'
          content: {application/problem+json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default: {$ref: '#/components/responses/Problem'}

  /v1/store/accept-rollback:
    post:
      operationId: acceptRollback
      summary: Accept a store that went back in time
      description: Answers once this server leads again. Answers 409 if this server has not seen the store go back in time.
      x-role: admin
      responses:
        '200':
          description: the new term
          content: {application/json: {schema: {type: object, properties: {term: {type: integer, format: int64}}}}}
        default: {$ref: '#/components/responses/Problem'}
components:
  schemas:
    Member:
      type: object
      properties:
        Name: {type: string}
        Addr: {type: string}
        Port: {type: integer}
        Tags: {type: object, additionalProperties: {type: string}}
        Status: {type: integer, description: '1 alive, 2 leaving, 3 left, 4 failed, 0 none'}
        ProtocolMin: {type: integer}
        ProtocolMax: {type: integer}
        ProtocolCur: {type: integer}
        DelegateMin: {type: integer}
        DelegateMax: {type: integer}
        DelegateCur: {type: integer}
        id: {type: string}
        statusText: {type: string}
        cordon: {$ref: '#/components/schemas/Cordon'}

    Raft:
      type: object
      properties:
        term: {type: integer, format: int64, description: 'Raft''s own term, unrelated to the leader''s term'}
        leader: {type: string, description: Raft id; empty if no leader is known}
        commit: {type: integer, format: int64, description: index of the last committed entry}
        peers:
          type: array
          items:
            type: object
            properties:
              id: {type: string}
              node: {type: string, description: empty if no known member has this id}
              address: {type: string}
              state: {type: string, enum: [leader, follower, failed]}
              voter: {type: boolean}

    NodeVerdict:
      type: object
      required: [name, matches, load]
      properties:
        name: {type: string}
        matches: {type: boolean}
        reason:
          type: string
          description: >-
            why it does not match: runs-no-jobs, tags, too-small, unsupported, no-executor, too-old, region, left,
            away or cordoned. Later versions may add values
        detail: {type: string, description: the reason for people}
        load: {type: integer, format: int64, description: total weight of its running executions}
        slots: {type: integer, description: absent if it has no limit}
        full: {type: boolean, description: whether the job would have to wait for slots; absent if it has no limit}
