openapi: 3.1.0
info:
  title: The API of a VCube-Raft node
  version: 0.1.0
  description: |
    The application works with any backend whose nodes all serve this API. An operation with `x-optional: true` may be
    missing: the application then works without it. `x-feature` names the entry of `features` in the health response that
    announces an operation or a header.

    Unknown fields are ignored. A field that is not required may be missing or `null`. In a list, an invalid entry is left out
    and reported on the page. Any 2xx status counts as success.

    `api.md` explains features, times, streams and what the application concludes from an error, `sessions.md` the sessions.
servers:
  - url: http://localhost:8080
    description: The first node of `cargo xtask demo`
security:
  - token: []
  - { userId: [], userRole: [] }
tags:
  - name: accounts
  - name: cluster
  - name: vehicles
  - name: reservations
  - name: measurements
  - name: administration
    description: For administrators.
  - name: performance tests
    description: For administrators and researchers.

paths:
  /api/auth/login:
    post:
      operationId: logIn
      tags: [accounts]
      summary: Sign in
      security: []
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/Credentials" } } }
      responses:
        "200":
          description: The session
          content: { application/json: { schema: { $ref: "#/components/schemas/Login" } } }
        "401":
          $ref: "#/components/responses/Error"
          description: The address or the password is wrong.
        default: { $ref: "#/components/responses/Error" }
  /api/auth/register/user:
    post:
      operationId: registerUser
      tags: [accounts]
      summary: Register a user
      security: []
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/UserRegistration" } } }
      responses:
        "201":
          description: The account was created
          content: { application/json: { schema: { $ref: "#/components/schemas/Registered" } } }
        "409":
          $ref: "#/components/responses/Error"
          description: The address is taken.
        default: { $ref: "#/components/responses/Error" }
  /api/auth/register/provider:
    post:
      operationId: registerProvider
      tags: [accounts]
      summary: Register a provider
      security: []
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/ProviderRegistration" } } }
      responses:
        "201":
          description: The account was created
          content: { application/json: { schema: { $ref: "#/components/schemas/Registered" } } }
        "409":
          $ref: "#/components/responses/Error"
          description: The address is taken.
        default: { $ref: "#/components/responses/Error" }
  /api/auth/account:
    get:
      operationId: getAccount
      tags: [accounts]
      summary: The caller's own account
      x-optional: true
      x-feature: account
      parameters:
        - $ref: "#/components/parameters/MinIndex"
        - $ref: "#/components/parameters/MinIndexQuery"
      responses:
        "200":
          description: The account
          headers: { X-Raft-Index: { $ref: "#/components/headers/LogIndex" } }
          content: { application/json: { schema: { $ref: "#/components/schemas/Account" } } }
        default: { $ref: "#/components/responses/Error" }
    put:
      operationId: changeAccount
      tags: [accounts]
      summary: Change name and phone number
      x-optional: true
      x-feature: account
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/AccountChange" } } }
      responses:
        "200":
          description: The changed account
          content: { application/json: { schema: { $ref: "#/components/schemas/Account" } } }
        default: { $ref: "#/components/responses/Error" }
  /api/auth/password:
    post:
      operationId: changePassword
      tags: [accounts]
      summary: Change the password
      description: >-
        Ends every token issued before, on all devices. The caller continues with the token of the response. A repetition with the
        same key receives a token only while its new password is still that of the account, and 401 afterwards.
      x-optional: true
      x-feature: account
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/PasswordChange" } } }
      responses:
        "200":
          description: The password was changed
          content: { application/json: { schema: { $ref: "#/components/schemas/PasswordChanged" } } }
        "400":
          $ref: "#/components/responses/Error"
          description: With the code `wrong_password`, the current password is wrong.
        default: { $ref: "#/components/responses/Error" }
  /api/auth/temporary-password:
    post:
      operationId: replaceTemporaryPassword
      tags: [accounts]
      summary: Replace a temporary password
      description: >-
        A login with a temporary password is refused with 403 and the code `temporary_password`. This call replaces it, and a login
        with the new one follows.
      x-optional: true
      security: []
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [email, temporaryPassword, newPassword]
              properties:
                email: { type: string }
                temporaryPassword: { type: string }
                newPassword: { type: string, minLength: 4, maxLength: 200 }
      responses:
        "200":
          description: The password was replaced
          content: { application/json: { schema: { type: object } } }
        "401":
          $ref: "#/components/responses/Error"
          description: The account has no such temporary password, or no longer.
        default: { $ref: "#/components/responses/Error" }
  /api/health:
    get:
      operationId: getHealth
      tags: [cluster]
      summary: Whether the node can be used
      security: []
      responses:
        "200":
          description: Any 2xx means that it can, whatever the body is
          headers:
            X-Node-Maintenance: { $ref: "#/components/headers/NodeMaintenance" }
          content: { application/json: { schema: { $ref: "#/components/schemas/Health" } } }
        default: { $ref: "#/components/responses/Error" }
  /api/raft/status:
    get:
      operationId: getRaftStatus
      tags: [cluster]
      summary: The state of Raft at this node
      security: [{}, { token: [] }, { userId: [], userRole: [] }]
      responses:
        "200":
          description: The state
          content: { application/json: { schema: { $ref: "#/components/schemas/RaftStatus" } } }
        default: { $ref: "#/components/responses/Error" }
  /api/cluster/view:
    get:
      operationId: getClusterView
      tags: [cluster]
      summary: How this node sees the others
      x-optional: true
      x-feature: cluster-view
      security: [{}, { token: [] }, { userId: [], userRole: [] }]
      responses:
        "200":
          description: The view
          content: { application/json: { schema: { $ref: "#/components/schemas/ClusterView" } } }
        default: { $ref: "#/components/responses/Error" }
  /api/cluster/view/stream:
    get:
      operationId: streamClusterView
      tags: [cluster]
      summary: The view as a stream, for other programs
      x-optional: true
      security: [{}, { token: [] }, { userId: [], userRole: [] }]
      responses:
        "200":
          description: Server-Sent Events
          content: { text/event-stream: { schema: { type: string }, x-event-data: { $ref: "#/components/schemas/ClusterView" } } }
        default: { $ref: "#/components/responses/Error" }
  /api/cluster/elect:
    post:
      operationId: elect
      tags: [cluster]
      summary: Make this node the leader
      description: >-
        For administrators.
      x-optional: true
      x-feature: cluster-elect
      responses:
        "202":
          description: The node leads
          content: { application/json: { schema: { $ref: "#/components/schemas/Elected" } } }
        "409":
          $ref: "#/components/responses/Error"
          description: The code is `already_leader`, `no_majority`, `behind`, `busy` or `in_maintenance`.
        default: { $ref: "#/components/responses/Error" }
  /api/cluster/maintenance:
    get:
      operationId: getMaintenance
      tags: [cluster]
      summary: The nodes that are out of service or return to it
      description: >-
        For administrators and researchers.
      x-optional: true
      x-feature: maintenance
      parameters:
        - $ref: "#/components/parameters/MinIndex"
      responses:
        "200": { $ref: "#/components/responses/Maintenance" }
        default: { $ref: "#/components/responses/Error" }
  /api/cluster/maintenance/{nodeId}:
    parameters: [{ $ref: "#/components/parameters/NodeId" }]
    put:
      operationId: beginMaintenance
      tags: [cluster]
      summary: Take a node out of service
      description: >-
        For administrators. The node still serves, and marks each of its responses with `X-Node-Maintenance`. Repeating the
        request changes nothing.
      x-optional: true
      x-feature: maintenance
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
      requestBody:
        required: false
        content:
          application/json:
            schema:
              type: [object, "null"]
              properties:
                reason: { type: [string, "null"], maxLength: 200, description: Plain text. A backend may ignore it. }
            example: { reason: "Disk swap, do not restart" }
      responses:
        "200": { $ref: "#/components/responses/Maintenance" }
        "404":
          $ref: "#/components/responses/Error"
          description: There is no such node.
        "409":
          $ref: "#/components/responses/Error"
          description: >-
            With the code `no_majority`, the other nodes that are not in maintenance are no majority that is in contact and up
            to date. With `mixed_versions`, a node has to be upgraded first.
        default: { $ref: "#/components/responses/Error" }
    delete:
      operationId: endMaintenance
      tags: [cluster]
      summary: Return a node to service
      description: >-
        For administrators. For a node that is in service, the request changes nothing.
      x-optional: true
      x-feature: maintenance
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
      responses:
        "200": { $ref: "#/components/responses/Maintenance" }
        "404":
          $ref: "#/components/responses/Error"
          description: There is no such node.
        default: { $ref: "#/components/responses/Error" }
  /api/integrated/providers:
    get:
      operationId: listProviders
      tags: [vehicles]
      summary: All providers
      security: [{}, { token: [] }, { userId: [], userRole: [] }]
      parameters:
        - $ref: "#/components/parameters/MinIndex"
        - $ref: "#/components/parameters/MinIndexQuery"
        - $ref: "#/components/parameters/IfNoneMatch"
      responses:
        "200":
          description: The providers
          headers:
            X-Raft-Index: { $ref: "#/components/headers/LogIndex" }
            ETag: { $ref: "#/components/headers/ETag" }
          content: { application/json: { schema: { type: array, items: { $ref: "#/components/schemas/Provider" } } } }
        "304": { $ref: "#/components/responses/NotModified" }
        default: { $ref: "#/components/responses/Error" }
  /api/integrated/providers/{id}/vehicles:
    parameters: [{ $ref: "#/components/parameters/Id" }]
    get:
      operationId: listVehiclesOfProvider
      tags: [vehicles]
      summary: The vehicles of a provider
      security: [{}, { token: [] }, { userId: [], userRole: [] }]
      parameters:
        - $ref: "#/components/parameters/MinIndex"
        - $ref: "#/components/parameters/MinIndexQuery"
        - $ref: "#/components/parameters/IfNoneMatch"
        - $ref: "#/components/parameters/ChangedSince"
      responses:
        "200":
          description: The vehicles or, in answer to `changedSince`, perhaps only their changes
          headers:
            X-Raft-Index: { $ref: "#/components/headers/LogIndex" }
            ETag: { $ref: "#/components/headers/ETag" }
          content: { application/json: { schema: { $ref: "#/components/schemas/Vehicles" } } }
        "304": { $ref: "#/components/responses/NotModified" }
        default: { $ref: "#/components/responses/Error" }
  /api/integrated/vehicles:
    get:
      operationId: listVehicles
      tags: [vehicles]
      summary: The vehicles
      description: >-
        Users are offered the published ones. Requested before the login too, if the health response lists a feature.
      security: [{}, { token: [] }, { userId: [], userRole: [] }]
      parameters:
        - $ref: "#/components/parameters/MinIndex"
        - $ref: "#/components/parameters/MinIndexQuery"
        - $ref: "#/components/parameters/IfNoneMatch"
        - $ref: "#/components/parameters/ChangedSince"
      responses:
        "200":
          description: The vehicles or, in answer to `changedSince`, perhaps only their changes
          headers:
            X-Raft-Index: { $ref: "#/components/headers/LogIndex" }
            ETag: { $ref: "#/components/headers/ETag" }
          content: { application/json: { schema: { $ref: "#/components/schemas/Vehicles" } } }
        "304": { $ref: "#/components/responses/NotModified" }
        default: { $ref: "#/components/responses/Error" }
    post:
      operationId: createVehicle
      tags: [vehicles]
      summary: Create a vehicle of the calling provider, with its seats
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/VehicleFields" } } }
      responses:
        "201":
          description: The vehicle
          content: { application/json: { schema: { $ref: "#/components/schemas/Vehicle" } } }
          links:
            getVehicle: { operationId: getVehicle, parameters: { id: "$response.body#/id" } }
            changeVehicle: { operationId: changeVehicle, parameters: { id: "$response.body#/id" } }
            listSeats: { operationId: listSeats, parameters: { id: "$response.body#/id" } }
            publishVehicle: { operationId: publishVehicle, parameters: { id: "$response.body#/id" } }
            unpublishVehicle: { operationId: unpublishVehicle, parameters: { id: "$response.body#/id" } }
            deleteVehicle: { operationId: deleteVehicle, parameters: { id: "$response.body#/id" } }
        default: { $ref: "#/components/responses/Error" }
  /api/integrated/vehicles/{id}:
    parameters: [{ $ref: "#/components/parameters/Id" }]
    get:
      operationId: getVehicle
      tags: [vehicles]
      summary: One vehicle
      security: [{}, { token: [] }, { userId: [], userRole: [] }]
      parameters:
        - $ref: "#/components/parameters/MinIndex"
        - $ref: "#/components/parameters/MinIndexQuery"
      responses:
        "200":
          description: The vehicle
          headers: { X-Raft-Index: { $ref: "#/components/headers/LogIndex" } }
          content: { application/json: { schema: { $ref: "#/components/schemas/Vehicle" } } }
        default: { $ref: "#/components/responses/Error" }
    put:
      operationId: changeVehicle
      tags: [vehicles]
      summary: Replace the fields of a vehicle
      description: >-
        If `published`, `boardingPoint` or `arrivalTime` is missing, its value is kept; `null` removes the last two.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/VehicleFields" } } }
      responses:
        "200":
          description: The vehicle
          content: { application/json: { schema: { $ref: "#/components/schemas/Vehicle" } } }
        default: { $ref: "#/components/responses/Error" }
    delete:
      operationId: deleteVehicle
      tags: [vehicles]
      summary: Delete a vehicle
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
      responses:
        "200": { $ref: "#/components/responses/Done" }
        default: { $ref: "#/components/responses/Error" }
  /api/integrated/vehicles/{id}/seats:
    parameters: [{ $ref: "#/components/parameters/Id" }]
    get:
      operationId: listSeats
      tags: [vehicles]
      summary: The seats of a vehicle
      security: [{}, { token: [] }, { userId: [], userRole: [] }]
      parameters:
        - $ref: "#/components/parameters/MinIndex"
        - $ref: "#/components/parameters/MinIndexQuery"
        - $ref: "#/components/parameters/IfNoneMatch"
      responses:
        "200":
          description: The seats
          headers:
            X-Raft-Index: { $ref: "#/components/headers/LogIndex" }
            ETag: { $ref: "#/components/headers/ETag" }
          content: { application/json: { schema: { type: array, items: { $ref: "#/components/schemas/Seat" } } } }
        "304": { $ref: "#/components/responses/NotModified" }
        default: { $ref: "#/components/responses/Error" }
  /api/integrated/vehicles/{id}/publish:
    parameters: [{ $ref: "#/components/parameters/Id" }]
    post:
      operationId: publishVehicle
      tags: [vehicles]
      summary: Offer a vehicle to users
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
      responses:
        "200":
          description: The vehicle
          content: { application/json: { schema: { $ref: "#/components/schemas/Vehicle" } } }
        default: { $ref: "#/components/responses/Error" }
  /api/integrated/vehicles/{id}/unpublish:
    parameters: [{ $ref: "#/components/parameters/Id" }]
    post:
      operationId: unpublishVehicle
      tags: [vehicles]
      summary: Stop offering a vehicle, or call its departure off
      description: >-
        With `callOff`, every reserved seat is cancelled in the same step, and its reservation keeps the reason. A backend
        that ignores the body only ends the sale.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
      requestBody:
        required: false
        content:
          application/json:
            schema: { type: object, properties: { callOff: { $ref: "#/components/schemas/CallOff" } } }
      responses:
        "200":
          description: The vehicle
          content: { application/json: { schema: { $ref: "#/components/schemas/Vehicle" } } }
        default: { $ref: "#/components/responses/Error" }
  /reservations/:
    get:
      operationId: listReservations
      tags: [reservations]
      summary: All reservations for administrators, their own for providers
      description: A backend may ignore `vehicleId` and `limit`.
      parameters:
        - { name: vehicleId, in: query, x-optional: true, schema: { type: string }, description: Only those for this vehicle. }
        - name: limit
          in: query
          x-optional: true
          description: Only so many, the newest first.
          schema: { type: integer, minimum: 0, maximum: 65535 }
        - $ref: "#/components/parameters/MinIndex"
        - $ref: "#/components/parameters/MinIndexQuery"
        - $ref: "#/components/parameters/IfNoneMatch"
      responses:
        "200":
          description: The reservations
          headers:
            X-Raft-Index: { $ref: "#/components/headers/LogIndex" }
            ETag: { $ref: "#/components/headers/ETag" }
          content: { application/json: { schema: { type: array, items: { $ref: "#/components/schemas/Reservation" } } } }
        "304": { $ref: "#/components/responses/NotModified" }
        default: { $ref: "#/components/responses/Error" }
    post:
      operationId: reserve
      tags: [reservations]
      summary: Reserve a seat
      description: >-
        A vehicle without a departure time can always be booked.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/NewReservation" } } }
      responses:
        "201":
          description: The reservation
          content: { application/json: { schema: { $ref: "#/components/schemas/Reservation" } } }
          links:
            cancelReservation: { operationId: cancelReservation, parameters: { id: "$response.body#/id" } }
            deleteReservation: { operationId: deleteReservation, parameters: { id: "$response.body#/id" } }
        "409":
          $ref: "#/components/responses/Error"
          description: >-
            The seat is taken. With the code `departed`, the vehicle has left. With `terms_changed`, a term in `expected` no
            longer holds, and the field `vehicle` of the body has the new ones.
        default: { $ref: "#/components/responses/Error" }
  /reservations/byUser/{userId}:
    parameters: [{ $ref: "#/components/parameters/UserId" }]
    get:
      operationId: listReservationsOfUser
      tags: [reservations]
      summary: The reservations of a user
      parameters:
        - $ref: "#/components/parameters/MinIndex"
        - $ref: "#/components/parameters/MinIndexQuery"
        - $ref: "#/components/parameters/IfNoneMatch"
      responses:
        "200":
          description: The reservations
          headers:
            X-Raft-Index: { $ref: "#/components/headers/LogIndex" }
            ETag: { $ref: "#/components/headers/ETag" }
          content: { application/json: { schema: { type: array, items: { $ref: "#/components/schemas/Reservation" } } } }
        "304": { $ref: "#/components/responses/NotModified" }
        default: { $ref: "#/components/responses/Error" }
  /reservations/{id}/cancel:
    parameters: [{ $ref: "#/components/parameters/Id" }]
    put:
      operationId: cancelReservation
      tags: [reservations]
      summary: Cancel a reservation and free its seat
      x-optional: true
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
      responses:
        "200":
          description: The reservation
          content: { application/json: { schema: { $ref: "#/components/schemas/Reservation" } } }
        default: { $ref: "#/components/responses/Error" }
  /reservations/{id}:
    parameters: [{ $ref: "#/components/parameters/Id" }]
    delete:
      operationId: deleteReservation
      tags: [reservations]
      summary: Delete a reservation
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
      responses:
        "200": { $ref: "#/components/responses/Done" }
        default: { $ref: "#/components/responses/Error" }
  /api/metrics/raft/current:
    get:
      operationId: getRaftMetrics
      tags: [measurements]
      summary: Counters of Raft
      security: [{}, { token: [] }, { userId: [], userRole: [] }]
      parameters:
        - $ref: "#/components/parameters/MinIndex"
        - $ref: "#/components/parameters/MinIndexQuery"
      responses:
        "200":
          description: The counters
          headers: { X-Raft-Index: { $ref: "#/components/headers/LogIndex" } }
          content: { application/json: { schema: { $ref: "#/components/schemas/RaftMetrics" } } }
        default: { $ref: "#/components/responses/Error" }
  /api/metrics/reservations/current:
    get:
      operationId: getReservationMetrics
      tags: [measurements]
      summary: Counters of reservations
      security: [{}, { token: [] }, { userId: [], userRole: [] }]
      parameters:
        - $ref: "#/components/parameters/MinIndex"
        - $ref: "#/components/parameters/MinIndexQuery"
      responses:
        "200":
          description: The counters
          headers: { X-Raft-Index: { $ref: "#/components/headers/LogIndex" } }
          content: { application/json: { schema: { $ref: "#/components/schemas/ReservationMetrics" } } }
        default: { $ref: "#/components/responses/Error" }
  /api/metrics/dashboard:
    get:
      operationId: getDashboard
      tags: [measurements]
      summary: Both kinds of counters
      security: [{}, { token: [] }, { userId: [], userRole: [] }]
      parameters:
        - $ref: "#/components/parameters/MinIndex"
        - $ref: "#/components/parameters/MinIndexQuery"
      responses:
        "200":
          description: The counters
          headers: { X-Raft-Index: { $ref: "#/components/headers/LogIndex" } }
          content: { application/json: { schema: { $ref: "#/components/schemas/Dashboard" } } }
        default: { $ref: "#/components/responses/Error" }
  /api/metrics/raft/chart-data:
    get:
      operationId: getRaftChart
      tags: [measurements]
      summary: Consensus times in ms
      security: [{}, { token: [] }, { userId: [], userRole: [] }]
      parameters:
        - $ref: "#/components/parameters/MinIndex"
        - $ref: "#/components/parameters/MinIndexQuery"
      responses:
        "200":
          description: The chart
          headers: { X-Raft-Index: { $ref: "#/components/headers/LogIndex" } }
          content: { application/json: { schema: { $ref: "#/components/schemas/Chart" } } }
        default: { $ref: "#/components/responses/Error" }
  /api/metrics/reservations/chart-data:
    get:
      operationId: getReservationsChart
      tags: [measurements]
      summary: Reservations per second
      security: [{}, { token: [] }, { userId: [], userRole: [] }]
      parameters:
        - $ref: "#/components/parameters/MinIndex"
        - $ref: "#/components/parameters/MinIndexQuery"
      responses:
        "200":
          description: The chart
          headers: { X-Raft-Index: { $ref: "#/components/headers/LogIndex" } }
          content: { application/json: { schema: { $ref: "#/components/schemas/Chart" } } }
        default: { $ref: "#/components/responses/Error" }
  /api/metrics/latency/history:
    get:
      operationId: getLatencyHistory
      tags: [measurements]
      summary: Times of causal delivery in ms
      security: [{}, { token: [] }, { userId: [], userRole: [] }]
      parameters:
        - $ref: "#/components/parameters/MinIndex"
        - $ref: "#/components/parameters/MinIndexQuery"
      responses:
        "200":
          description: The history
          headers: { X-Raft-Index: { $ref: "#/components/headers/LogIndex" } }
          content: { application/json: { schema: { $ref: "#/components/schemas/History" } } }
        default: { $ref: "#/components/responses/Error" }
  /api/metrics/throughput/history:
    get:
      operationId: getThroughputHistory
      tags: [measurements]
      summary: Committed operations per second
      security: [{}, { token: [] }, { userId: [], userRole: [] }]
      parameters:
        - $ref: "#/components/parameters/MinIndex"
        - $ref: "#/components/parameters/MinIndexQuery"
      responses:
        "200":
          description: The history
          headers: { X-Raft-Index: { $ref: "#/components/headers/LogIndex" } }
          content: { application/json: { schema: { $ref: "#/components/schemas/History" } } }
        default: { $ref: "#/components/responses/Error" }
  /api/metrics/vcube/overhead/history:
    get:
      operationId: getOverheadHistory
      tags: [measurements]
      summary: Causal metadata in percent of the bytes sent
      security: [{}, { token: [] }, { userId: [], userRole: [] }]
      parameters:
        - $ref: "#/components/parameters/MinIndex"
        - $ref: "#/components/parameters/MinIndexQuery"
      responses:
        "200":
          description: The history
          headers: { X-Raft-Index: { $ref: "#/components/headers/LogIndex" } }
          content: { application/json: { schema: { $ref: "#/components/schemas/History" } } }
        default: { $ref: "#/components/responses/Error" }
  /api/metrics/vcube/compaction/history:
    get:
      operationId: getCompactionHistory
      tags: [measurements]
      summary: Entries removed by each log compaction
      security: [{}, { token: [] }, { userId: [], userRole: [] }]
      parameters:
        - $ref: "#/components/parameters/MinIndex"
        - $ref: "#/components/parameters/MinIndexQuery"
      responses:
        "200":
          description: The history
          headers: { X-Raft-Index: { $ref: "#/components/headers/LogIndex" } }
          content: { application/json: { schema: { $ref: "#/components/schemas/History" } } }
        default: { $ref: "#/components/responses/Error" }
  /api/metrics/raft/events/stream:
    get:
      operationId: streamRaftMetrics
      tags: [measurements]
      summary: Counters of Raft as they change
      security: [{}, { token: [] }, { userId: [], userRole: [] }]
      responses:
        "200":
          description: Server-Sent Events
          content: { text/event-stream: { schema: { type: string }, x-event-data: { $ref: "#/components/schemas/RaftMetrics" } } }
        default: { $ref: "#/components/responses/Error" }
  /api/metrics/reservations/events/stream:
    get:
      operationId: streamReservationMetrics
      tags: [measurements]
      summary: Counters of reservations as they change
      security: [{}, { token: [] }, { userId: [], userRole: [] }]
      parameters:
        - $ref: "#/components/parameters/LastEventId"
        - $ref: "#/components/parameters/LastEventIdQuery"
      responses:
        "200":
          description: Server-Sent Events
          content: { text/event-stream: { schema: { type: string }, x-event-data: { $ref: "#/components/schemas/ReservationMetrics" } } }
        default: { $ref: "#/components/responses/Error" }
  /api/metrics/vcube/events/stream:
    get:
      operationId: streamDeliveries
      tags: [measurements]
      summary: An event per delivered message
      security: [{}, { token: [] }, { userId: [], userRole: [] }]
      responses:
        "200":
          description: Server-Sent Events
          content: { text/event-stream: { schema: { type: string }, x-event-data: { $ref: "#/components/schemas/Delivery" } } }
        default: { $ref: "#/components/responses/Error" }
  /api/admin/stats:
    get:
      operationId: getStats
      tags: [administration]
      summary: Totals
      parameters:
        - $ref: "#/components/parameters/MinIndex"
        - $ref: "#/components/parameters/MinIndexQuery"
      responses:
        "200":
          description: The totals
          headers: { X-Raft-Index: { $ref: "#/components/headers/LogIndex" } }
          content: { application/json: { schema: { $ref: "#/components/schemas/Stats" } } }
        default: { $ref: "#/components/responses/Error" }
  /api/admin/users:
    get:
      operationId: listUsers
      tags: [administration]
      summary: All accounts
      parameters:
        - $ref: "#/components/parameters/MinIndex"
        - $ref: "#/components/parameters/MinIndexQuery"
        - $ref: "#/components/parameters/IfNoneMatch"
      responses:
        "200":
          description: The accounts
          headers:
            X-Raft-Index: { $ref: "#/components/headers/LogIndex" }
            ETag: { $ref: "#/components/headers/ETag" }
          content: { application/json: { schema: { type: array, items: { $ref: "#/components/schemas/Account" } } } }
        "304": { $ref: "#/components/responses/NotModified" }
        default: { $ref: "#/components/responses/Error" }
  /api/admin/users/{id}/temporary-password:
    put:
      operationId: giveTemporaryPassword
      tags: [administration]
      summary: Give another account a temporary password
      description: >-
        For administrators. It replaces the account's password and ends its tokens. The page offers this for accounts that are
        listed with `hasTemporaryPassword`. The answer is 409 with the code `mixed_versions` if a node has to be upgraded first.
      x-optional: true
      parameters:
        - { name: id, in: path, required: true, schema: { type: string, minLength: 1 } }
        - $ref: "#/components/parameters/IdempotencyKey"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [temporaryPassword]
              properties:
                temporaryPassword: { type: string, minLength: 4, maxLength: 200 }
      responses:
        "200":
          description: The password was replaced
          content: { application/json: { schema: { type: object } } }
        default: { $ref: "#/components/responses/Error" }
  /api/admin/charts/reservations-per-second:
    get:
      operationId: getReservationsPerSecond
      tags: [administration]
      summary: Reservations per second
      parameters:
        - $ref: "#/components/parameters/MinIndex"
        - $ref: "#/components/parameters/MinIndexQuery"
      responses:
        "200":
          description: The chart
          headers: { X-Raft-Index: { $ref: "#/components/headers/LogIndex" } }
          content: { application/json: { schema: { $ref: "#/components/schemas/Chart" } } }
        default: { $ref: "#/components/responses/Error" }
  /api/admin/charts/processing-time:
    get:
      operationId: getProcessingTimes
      tags: [administration]
      summary: Processing times in ms
      parameters:
        - $ref: "#/components/parameters/MinIndex"
        - $ref: "#/components/parameters/MinIndexQuery"
      responses:
        "200":
          description: The chart
          headers: { X-Raft-Index: { $ref: "#/components/headers/LogIndex" } }
          content: { application/json: { schema: { $ref: "#/components/schemas/Chart" } } }
        default: { $ref: "#/components/responses/Error" }
  /api/admin/charts/raft-consensus:
    get:
      operationId: getConsensusTimes
      tags: [administration]
      summary: Consensus times in ms
      parameters:
        - $ref: "#/components/parameters/MinIndex"
        - $ref: "#/components/parameters/MinIndexQuery"
      responses:
        "200":
          description: The chart
          headers: { X-Raft-Index: { $ref: "#/components/headers/LogIndex" } }
          content: { application/json: { schema: { $ref: "#/components/schemas/Chart" } } }
        default: { $ref: "#/components/responses/Error" }
  /api/admin/charts/reservations-by-hour:
    get:
      operationId: getReservationsByHour
      tags: [administration]
      summary: Reservations made in each hour of the day (UTC)
      parameters:
        - $ref: "#/components/parameters/MinIndex"
        - $ref: "#/components/parameters/MinIndexQuery"
      responses:
        "200":
          description: The counts
          headers: { X-Raft-Index: { $ref: "#/components/headers/LogIndex" } }
          content: { application/json: { schema: { $ref: "#/components/schemas/Hours" } } }
        default: { $ref: "#/components/responses/Error" }
  /api/admin/charts/top-providers:
    get:
      operationId: listTopProviders
      tags: [administration]
      summary: The providers with the most reservations
      parameters:
        - $ref: "#/components/parameters/MinIndex"
        - $ref: "#/components/parameters/MinIndexQuery"
        - $ref: "#/components/parameters/IfNoneMatch"
      responses:
        "200":
          description: The providers
          headers:
            X-Raft-Index: { $ref: "#/components/headers/LogIndex" }
            ETag: { $ref: "#/components/headers/ETag" }
          content: { application/json: { schema: { type: array, items: { $ref: "#/components/schemas/TopProvider" } } } }
        "304": { $ref: "#/components/responses/NotModified" }
        default: { $ref: "#/components/responses/Error" }
  /api/performance-test/run:
    post:
      operationId: runTest
      tags: [performance tests]
      summary: Start a test
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/TestConfiguration" } } }
      responses:
        "200": { $ref: "#/components/responses/Done" }
        "409":
          $ref: "#/components/responses/Error"
          description: A test is already running or, with the code `mixed_versions`, a node has to be upgraded first.
        "422":
          $ref: "#/components/responses/Error"
          description: A value is out of its range.
        default: { $ref: "#/components/responses/Error" }
  /api/performance-test/quick-test:
    post:
      operationId: runQuickTest
      tags: [performance tests]
      summary: Start a short and light test
      parameters:
        - $ref: "#/components/parameters/TestProviders"
        - $ref: "#/components/parameters/TestSeats"
        - $ref: "#/components/parameters/TestNodes"
        - $ref: "#/components/parameters/TestUsers"
        - $ref: "#/components/parameters/IdempotencyKey"
      responses:
        "200": { $ref: "#/components/responses/Done" }
        "409":
          $ref: "#/components/responses/Error"
          description: A test is already running or, with the code `mixed_versions`, a node has to be upgraded first.
        "422":
          $ref: "#/components/responses/Error"
          description: A value is out of its range.
        default: { $ref: "#/components/responses/Error" }
  /api/performance-test/stress-test:
    post:
      operationId: runStressTest
      tags: [performance tests]
      summary: Start a test at the highest rate
      parameters:
        - $ref: "#/components/parameters/TestProviders"
        - $ref: "#/components/parameters/TestSeats"
        - $ref: "#/components/parameters/TestNodes"
        - $ref: "#/components/parameters/TestUsers"
        - $ref: "#/components/parameters/IdempotencyKey"
      responses:
        "200": { $ref: "#/components/responses/Done" }
        "409":
          $ref: "#/components/responses/Error"
          description: A test is already running or, with the code `mixed_versions`, a node has to be upgraded first.
        "422":
          $ref: "#/components/responses/Error"
          description: A value is out of its range.
        default: { $ref: "#/components/responses/Error" }
  /api/performance-test/stop:
    post:
      operationId: stopTest
      tags: [performance tests]
      summary: Stop the running test
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
      responses:
        "200": { $ref: "#/components/responses/Done" }
        default: { $ref: "#/components/responses/Error" }
  /api/performance-test/status:
    get:
      operationId: getTestStatus
      tags: [performance tests]
      summary: Whether a test is running
      parameters:
        - $ref: "#/components/parameters/MinIndex"
        - $ref: "#/components/parameters/MinIndexQuery"
      responses:
        "200":
          description: The status
          headers: { X-Raft-Index: { $ref: "#/components/headers/LogIndex" } }
          content: { application/json: { schema: { $ref: "#/components/schemas/TestStatus" } } }
        default: { $ref: "#/components/responses/Error" }
  /api/performance-test/current-results:
    get:
      operationId: getTestResults
      tags: [performance tests]
      summary: The results of the running test or the last one
      parameters:
        - $ref: "#/components/parameters/MinIndex"
        - $ref: "#/components/parameters/MinIndexQuery"
      responses:
        "200":
          description: The results
          headers: { X-Raft-Index: { $ref: "#/components/headers/LogIndex" } }
          content: { application/json: { schema: { $ref: "#/components/schemas/TestResults" } } }
        default: { $ref: "#/components/responses/Error" }
  /api/performance-test/subscriptions/start:
    post:
      operationId: startSubscriptions
      tags: [performance tests]
      summary: Start simulated subscribers
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/Subscriptions" } } }
      responses:
        "200": { $ref: "#/components/responses/Done" }
        "422":
          $ref: "#/components/responses/Error"
          description: A value is out of its range.
        default: { $ref: "#/components/responses/Error" }
  /api/performance-test/subscriptions/stop:
    post:
      operationId: stopSubscriptions
      tags: [performance tests]
      summary: Stop the simulated subscribers
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
      responses:
        "200": { $ref: "#/components/responses/Done" }
        default: { $ref: "#/components/responses/Error" }
  /api/performance-test/subscriptions/metrics:
    get:
      operationId: getSubscriptionMetrics
      tags: [performance tests]
      summary: Counters of the simulated subscribers
      parameters:
        - $ref: "#/components/parameters/MinIndex"
        - $ref: "#/components/parameters/MinIndexQuery"
      responses:
        "200":
          description: The counters
          headers: { X-Raft-Index: { $ref: "#/components/headers/LogIndex" } }
          content: { application/json: { schema: { $ref: "#/components/schemas/SubscriptionMetrics" } } }
        default: { $ref: "#/components/responses/Error" }

