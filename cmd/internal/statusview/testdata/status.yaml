actions: false
answered: chat-gateway-1
at: "2026-11-28T23:00:00Z"
cluster: chat
gateways:
- boot: 00000000000000a1
  channels: 1204
  checks:
    error: no answer within 2s
    failingSeconds: 45
    kind: access
    name: app.example
  cluster: chat
  connections: 12345
  drain:
    atStart: 0
    connections: 12345
    forced: 0
    moved: 0
    phase: serving
  draining: false
  figures:
    at: 1795000000
    connections: 0
    in: 120.4
    out: 48211
    p99Ms: 1.83
    seconds: 5
  localChannels: 900
  maxConnections: 20000
  members: 15002
  node: chat-gateway-1
  peers:
  - boot: 00000000000000a2
    draining: false
    entries: 0
    heardMs: 120
    inStep: true
    linkedIn: true
    linkedOut: true
    node: chat-gateway-2
    queuedBytes: 0
    state: live
  ready: true
  slow:
  - address: 10.1.2.3
    behindMs: 1200
    conn: c-1
    member: ann
    queuedBytes: 70000
  slowTotal: 1
  startedAt: "2026-11-25T20:00:00Z"
  stored:
    archive:
      behindSeconds: 200
      error: 'preparing the database: password authentication failed for user "chat"
        (28P01)'
      failingSeconds: 210
      reason: denied
    bytes: 17400000
    complete: false
    maxBytes: 67108864
    messages: 84210
  unseen:
  - "chat-gateway-3\e[2J"
  - chat-gateway-4
  version: v0.2.0
  webhooks:
  - error: endpoint returned 503 Service Unavailable
    name: shop.example
    since: "2026-11-28T22:00:00Z"
- boot: 00000000000000a2
  channels: 1204
  cluster: chat
  connections: 310
  drain:
    atStart: 4000
    connections: 310
    forced: 0
    moved: 3690
    phase: moving
    reason: new kernel
    windowSeconds: 30
  draining: true
  figures:
    at: 1795000000
    connections: 0
    in: 0.25
    out: 3.5
    p99Ms: 0.4
    seconds: 5
  localChannels: 0
  maxConnections: 20000
  members: 15002
  node: chat-gateway-2
  peers:
  - boot: 00000000000000a1
    draining: false
    entries: 0
    heardMs: 120
    inStep: true
    linkedIn: true
    linkedOut: true
    node: chat-gateway-1
    queuedBytes: 0
    state: live
  - boot: 00000000000000a4
    draining: false
    entries: 0
    heardMs: 120
    inStep: true
    linkedIn: true
    linkedOut: true
    node: chat-gateway-4
    queuedBytes: 0
    state: live
  ready: false
  reason: draining
  startedAt: "2026-11-28T22:00:00Z"
  unseen:
  - "chat-gateway-3\e[2J"
  version: v0.2.0
- boot: 00000000000000a3
  channels: 0
  cluster: chat
  connections: 0
  drain:
    atStart: 0
    connections: 0
    forced: 0
    moved: 0
    phase: serving
  draining: false
  localChannels: 0
  maxConnections: 20000
  members: 0
  node: "chat-gateway-3\e[2J"
  peers: []
  ready: false
  reason: waiting for chat-gateway-1
  startedAt: "2026-11-28T22:59:57Z"
  unseen:
  - chat-gateway-1
  - chat-gateway-2
  - chat-gateway-4
  version: v0.1.0
missing:
- boot: 00000000000000a4
  node: chat-gateway-4
  reason: no answer within 2 s