components:
  securitySchemes:
    token: { type: http, scheme: bearer, description: The `token` of the login. }
    userId: { type: apiKey, in: header, name: X-User-Id, description: For backends whose login returns no token. }
    userRole: { type: apiKey, in: header, name: X-User-Role, description: Accompanies `X-User-Id`. }

  parameters:
    Id: { name: id, in: path, required: true, schema: { type: string, minLength: 1 }, example: v-mtl-qc }
    UserId: { name: userId, in: path, required: true, schema: { type: string, minLength: 1 }, example: user }
    NodeId:
      name: nodeId
      in: path
      required: true
      description: The `nodeId` in the health response of the node.
      schema: { type: string, minLength: 1 }
      example: "0"
    IdempotencyKey:
      name: Idempotency-Key
      in: header
      x-feature: idempotency-key
      description: The nodes apply each key once, whichever node receives it. The application sends 32 hexadecimal digits.
      schema: { type: string, minLength: 1, maxLength: 200 }
      example: 0f1e2d3c4b5a69788796a5b4c3d2e1f0
    MinIndex:
      name: X-Raft-Min-Index
      in: header
      x-feature: min-index
      description: A node that has not applied this log index yet answers 425.
      schema: { $ref: "#/components/schemas/LogIndex" }
    MinIndexQuery:
      name: minIndex
      in: query
      x-feature: min-index
      description: Replaces `X-Raft-Min-Index` in requests without a token, which then need no preflight.
      schema: { $ref: "#/components/schemas/LogIndex" }
    IfNoneMatch:
      name: If-None-Match
      in: header
      x-optional: true
      description: The `ETag` of a list that the client has. It is sent only to a node that has sent one.
      schema: { type: string }
    ChangedSince:
      name: changedSince
      in: query
      x-optional: true
      description: >-
        The `X-Raft-Index` of a list that the client has. A node that knows what has changed after it may answer with only
        that. The application sends it if every vehicle of the list had `freeSeats`.
      schema: { $ref: "#/components/schemas/LogIndex" }
    LastEventId:
      name: Last-Event-ID
      in: header
      x-feature: event-id
      description: The stream continues after this event, at any node.
      schema: { $ref: "#/components/schemas/LogIndex" }
    LastEventIdQuery:
      name: lastEventId
      in: query
      x-feature: event-id
      description: Replaces `Last-Event-ID` for clients that cannot set headers.
      schema: { $ref: "#/components/schemas/LogIndex" }
    TestProviders: { name: providers, in: query, schema: { type: integer, minimum: 1, maximum: 50 } }
    TestSeats: { name: seatsPerProvider, in: query, schema: { type: integer, minimum: 1, maximum: 200 } }
    TestNodes: { name: nodes, in: query, schema: { type: integer, minimum: 1 }, description: At most the size of the cluster. }
    TestUsers: { name: users, in: query, schema: { type: integer, minimum: 1, maximum: 500 } }

  headers:
    LogIndex:
      x-feature: min-index
      description: The log index that the node has applied.
      schema: { $ref: "#/components/schemas/LogIndex" }
    NodeMaintenance:
      x-feature: maintenance
      description: On every response of a node in maintenance, errors and streams included. Other nodes do not send it.
      schema: { type: string, enum: ["true"] }
    ETag:
      x-optional: true
      description: Names the content of a list, whichever node sends it.
      schema: { type: string }

  responses:
    NotModified:
      description: The list is that of `If-None-Match`. There is no body.
      headers:
        X-Raft-Index: { $ref: "#/components/headers/LogIndex" }
        ETag: { $ref: "#/components/headers/ETag" }
    Maintenance:
      description: The nodes that are out of service or return to it
      headers:
        X-Raft-Index: { $ref: "#/components/headers/LogIndex" }
        X-Node-Maintenance: { $ref: "#/components/headers/NodeMaintenance" }
      content: { application/json: { schema: { $ref: "#/components/schemas/Maintenance" } } }
    Done:
      description: Done. The body may be empty; `success` with the value `false` is a refusal.
      content: { application/json: { schema: { type: object }, example: { success: true } } }
    Error:
      description: |
        Some errors concern the node or the cluster, not the request:

        - 503 with the code `not_leader`, `leaderId` and `leaderUrl`: the write was not applied and belongs to the leader.
        - 429 or 503 with `Retry-After`: the node is overloaded or shutting down.
        - 425: the node has not applied the required log index yet.
        - 409 with the code `key_in_progress`: the first attempt with this idempotency key is still running.
        - 422 with the code `key_reused`: the idempotency key belongs to another request.
      headers:
        Retry-After: { schema: { type: string }, description: Seconds or an HTTP date. }
      content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }

  schemas:
    Id: { type: [string, integer] }
    OptionalId: { type: [string, integer, "null"] }
    Text: { type: [string, "null"] }
    ShortText: { type: [string, "null"], maxLength: 200 }
    Name: { type: string, maxLength: 200, pattern: '\S' }
    Email: { type: string, maxLength: 254, pattern: '^[^@\s]+@[^@\s]*\.[^@\s]*$' }
    Password: { type: string, minLength: 4, maxLength: 200 }
    Count: { type: [integer, "null"], minimum: 0 }
    Number: { type: [number, "null"] }
    Flag: { type: [boolean, "null"] }
    LogIndex: { type: integer, format: int64, minimum: 0 }
    Role: { enum: [ADMIN, PROVIDER, USER, RESEARCHER] }
    Time:
      description: ISO 8601 with a zone, or milliseconds since 1970. `api.md` lists the other forms that are read.
      type: [string, number, array, "null"]
      items: { type: integer }
      examples: ["2026-05-04T08:20:00Z", 1777882800000]
    Error:
      type: object
      required: [error, message]
      properties:
        error:
          type: string
          description: >-
            A code: any word of lower-case letters and underscores. Besides those that operations name, the reference nodes use
            `invalid`, `unauthorized`, `forbidden`, `not_found`, `method_not_allowed`, `too_large`, `too_slow`, `out_of_bounds`,
            `too_many_attempts`, `too_many_streams`, `email_taken`, `id_taken`, `seat_taken`, `seats_reserved`, `not_published`,
            `unknown_user`, `wrong_provider`, `index_not_reached`, `no_leader` and `outcome_unknown`.
        message: { type: string, description: A sentence for the user. }
        leaderId: { $ref: "#/components/schemas/OptionalId" }
        leaderUrl: { $ref: "#/components/schemas/Text" }
      examples:
        - { error: not_leader, message: This node is not the leader., leaderId: 2, leaderUrl: "http://localhost:8082" }

    Credentials:
      type: object
      required: [email, password]
      properties:
        email: { type: string }
        password: { type: string }
      examples:
        - { email: ana@example.org, password: correct horse }
    Login:
      type: object
      required: [role, userId]
      properties:
        success: { type: boolean }
        role: { $ref: "#/components/schemas/Role" }
        userId: { $ref: "#/components/schemas/Id" }
        userName: { $ref: "#/components/schemas/Text" }
        token: { $ref: "#/components/schemas/Text" }
      examples:
        - { success: true, role: USER, userId: u-9, userName: Ana Roy, token: eyJhbGciOiJIUzI1NiJ9.e30.x }
    UserRegistration:
      type: object
      required: [email, password, fullName, phone]
      properties:
        email: { $ref: "#/components/schemas/Email" }
        password: { $ref: "#/components/schemas/Password" }
        fullName: { $ref: "#/components/schemas/Name" }
        phone: { type: string, maxLength: 40 }
      examples:
        - { email: ana@example.org, password: correct horse, fullName: Ana Roy, phone: "+1 418 555 0101" }
    ProviderRegistration:
      type: object
      required: [email, password, contactName, phone, companyName]
      properties:
        email: { $ref: "#/components/schemas/Email" }
        password: { $ref: "#/components/schemas/Password" }
        contactName: { $ref: "#/components/schemas/Name" }
        phone: { type: string, maxLength: 40 }
        companyName: { $ref: "#/components/schemas/Name" }
        description: { type: string, maxLength: 2000 }
      examples:
        - email: paul@example.org
          password: correct horse
          contactName: Paul Gagnon
          phone: "+1 418 555 0100"
          companyName: Navettes du Fleuve
          description: Coaches along the river
    Registered:
      type: object
      properties:
        success: { type: boolean }
        message: { $ref: "#/components/schemas/Text" }
      examples:
        - { success: true, message: The account was created. }
    Account:
      type: object
      required: [id, email, name, role]
      properties:
        id: { $ref: "#/components/schemas/Id" }
        email: { type: string }
        name: { type: string }
        phone: { $ref: "#/components/schemas/Text" }
        role: { $ref: "#/components/schemas/Role" }
        hasTemporaryPassword: { type: boolean, description: In the list of a backend that has temporary passwords. }
      examples:
        - { id: u-9, email: ana@example.org, name: Ana Roy, phone: "+1 418 555 0101", role: USER }
    AccountChange:
      type: object
      required: [name]
      properties:
        name: { $ref: "#/components/schemas/Name" }
        phone: { type: [string, "null"], maxLength: 40 }
      examples:
        - { name: Ana Roy, phone: "+1 418 555 0102" }
    PasswordChange:
      type: object
      required: [currentPassword, newPassword]
      properties:
        currentPassword: { type: string }
        newPassword: { $ref: "#/components/schemas/Password" }
      examples:
        - { currentPassword: correct horse, newPassword: battery staple }
    PasswordChanged:
      type: object
      properties:
        success: { type: boolean }
        token: { $ref: "#/components/schemas/Text" }
      examples:
        - { success: true, token: eyJhbGciOiJIUzI1NiJ9.e30.y }

    Health:
      type: object
      properties:
        status: { type: string }
        features: { type: array, items: { type: string }, description: The optional parts that the node supports. }
        nodeId: { $ref: "#/components/schemas/OptionalId" }
        clusterId:
          $ref: "#/components/schemas/OptionalId"
          description: Nodes with different values are never mixed.
        version: { type: [string, number, "null"] }
        role: { enum: [leader, follower, candidate, learner, null] }
        term: { $ref: "#/components/schemas/Count" }
        leaderId: { $ref: "#/components/schemas/OptionalId" }
        commitIndex: { $ref: "#/components/schemas/Count" }
        lastApplied: { $ref: "#/components/schemas/Count" }
        quorum:
          $ref: "#/components/schemas/Flag"
          description: Whether the node is in contact with a majority. If not, it receives no writes.
        maintenance:
          type: [array, "null"]
          items: { $ref: "#/components/schemas/Id" }
          description: With the feature `maintenance`, the ids of the nodes in maintenance, without those that are returning.
      examples:
        - status: UP
          features: [idempotency-key, min-index, event-id, cluster-view, cluster-elect, account, maintenance]
          nodeId: 0
          clusterId: c-41f7
          role: follower
          term: 7
          leaderId: 2
          commitIndex: 912
          lastApplied: 912
          quorum: true
          maintenance: [1]
    RaftStatus:
      type: object
      required: [nodeId, state, currentTerm]
      properties:
        nodeId: { $ref: "#/components/schemas/Id" }
        state: { type: string }
        currentTerm: { $ref: "#/components/schemas/Count" }
        currentLeader: { $ref: "#/components/schemas/OptionalId" }
        commitIndex: { $ref: "#/components/schemas/Count" }
        lastApplied: { $ref: "#/components/schemas/Count" }
        peers:
          type: [array, "null"]
          items:
            type: object
            required: [nodeId, url]
            properties:
              nodeId: { $ref: "#/components/schemas/Id" }
              url: { type: string }
      examples:
        - { nodeId: 0, state: FOLLOWER, currentTerm: 7, currentLeader: 1, peers: [{ nodeId: 1, url: "http://localhost:8081" }] }
    ClusterView:
      type: object
      required: [peers]
      properties:
        nodeId: { $ref: "#/components/schemas/OptionalId" }
        term: { $ref: "#/components/schemas/Count" }
        leaderId: { $ref: "#/components/schemas/OptionalId" }
        quorum: { $ref: "#/components/schemas/Flag" }
        leaderAgeMs:
          $ref: "#/components/schemas/Count"
          description: >-
            For how long this node has not heard from the leader that it follows. Without it, a dead leader counts as one that
            cannot be reached if its followers report a majority for more than 5 s after its death.
        uptimeMs:
          $ref: "#/components/schemas/Count"
          description: >-
            For how long the process of this node has run. The monitor holds nothing against a node that an earlier process has
            failed. Without it, any refused connection counts as a restart.
        forwardsWrites:
          $ref: "#/components/schemas/Flag"
          description: >-
            Whether this node passes writes on to the leader while it follows. While a node may be elected that travellers cannot
            use, operators are told to keep the present leader or one node that says so.
        peers: { type: array, items: { $ref: "#/components/schemas/PeerView" } }
        tests: { type: [array, "null"], items: { $ref: "#/components/schemas/Id" }, description: The nodes that this one tests itself. }
        interval:
          $ref: "#/components/schemas/Count"
          description: The time between two tests in ms.
        broadcast:
          type: [object, "null"]
          properties:
            tree:
              description: The path of the last broadcast, as pairs of sender and receiver.
              type: array
              items: { type: array, items: { $ref: "#/components/schemas/Id" }, minItems: 2, maxItems: 2 }
      examples:
        - { nodeId: 0, term: 7, leaderId: 1, quorum: true, peers: [{ nodeId: 1, state: correct, ageMs: 420 }], tests: [1] }
    PeerView:
      type: object
      properties:
        nodeId: { $ref: "#/components/schemas/OptionalId" }
        url:
          $ref: "#/components/schemas/Text"
          description: The address for clients.
        state: { enum: [correct, suspect, faulty, unknown, null] }
        since: { $ref: "#/components/schemas/Time" }
        testedBy:
          $ref: "#/components/schemas/OptionalId"
          description: The node that tests this one on behalf of the reporting node.
        heardFrom:
          $ref: "#/components/schemas/OptionalId"
          description: The node that the information came from, if the reporting node did not test this one itself.
        ageMs:
          $ref: "#/components/schemas/Number"
          description: The age of the information.
        roundTripMs:
          $ref: "#/components/schemas/Number"
          description: The duration of the last test.
        clockOffsetMs:
          $ref: "#/components/schemas/Number"
          description: How far the clock of this node is ahead of that of the reporting node.
    Elected:
      type: object
      properties:
        term: { $ref: "#/components/schemas/Count" }
        stalledMs:
          $ref: "#/components/schemas/Number"
          description: How long writes were delayed.
      examples:
        - { term: 8, stalledMs: 140 }
    Maintenance:
      type: object
      required: [nodes]
      properties:
        nodes:
          type: array
          items:
            type: object
            required: [nodeId, state]
            properties:
              nodeId: { $ref: "#/components/schemas/Id" }
              state:
                enum: [leaving, ready, returning]
                description: >-
                  `ready` means safe to stop: the node does not lead, and the other nodes that are not in maintenance are a
                  majority that is in contact and up to date. Whenever that is not so, it is `leaving`. `returning` means that
                  the maintenance has ended and the node has not caught up yet.
              since:
                $ref: "#/components/schemas/Time"
                description: When the maintenance began.
              by:
                $ref: "#/components/schemas/Text"
                description: The name of the administrator who began it.
              reason:
                $ref: "#/components/schemas/Text"
                description: What that administrator wrote for the others.
      examples:
        - nodes: [{ nodeId: 1, state: ready, since: "2026-05-04T08:20:00Z", by: Alice Tremblay }]

    Provider:
      type: object
      required: [id, name]
      properties:
        id: { $ref: "#/components/schemas/Id" }
        name: { type: string }
        email: { $ref: "#/components/schemas/Text" }
        role: { $ref: "#/components/schemas/Role" }
        phoneNumber: { $ref: "#/components/schemas/Text" }
        companyName: { $ref: "#/components/schemas/Text" }
      examples:
        - { id: p-71, name: Paul Gagnon, role: PROVIDER, companyName: Navettes du Fleuve }
    Vehicle:
      type: object
      required: [id, name, capacity, published, providerId]
      properties:
        id: { $ref: "#/components/schemas/Id" }
        name: { type: string }
        make: { $ref: "#/components/schemas/Text" }
        model: { $ref: "#/components/schemas/Text" }
        licensePlate: { $ref: "#/components/schemas/Text" }
        capacity: { type: integer, minimum: 0 }
        published: { type: boolean }
        providerId: { $ref: "#/components/schemas/Id" }
        departure: { $ref: "#/components/schemas/Text" }
        destination: { $ref: "#/components/schemas/Text" }
        departureTime:
          $ref: "#/components/schemas/Time"
          description: It may also be free text.
        boardingPoint: { $ref: "#/components/schemas/Text" }
        arrivalTime: { $ref: "#/components/schemas/Time" }
        price: { $ref: "#/components/schemas/Number" }
        freeSeats:
          type: integer
          minimum: 0
          x-optional: true
          description: In lists. It spares the application a request for the seats of every departure that it displays.
        calledOff:
          $ref: "#/components/schemas/CallOff"
          x-optional: true
          description: In lists, from the moment that the departure was called off until it is published again.
      examples:
        - id: v-1
          name: Express 20
          capacity: 56
          published: true
          providerId: p-71
          departure: Montréal
          destination: Québec
          departureTime: "2026-05-04T10:15:00Z"
          price: 34.5
          freeSeats: 12
    Vehicles:
      anyOf:
        - { type: array, items: { $ref: "#/components/schemas/Vehicle" } }
        - type: object
          x-optional: true
          required: [changed, count]
          properties:
            changed:
              type: array
              items: { $ref: "#/components/schemas/Vehicle" }
              description: Every vehicle of the list that is new or may have changed, also in its free seats.
            count:
              type: integer
              minimum: 0
              description: The length of the whole list. If the client's is longer, a vehicle has left it, and it is loaded again.
      examples:
        - { changed: [], count: 500 }
    VehicleFields:
      type: object
      required: [name, capacity]
      properties:
        providerId:
          $ref: "#/components/schemas/Text"
          description: If given, it is the id of the caller.
        name: { $ref: "#/components/schemas/Name" }
        make: { $ref: "#/components/schemas/ShortText" }
        model: { $ref: "#/components/schemas/ShortText" }
        licensePlate: { $ref: "#/components/schemas/ShortText" }
        capacity: { type: integer, minimum: 1, maximum: 80 }
        published: { $ref: "#/components/schemas/Flag" }
        departure: { $ref: "#/components/schemas/ShortText" }
        destination: { $ref: "#/components/schemas/ShortText" }
        departureTime:
          $ref: "#/components/schemas/Time"
          description: In the form in which the node writes it. A node need not accept the other forms.
        boardingPoint: { $ref: "#/components/schemas/ShortText" }
        arrivalTime:
          $ref: "#/components/schemas/Time"
          description: In the form of `departureTime`.
        price: { type: [number, "null"], minimum: 0 }
      examples:
        - { name: Express 20, capacity: 56, published: true, departure: Montréal, destination: Québec, price: 34.5 }
    Seat:
      type: object
      required: [id, vehicleId, label, available]
      properties:
        id: { $ref: "#/components/schemas/Id" }
        vehicleId: { $ref: "#/components/schemas/Id" }
        label: { type: [string, integer] }
        available: { type: boolean }
      examples:
        - { id: v-1-1A, vehicleId: v-1, label: 1A, available: true }

    NewReservation:
      type: object
      required: [userId, providerId, vehicleId, seatId]
      properties:
        userId: { type: string }
        providerId: { type: string }
        vehicleId: { type: string }
        seatId: { type: string }
        expected:
          type: object
          description: >-
            The terms that the traveller has seen, as the node wrote them. A missing field is not compared, and `null` says
            that there was no value. The application sends them with an `Idempotency-Key`; for a backend without that
            feature it reads the vehicles again just before it books.
          properties:
            price: { type: [number, "null"] }
            departureTime: { $ref: "#/components/schemas/Time" }
            departure: { type: [string, "null"] }
            destination: { type: [string, "null"] }
            boardingPoint: { type: [string, "null"] }
      examples:
        - { userId: user, providerId: provider, vehicleId: v-mtl-qc, seatId: v-mtl-qc-2A }
    CallOff:
      type: object
      properties:
        reason: { type: [string, "null"], maxLength: 200, description: The provider's words for the passengers. }
      examples:
        - { reason: Road closed by snow }
    Reservation:
      description: Only its user, the provider of the vehicle and administrators may read it.
      type: object
      required: [id, userId, providerId, vehicleId, seatId, status]
      properties:
        id: { $ref: "#/components/schemas/Id" }
        userId: { $ref: "#/components/schemas/Id" }
        providerId: { $ref: "#/components/schemas/Id" }
        vehicleId: { $ref: "#/components/schemas/Id" }
        seatId: { $ref: "#/components/schemas/Id" }
        status:
          type: string
          description: "`COMMITTED`, `PENDING`, `REJECTED` or `CANCELLED`. Any other is displayed as it is and occupies the seat."
        createdAt: { $ref: "#/components/schemas/Time" }
        passengerName:
          $ref: "#/components/schemas/Text"
          description: The name in the account of `userId`.
        passengerPhone: { $ref: "#/components/schemas/Text" }
        seatLabel: { $ref: "#/components/schemas/Text" }
        cancelledBy:
          $ref: "#/components/schemas/Text"
          description: "`USER`, `PROVIDER` or `ADMIN`: who cancelled the reservation."
        calledOff:
          $ref: "#/components/schemas/CallOff"
          description: The reservation was cancelled because its departure was called off.
        booked:
          $ref: "#/components/schemas/Vehicle"
          description: >-
            The departure as it was when the seat was booked. It never changes. With this field and the next two, which only
            the list of a user needs, a ticket is the same on every device and needs no other request.
        vehicle:
          $ref: "#/components/schemas/Vehicle"
          description: The departure as it is now, published or not. If only this one of the three is missing, it was deleted.
        provider:
          $ref: "#/components/schemas/Provider"
          description: The company, with the phone number or address at which passengers reach it.
      examples:
        - { id: r-5, userId: u-9, providerId: p-71, vehicleId: v-1, seatId: v-1-1A, status: COMMITTED, passengerName: Ana Roy }

    RaftMetrics:
      type: object
      properties:
        currentTerm: { $ref: "#/components/schemas/Count" }
        currentLeader: { $ref: "#/components/schemas/OptionalId" }
        nodeState: { $ref: "#/components/schemas/Text" }
        voteRequestCount: { $ref: "#/components/schemas/Count" }
        appendEntriesCount: { $ref: "#/components/schemas/Count" }
        leaderElectionCount: { $ref: "#/components/schemas/Count" }
        timestamp: { $ref: "#/components/schemas/Time" }
      examples:
        - { currentTerm: 7, currentLeader: 2, nodeState: LEADER, appendEntriesCount: 9120, timestamp: 1777622400123 }
    ReservationMetrics:
      type: object
      properties:
        totalReservations: { $ref: "#/components/schemas/Count" }
        successfulReservations: { $ref: "#/components/schemas/Count" }
        failedReservations: { $ref: "#/components/schemas/Count" }
        redirectedReservations: { $ref: "#/components/schemas/Count" }
        averageProcessingTimeMs: { $ref: "#/components/schemas/Number" }
        successRate:
          $ref: "#/components/schemas/Number"
          description: In percent.
        redirectionRate:
          $ref: "#/components/schemas/Number"
          description: In percent.
        timestamp: { $ref: "#/components/schemas/Time" }
      examples:
        - { totalReservations: 40, successfulReservations: 37, failedReservations: 3, successRate: 92.5 }
    Dashboard:
      type: object
      properties:
        raft: { $ref: "#/components/schemas/RaftMetrics" }
        reservations: { $ref: "#/components/schemas/ReservationMetrics" }
    Delivery:
      type: object
      required: [origin, sequence, latencyMs, clock, timestamp]
      properties:
        origin: { $ref: "#/components/schemas/Id" }
        sequence: { $ref: "#/components/schemas/Count" }
        latencyMs: { $ref: "#/components/schemas/Number" }
        clock: { type: object, additionalProperties: { type: integer }, description: The vector clock by node. }
        timestamp: { $ref: "#/components/schemas/Time" }
      examples:
        - { origin: 1, sequence: 12, latencyMs: 1.8, clock: { "0": 4, "1": 12 }, timestamp: 1777622400123 }
    Chart:
      type: array
      items:
        type: object
        required: [timestamp, value]
        properties:
          timestamp: { $ref: "#/components/schemas/Time" }
          value: { $ref: "#/components/schemas/Number" }
      examples:
        - [{ timestamp: 1777622400000, value: 4.5 }]
    History:
      description: The oldest value comes first.
      type: array
      items: { $ref: "#/components/schemas/Number" }
      examples:
        - [1.8, 2.4, 2.1]

    Stats:
      type: object
      properties:
        totalUsers: { $ref: "#/components/schemas/Count" }
        totalProviders: { $ref: "#/components/schemas/Count" }
        totalReservations: { $ref: "#/components/schemas/Count" }
        totalSeats: { $ref: "#/components/schemas/Count" }
        availableSeats: { $ref: "#/components/schemas/Count" }
        averageProcessingTime:
          $ref: "#/components/schemas/Number"
          description: In ms.
      examples:
        - { totalUsers: 12, totalProviders: 3, totalReservations: 40, totalSeats: 260, availableSeats: 220 }
    Hours:
      description: The names are the hours, from 0 to 23.
      type: object
      additionalProperties: { $ref: "#/components/schemas/Count" }
      examples:
        - { "0": 0, "8": 31, "23": 2 }
    TopProvider:
      type: object
      required: [providerId, reservationCount]
      properties:
        providerId: { $ref: "#/components/schemas/Id" }
        reservationCount: { type: integer, minimum: 0 }
      examples:
        - { providerId: p-71, reservationCount: 31 }

    TestConfiguration:
      type: object
      required: [numberOfProviders, seatsPerProvider, numberOfNodes, numberOfUsers, testDurationMinutes]
      properties:
        numberOfProviders: { type: integer, minimum: 1, maximum: 50, description: Each has one vehicle. }
        seatsPerProvider: { type: integer, minimum: 1, maximum: 200 }
        numberOfNodes:
          description: The nodes to which the simulated users send reservations, at most the size of the cluster.
          type: integer
          minimum: 1
        numberOfUsers: { type: integer, minimum: 1, maximum: 500 }
        testDurationMinutes: { type: number, minimum: 0.016666666666666666, maximum: 30, description: At least a second. }
        reservationRate: { type: [number, "null"], minimum: 0.1, maximum: 200, default: 20, description: Per second. }
        enableStress:
          $ref: "#/components/schemas/Flag"
          description: Use the highest rate.
        enableFailures:
          $ref: "#/components/schemas/Flag"
          description: Lose every tenth answer. The reservation is then repeated at another node.
        enableAutoSubscription:
          $ref: "#/components/schemas/Flag"
          description: Users subscribe to the events of providers.
        subscriptionRate: { $ref: "#/components/schemas/SubscriptionRate" }
        enableConflictSimulation: { $ref: "#/components/schemas/Flag" }
        conflictIntensity:
          description: The fraction of reservations for a seat that another user requests at the same time.
          type: [number, "null"]
          minimum: 0
          maximum: 1
          default: 0.3
        aggressiveSubscriberCount: { $ref: "#/components/schemas/AggressiveSubscribers" }
        hotProducerCount:
          description: Providers that together receive half of the reservations, at most `numberOfProviders`.
          type: [integer, "null"]
          minimum: 0
          maximum: 50
      examples:
        - { numberOfProviders: 5, seatsPerProvider: 20, numberOfNodes: 1, numberOfUsers: 50, testDurationMinutes: 0.5 }
    SubscriptionRate: { type: [number, "null"], minimum: 0.1, maximum: 100, default: 10, description: Subscriptions per second. }
    AggressiveSubscribers:
      description: Subscribers that respond to each reservation with another one.
      type: [integer, "null"]
      minimum: 0
      maximum: 20
    Subscriptions:
      type: object
      properties:
        numberOfUsers: { type: [integer, "null"], minimum: 1, maximum: 500, default: 10 }
        subscriptionRate: { $ref: "#/components/schemas/SubscriptionRate" }
        aggressiveSubscriberCount: { $ref: "#/components/schemas/AggressiveSubscribers" }
      examples:
        - { numberOfUsers: 10, subscriptionRate: 5 }
    TestStatus:
      type: object
      required: [running]
      properties:
        running: { type: boolean }
        testId: { $ref: "#/components/schemas/OptionalId" }
        progress:
          $ref: "#/components/schemas/Number"
          description: In percent.
        elapsed:
          $ref: "#/components/schemas/Number"
          description: Seconds since the load began, also after its end. The page places the outages that it sees by it.
      examples:
        - { running: true, testId: pt-17, progress: 42.5 }
    TestResults:
      type: object
      required: [completed, metrics]
      properties:
        testId: { $ref: "#/components/schemas/OptionalId" }
        configuration: { anyOf: [{ $ref: "#/components/schemas/TestConfiguration" }, { type: "null" }] }
        completed: { type: boolean }
        duration:
          $ref: "#/components/schemas/Number"
          description: In seconds.
        phase:
          description: "`aborted` and `failed` say that the test has missed what ended it. It then has no percentages."
          enum: [preparing, running, completed, stopped, aborted, failed]
        node:
          $ref: "#/components/schemas/OptionalId"
          description: The node that runs the test.
        bookings: { anyOf: [{ $ref: "#/components/schemas/TestBookings" }, { type: "null" }] }
        metrics:
          description: Series have a reading for each second that has one. `throughput` counts cancellations too.
          type: object
          properties:
            vcubeLatency: { $ref: "#/components/schemas/History" }
            raftConsensusTime: { $ref: "#/components/schemas/History" }
            throughput: { $ref: "#/components/schemas/History" }
            successRate:
              $ref: "#/components/schemas/Number"
              description: In percent.
            conflictRate:
              $ref: "#/components/schemas/Number"
              description: In percent.
            hotProducerEfficiency:
              $ref: "#/components/schemas/Number"
              description: In percent.
            securityValidations: { $ref: "#/components/schemas/Count" }
      examples:
        - { testId: pt-17, completed: true, duration: 30, metrics: { throughput: [19, 21], successRate: 96.4 } }
    TestBookings:
      description: >-
        What the bookings of an open load experienced. They are due at the rate whatever the cluster does, and are timed from when
        they were due. `requested` is the sum of the five other counts. Times without a unit in their name are in seconds since
        the load began.
      type: object
      required: [requested, booked, refused, failed, unknown]
      properties:
        requested: { type: integer, minimum: 0 }
        booked: { type: integer, minimum: 0 }
        refused: { type: integer, minimum: 0, description: The seat was taken. }
        failed: { type: integer, minimum: 0, description: Certainly not booked. }
        unknown: { type: integer, minimum: 0, description: Perhaps booked. }
        pending: { type: integer, minimum: 0, description: 0 once the test has ended. }
        timeMs: { $ref: "#/components/schemas/Spread", description: Over the bookings that were made. }
        consensusMs: { $ref: "#/components/schemas/Spread", description: Over the attempts to write that succeeded. }
        causalMs: { $ref: "#/components/schemas/Spread", description: Over the causal deliveries at the node of the test. }
        longestPause:
          description: The longest time in which no booking was made.
          type: [object, "null"]
          required: [from, to]
          properties: { from: { type: number }, to: { type: number } }
        seconds:
          description: Every second of the clock, with the bookings that were confirmed in it.
          type: array
          items:
            type: object
            required: [booked]
            properties:
              booked: { type: integer, minimum: 0 }
              p50Ms: { $ref: "#/components/schemas/Number" }
              maxMs: { $ref: "#/components/schemas/Number" }
        events:
          type: array
          items:
            type: object
            required: [kind, at]
            properties:
              kind:
                description: >-
                  `leader`: `node` has taken the lead from `previous`. `stall`: `node`, which runs the test, has stood still
                  `until`. `down`: `node` has not answered it `until`. Other kinds are ignored.
                type: string
              at: { type: number }
              until: { type: number }
              node: { $ref: "#/components/schemas/OptionalId" }
              previous: { $ref: "#/components/schemas/OptionalId" }
    Spread:
      description: In milliseconds.
      type: [object, "null"]
      required: [mean, p50, p99, max]
      properties: { mean: { type: number }, p50: { type: number }, p95: { type: number }, p99: { type: number }, max: { type: number } }
    SubscriptionMetrics:
      type: object
      required: [active]
      properties:
        active: { type: boolean }
        subscriptionCount: { $ref: "#/components/schemas/Count" }
        deliveredCount: { $ref: "#/components/schemas/Count" }
      examples:
        - { active: true, subscriptionCount: 10, deliveredCount: 412 }
