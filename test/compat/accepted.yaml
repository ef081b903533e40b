# Differences from a release that were accepted, under their reason. They are also accepted for
# earlier releases. Each is the exact line that `make check-compat` prints, so that it hides no other
# one. docs/upgrades.md says what must not change.
86969ebb:
  types of client/ui:
    complete translations of 95f8e31e lack them, and our own languages still have them all:
      - 'Labels: now optional: chatFailed, clearSearch, closeChat, connecting, deletedMany, fileMissing, fileTooLarge, hiddenRooms, largePicture, loadMore, markAllRead, markRead, members, mentions, mentionsFailed, messageMissing, namesake, newForYou, noHiddenRooms, noMentions, noMentionsHint, noResults, noResultsHint, noSpace, notMarked, notUploaded, openChat, partialResults, present, reacted, results, search, searchAll, searchFailed, searchResults, searchRoom, searchesLater, sending, signedOut, slow, threadIn, threadStartMissing, threadsForYou, unreadMentions'
95f8e31e:
  CustomResourceDefinition:
    no gateway starts with such a spec, and stored ones can still be changed:
      - 'spec.auth.jwt.jwksURL.x-kubernetes-validations: added isURL(self) || oldSelf.hasValue() && self == oldSelf.value()'
      - "spec.auth.x-kubernetes-validations: added self.type == 'JWT' || !has(self.rules) || !self.rules.exists(r, has(r.to) && r.to.type in ['Backend', 'Membership']) || oldSelf.?type.orValue('JWT') != 'JWT' && self.rules == oldSelf.?rules.orValue([])"
      - 'spec.checks.url.x-kubernetes-validations: added isURL(self) || oldSelf.hasValue() && self == oldSelf.value()'
      - 'spec.pod.initContainers.items.x-kubernetes-validations: added has(self.image) && size(self.image) > 0 || oldSelf.hasValue() && self == oldSelf.value()'
      - "spec.pod.initContainers.items.x-kubernetes-validations: added !has(self.ports) || ![0, 1, 2, 3, 4, 5, 6, 7].exists(i, i < size(self.ports) && (self.ports[i].containerPort in [8080, 9090, 7946] || has(self.ports[i].name) && self.ports[i].name in ['client', 'admin', 'mesh', 'mesh-udp'])) || oldSelf.hasValue() && self == oldSelf.value()"
      - 'spec.pod.initContainers.items.x-kubernetes-validations: added !(self.?startupProbe.httpGet.port.orValue(self.?startupProbe.tcpSocket.port.orValue(0)) in [8080, 9090, 7946]) || oldSelf.hasValue() && self == oldSelf.value()'
      - 'spec.pod.sidecars.items.x-kubernetes-validations: added has(self.image) && size(self.image) > 0 || oldSelf.hasValue() && self == oldSelf.value()'
      - "spec.pod.sidecars.items.x-kubernetes-validations: added !has(self.ports) || ![0, 1, 2, 3, 4, 5, 6, 7].exists(i, i < size(self.ports) && (self.ports[i].containerPort in [8080, 9090, 7946] || has(self.ports[i].name) && self.ports[i].name in ['client', 'admin', 'mesh', 'mesh-udp'])) || oldSelf.hasValue() && self == oldSelf.value()"
      - 'spec.pod.sidecars.items.x-kubernetes-validations: added !(self.?startupProbe.httpGet.port.orValue(self.?startupProbe.tcpSocket.port.orValue(0)) in [8080, 9090, 7946]) || oldSelf.hasValue() && self == oldSelf.value()'
      - "spec.pod.sidecars.items.x-kubernetes-validations: added !has(self.restartPolicy) || self.restartPolicy == 'Always' || oldSelf.hasValue() && self == oldSelf.value()"
      - "spec.pod.volumeMounts.x-kubernetes-validations: added ![0, 1, 2, 3, 4, 5, 6, 7].exists(i, i < size(self) && (self[i].mountPath in ['/', '/usr', '/usr/local', '/usr/local/bin', '/usr/local/bin/starling', '/etc', '/etc/starling', '/proc', '/usr/', '/usr/local/', '/usr/local/bin/', '/usr/local/bin/starling/', '/etc/'] || (self[i].mountPath.startsWith('/etc/starling/') || self[i].mountPath.startsWith('/proc/')) && !self[i].mountPath.contains('..'))) || oldSelf.hasValue() && self == oldSelf.value()"
      - 'spec.pod.volumes.items.x-kubernetes-validations: added size(dyn(self)) > 1 || oldSelf.hasValue() && self == oldSelf.value()'
      - 'spec.pod.x-kubernetes-validations: added !has(self.volumeMounts) || self.volumeMounts.all(m, has(self.volumes) && m.name in self.volumes.map(v, v.name)) || self.volumeMounts == oldSelf.?volumeMounts.orValue([]) && (has(self.volumes) ? self.volumes == oldSelf.?volumes.orValue([]) : !oldSelf.?volumes.hasValue())'
      - 'spec.pod.x-kubernetes-validations: added !has(self.sidecars) || self.sidecars.all(c, !has(c.volumeMounts) || [0, 1, 2, 3, 4, 5, 6, 7].all(i, i >= size(c.volumeMounts) || has(self.volumes) && c.volumeMounts[i].name in self.volumes.map(v, v.name))) || self.sidecars == oldSelf.?sidecars.orValue([]) && (has(self.volumes) ? self.volumes == oldSelf.?volumes.orValue([]) : !oldSelf.?volumes.hasValue())'
      - 'spec.pod.x-kubernetes-validations: added !has(self.initContainers) || self.initContainers.all(c, !has(c.volumeMounts) || [0, 1, 2, 3, 4, 5, 6, 7].all(i, i >= size(c.volumeMounts) || has(self.volumes) && c.volumeMounts[i].name in self.volumes.map(v, v.name))) || self.initContainers == oldSelf.?initContainers.orValue([]) && (has(self.volumes) ? self.volumes == oldSelf.?volumes.orValue([]) : !oldSelf.?volumes.hasValue())'
      - 'spec.pod.x-kubernetes-validations: added !has(self.sidecars) || !has(self.initContainers) || !self.sidecars.exists(s, s.name in self.initContainers.map(c, c.name)) || self.sidecars == oldSelf.?sidecars.orValue([]) && (has(self.initContainers) ? self.initContainers == oldSelf.?initContainers.orValue([]) : !oldSelf.?initContainers.hasValue())'
      - "spec.trustedProxies.x-kubernetes-validations: added self.all(n, n.matches('^(((25[0-5]|(2[0-4]|1[0-9]|[1-9])?[0-9])[.]){3}(25[0-5]|(2[0-4]|1[0-9]|[1-9])?[0-9])/(3[0-2]|[12]?[0-9])|.*:.*:.*/(12[0-8]|(1[01]|[1-9])?[0-9]))$')) || oldSelf.hasValue() && self == oldSelf.value()"
      - 'spec.webhooks.x-kubernetes-validations: added self.all(w, isURL(w.url)) || oldSelf.hasValue() && self == oldSelf.value()'
      - 'spec.webhooks.x-kubernetes-validations: added self.all(a, self.exists_one(b, a.url == b.url && (has(a.app) ? has(b.app) && a.app == b.app : !has(b.app)))) || oldSelf.hasValue() && self == oldSelf.value()'
      - "spec.webhooks.x-kubernetes-validations: added size(self.filter(w, 'messages_unread' in w.events)) < 2 || oldSelf.hasValue() && self == oldSelf.value()"
      - "spec.webhooks.x-kubernetes-validations: added self.all(w, !has(w.unreadAfter) || 'messages_unread' in w.events) || oldSelf.hasValue() && self == oldSelf.value()"
      - "spec.webhooks.x-kubernetes-validations: added self.all(w, !has(w.app) || !w.events.exists(e, e in ['message_edited', 'message_deleted', 'messages_unread'])) || oldSelf.hasValue() && self == oldSelf.value()"
      - "spec.x-kubernetes-validations: added has(self.checks) || !has(self.auth) || !has(self.auth.rules) || !self.auth.rules.exists(r, has(r.to) && r.to.type == 'Backend') || !oldSelf.?checks.hasValue() && self.auth.rules == oldSelf.?auth.rules.orValue([])"
      - 'spec.x-kubernetes-validations: added !self.?capacity.historyBytes.hasValue() || !self.?history.rules.hasValue() || self.history.rules.all(r, !has(r.bytes) || r.bytes <= self.capacity.historyBytes) || self.capacity.historyBytes == oldSelf.?capacity.historyBytes.orValue(0) && self.history.rules == oldSelf.?history.rules.orValue([])'
      - 'spec.x-kubernetes-validations: added !has(self.webhooks) || self.webhooks.all(w, !has(w.app) || self.?pusher.apps.hasValue() && self.pusher.apps.exists(a, a.id == w.app)) || self.webhooks == oldSelf.?webhooks.orValue([]) && (self.?pusher.apps.hasValue() ? self.pusher.apps == oldSelf.?pusher.apps.orValue([]) : !oldSelf.?pusher.apps.hasValue())'
      - "spec.x-kubernetes-validations: added !has(self.webhooks) || !self.webhooks.exists(w, 'messages_unread' in w.events) || self.?history.rules.hasValue() && self.history.rules.exists(r, has(r.keep)) || self.webhooks == oldSelf.?webhooks.orValue([]) && (self.?history.rules.hasValue() ? self.history.rules == oldSelf.?history.rules.orValue([]) : !oldSelf.?history.rules.hasValue())"
    only checks a new field:
      - 'spec.history.rules.items.x-kubernetes-validations: added has(self.keep) || !self.?notify.orValue(false)'
      - 'spec.history.rules.items.x-kubernetes-validations: added has(self.keep) || !self.?files.orValue(false)'
      - 'spec.history.rules.items.x-kubernetes-validations: added has(self.keep) || !self.?search.orValue(false)'
      - 'spec.storage.x-kubernetes-validations: added has(self.postgres) || !has(self.files)'
  defaults:
    it is still all that a gateway can use, and a limit that was set stays:
      - 'storage.postgres.maxConnections: changed from 13, which is all that a gateway can use to 17, which is all that a gateway can use'
570d626c:
  CustomResourceDefinition:
    only checks a new field:
      - "spec.auth.rules.items.to.x-kubernetes-validations: added self.type == 'Membership' || !has(self.roles)"
      - "spec.service.x-kubernetes-validations: added !has(self.loadBalancerSourceRanges) || self.type == 'LoadBalancer'"
    no gateway starts with such a spec, and stored ones can still be changed:
      - 'spec.x-kubernetes-validations: added has(self.storage) && has(self.storage.postgres) || !has(self.history) || !has(self.history.rules) || !self.history.rules.exists(r, has(r.keep) || r.?shareReads.orValue(false)) || !oldSelf.?storage.postgres.hasValue() && self.history.rules == oldSelf.?history.rules.orValue([])'
      - "spec.x-kubernetes-validations: added has(self.storage) && has(self.storage.postgres) || !has(self.auth) || !has(self.auth.rules) || !self.auth.rules.exists(r, r.?to.type.orValue('Member') == 'Membership') || !oldSelf.?storage.postgres.hasValue() && self.auth.rules == oldSelf.?auth.rules.orValue([])"
ba286212:
  CustomResourceDefinition:
    also accepts days:
      - 'spec.history.rules.items.keep.pattern: changed from ^[1-9][0-9]{0,5}h(0m(0s)?)?$ to ^([1-9][0-9]{0,5}h(0m(0s)?)?|([1-9][0-9]{0,3}|[1-3][0-9]{4})d)$'
  Go API:
    the type is the same, in a package that is not for programs:
      - 'gateway: (*Gateway).DrainStatus: changed from func() DrainStatus to func() DrainStatus'
      - 'gateway: (*Gateway).StartDrain: changed from func(DrainRequest) bool to func(DrainRequest) bool'
      - 'gateway: DrainRequest: changed from gateway/drain.Request to gateway/edge/drain.Request'
      - 'gateway: DrainStatus: changed from gateway/overview.Drain to gateway/base/overview.Drain'
      - 'gateway: Load: changed from gateway/overview.Load to gateway/base/overview.Load'
      - 'gateway: Options.Rebalance: changed from gateway/drain.RebalanceTuning to gateway/edge/drain.RebalanceTuning'
      - 'gateway: PeerStatus: changed from gateway/overview.Peer to gateway/base/overview.Peer'
      - 'gateway: Refusal: changed from gateway/overview.Refusal to gateway/base/overview.Refusal'
      - 'gateway: Reply: changed from gateway/mesh/messages.Reply to gateway/mesh/ask.Reply'
      - 'gateway: Status.Checks: changed from *gateway/overview.Checks to *gateway/base/overview.Checks'
      - 'gateway: Status.Drain: changed from gateway/overview.Drain to gateway/base/overview.Drain'
      - 'gateway: Status.Figures: changed from *gateway/overview.Step to *gateway/base/overview.Step'
      - 'gateway: Status.Peers: changed from []PeerStatus to []PeerStatus'
      - 'gateway: Status.Rebalance: changed from gateway/drain.RebalanceStatus to gateway/edge/drain.RebalanceStatus'
      - 'gateway: Status.Refusals: changed from []Refusal to []Refusal'
      - 'gateway: Status.Stored: changed from *gateway/overview.Stored to *gateway/base/overview.Stored'
      - 'gateway: Status.Webhooks: changed from []gateway/overview.Webhook to []gateway/base/overview.Webhook'
  Helm values of a cluster:
    also accepts days:
      - 'clusters.additionalProperties.spec.history.rules.items.keep.pattern: changed from ^[1-9][0-9]{0,5}h(0m(0s)?)?$ to ^([1-9][0-9]{0,5}h(0m(0s)?)?|([1-9][0-9]{0,3}|[1-3][0-9]{4})d)$'
  defaults:
    it was the same, but not documented:
      - 'rateLimits.perConnection.messagesPerSecond: changed from  to unlimited'
49e675d:
  CustomResourceDefinition:
    only checks a new field:
      - "spec.webhooks.items.x-kubernetes-validations: added !has(self.unreadAfter) || duration(self.unreadAfter) >= duration('5s') && duration(self.unreadAfter) <= duration('15m')"
    adds conditions which say that no operator has seen the cluster:
      - 'status.default: changed from map[observedGeneration:-1] to map[conditions:[map[lastTransitionTime:1970-01-01T00:00:00Z message:no operator has seen this cluster: check that one is running, and that its watchNamespaces has this namespace reason:NoOperator status:Unknown type:Ready] map[lastTransitionTime:1970-01-01T00:00:00Z message:no operator has seen this cluster: check that one is running, and that its watchNamespaces has this namespace reason:NoOperator status:Unknown type:Degraded]] observedGeneration:-1]'
63557ec:
  CustomResourceDefinition:
    also accepts the origins of apps and null:
      - 'spec.auth.allowedOrigins.items.pattern: changed from ^(\*|https?://(\*\.)?([a-z0-9]([a-z0-9.-]*[a-z0-9])?|\[[0-9a-f:]+\])(:[0-9]{1,5})?)$ to ^(\*|null|https?://(\*\.)?([a-z0-9]([a-z0-9.-]*[a-z0-9])?|\[[0-9a-f:]+\])(:[0-9]{1,5})?|([a-gi-vx-z]|h[a-su-z]|w[a-rt-z])[a-z0-9+.-]*://(\*|[A-Za-z0-9._-]*(:[0-9]{1,5})?))$'
    durations can also be written as 5m0s:
      - 'spec.auth.jwt.leeway.pattern: changed from ^([0-3]?[0-9]{1,6}ms|[0-3]?[0-9]{1,3}s|[0-5]?[0-9]m|1h)$ to ^(([0-3]?[0-9]{1,3}(\.[0-9]{1,9})?s|(1h([0-5]m)?|([0-5]?[0-9]|60)m)([0-5]?[0-9](\.[0-9]{1,9})?s)?)([0-9]{1,3}ms)?|[0-3]?[0-9]{1,6}(\.[0-9]{1,6})?ms)$'
      - 'spec.autoscaling.scaleDown.stabilization.pattern: changed from ^([0-3]?[0-9]{1,6}ms|[0-3]?[0-9]{1,3}s|[0-5]?[0-9]m|1h)$ to ^(([0-3]?[0-9]{1,3}(\.[0-9]{1,9})?s|(1h([0-5]m)?|([0-5]?[0-9]|60)m)([0-5]?[0-9](\.[0-9]{1,9})?s)?)([0-9]{1,3}ms)?|[0-3]?[0-9]{1,6}(\.[0-9]{1,6})?ms)$'
      - 'spec.autoscaling.scaleUp.stabilization.pattern: changed from ^([0-3]?[0-9]{1,6}ms|[0-3]?[0-9]{1,3}s|[0-5]?[0-9]m|1h)$ to ^(([0-3]?[0-9]{1,3}(\.[0-9]{1,9})?s|(1h([0-5]m)?|([0-5]?[0-9]|60)m)([0-5]?[0-9](\.[0-9]{1,9})?s)?)([0-9]{1,3}ms)?|[0-3]?[0-9]{1,6}(\.[0-9]{1,6})?ms)$'
      - 'spec.connection.handshakeTimeout.pattern: changed from ^([0-3]?[0-9]{1,6}ms|[0-3]?[0-9]{1,3}s|[0-5]?[0-9]m|1h)$ to ^(([0-3]?[0-9]{1,3}(\.[0-9]{1,9})?s|(1h([0-5]m)?|([0-5]?[0-9]|60)m)([0-5]?[0-9](\.[0-9]{1,9})?s)?)([0-9]{1,3}ms)?|[0-3]?[0-9]{1,6}(\.[0-9]{1,6})?ms)$'
      - 'spec.connection.heartbeat.pattern: changed from ^([0-3]?[0-9]{1,6}ms|[0-3]?[0-9]{1,3}s|[0-5]?[0-9]m|1h)$ to ^(([0-3]?[0-9]{1,3}(\.[0-9]{1,9})?s|(1h([0-5]m)?|([0-5]?[0-9]|60)m)([0-5]?[0-9](\.[0-9]{1,9})?s)?)([0-9]{1,3}ms)?|[0-3]?[0-9]{1,6}(\.[0-9]{1,6})?ms)$'
      - 'spec.drain.close.pattern: changed from ^([0-3]?[0-9]{1,6}ms|[0-3]?[0-9]{1,3}s|[0-5]?[0-9]m|1h)$ to ^(([0-3]?[0-9]{1,3}(\.[0-9]{1,9})?s|(1h([0-5]m)?|([0-5]?[0-9]|60)m)([0-5]?[0-9](\.[0-9]{1,9})?s)?)([0-9]{1,3}ms)?|[0-3]?[0-9]{1,6}(\.[0-9]{1,6})?ms)$'
      - 'spec.drain.deregister.pattern: changed from ^([0-3]?[0-9]{1,6}ms|[0-3]?[0-9]{1,3}s|[0-5]?[0-9]m|1h)$ to ^(([0-3]?[0-9]{1,3}(\.[0-9]{1,9})?s|(1h([0-5]m)?|([0-5]?[0-9]|60)m)([0-5]?[0-9](\.[0-9]{1,9})?s)?)([0-9]{1,3}ms)?|[0-3]?[0-9]{1,6}(\.[0-9]{1,6})?ms)$'
      - 'spec.drain.window.pattern: changed from ^([0-3]?[0-9]{1,6}ms|[0-3]?[0-9]{1,3}s|[0-5]?[0-9]m|1h)$ to ^(([0-3]?[0-9]{1,3}(\.[0-9]{1,9})?s|(1h([0-5]m)?|([0-5]?[0-9]|60)m)([0-5]?[0-9](\.[0-9]{1,9})?s)?)([0-9]{1,3}ms)?|[0-3]?[0-9]{1,6}(\.[0-9]{1,6})?ms)$'
      - 'spec.presence.disconnectGrace.pattern: changed from ^([0-3]?[0-9]{1,6}ms|[0-3]?[0-9]{1,3}s|[0-5]?[0-9]m|1h)$ to ^(([0-3]?[0-9]{1,3}(\.[0-9]{1,9})?s|(1h([0-5]m)?|([0-5]?[0-9]|60)m)([0-5]?[0-9](\.[0-9]{1,9})?s)?)([0-9]{1,3}ms)?|[0-3]?[0-9]{1,6}(\.[0-9]{1,6})?ms)$'
      - 'spec.presence.nodeGrace.pattern: changed from ^([0-3]?[0-9]{1,6}ms|[0-3]?[0-9]{1,3}s|[0-5]?[0-9]m|1h)$ to ^(([0-3]?[0-9]{1,3}(\.[0-9]{1,9})?s|(1h([0-5]m)?|([0-5]?[0-9]|60)m)([0-5]?[0-9](\.[0-9]{1,9})?s)?)([0-9]{1,3}ms)?|[0-3]?[0-9]{1,6}(\.[0-9]{1,6})?ms)$'
      - 'spec.rollout.startupTimeout.pattern: changed from ^([0-3]?[0-9]{1,6}ms|[0-3]?[0-9]{1,3}s|[0-5]?[0-9]m|1h)$ to ^(([0-3]?[0-9]{1,3}(\.[0-9]{1,9})?s|(1h([0-5]m)?|([0-5]?[0-9]|60)m)([0-5]?[0-9](\.[0-9]{1,9})?s)?)([0-9]{1,3}ms)?|[0-3]?[0-9]{1,6}(\.[0-9]{1,6})?ms)$'
      - 'spec.typing.ttl.pattern: changed from ^([0-3]?[0-9]{1,6}ms|[0-3]?[0-9]{1,3}s|[0-5]?[0-9]m|1h)$ to ^(([0-3]?[0-9]{1,3}(\.[0-9]{1,9})?s|(1h([0-5]m)?|([0-5]?[0-9]|60)m)([0-5]?[0-9](\.[0-9]{1,9})?s)?)([0-9]{1,3}ms)?|[0-3]?[0-9]{1,6}(\.[0-9]{1,6})?ms)$'
    also accepts claims with any common name:
      - 'spec.auth.rules.items.channels.items.pattern: changed from ^([^*{}\x00-\x1f\x7f-\x9f]|\{[A-Za-z0-9_-]+\})*((\*([^*{}\x00-\x1f\x7f-\x9f]|\{[A-Za-z0-9_-]+\})+){0,3}\*?|(\*([^*{}\x00-\x1f\x7f-\x9f]|\{[A-Za-z0-9_-]+\})+){4})$ to ^([^*{}\x00-\x1f\x7f-\x9f]|\{[A-Za-z0-9_:./~-]+\})*((\*([^*{}\x00-\x1f\x7f-\x9f]|\{[A-Za-z0-9_:./~-]+\})+){0,3}\*?|(\*([^*{}\x00-\x1f\x7f-\x9f]|\{[A-Za-z0-9_:./~-]+\})+){4})$'
    the operator fills in 2, and notices when the field is removed:
      - 'spec.replicas.default: removed'
  Go API:
    the name gateway.ClusterStatus still works:
      - 'gateway: ClusterStatus: changed from ClusterStatus to gateway/mesh.Status'
    the name gateway.Reply still works:
      - 'gateway: Reply: changed from gateway/mesh.Reply to gateway/mesh/ask.Reply'
  Helm values of a cluster:
    also accepts the origins of apps and null:
      - 'clusters.additionalProperties.spec.auth.allowedOrigins.items.pattern: changed from ^(\*|https?://(\*\.)?([a-z0-9]([a-z0-9.-]*[a-z0-9])?|\[[0-9a-f:]+\])(:[0-9]{1,5})?)$ to ^(\*|null|https?://(\*\.)?([a-z0-9]([a-z0-9.-]*[a-z0-9])?|\[[0-9a-f:]+\])(:[0-9]{1,5})?|([a-gi-vx-z]|h[a-su-z]|w[a-rt-z])[a-z0-9+.-]*://(\*|[A-Za-z0-9._-]*(:[0-9]{1,5})?))$'
    durations can also be written as 5m0s:
      - 'clusters.additionalProperties.spec.auth.jwt.leeway.pattern: changed from ^([0-3]?[0-9]{1,6}ms|[0-3]?[0-9]{1,3}s|[0-5]?[0-9]m|1h)$ to ^(([0-3]?[0-9]{1,3}(\.[0-9]{1,9})?s|(1h([0-5]m)?|([0-5]?[0-9]|60)m)([0-5]?[0-9](\.[0-9]{1,9})?s)?)([0-9]{1,3}ms)?|[0-3]?[0-9]{1,6}(\.[0-9]{1,6})?ms)$'
      - 'clusters.additionalProperties.spec.autoscaling.scaleDown.stabilization.pattern: changed from ^([0-3]?[0-9]{1,6}ms|[0-3]?[0-9]{1,3}s|[0-5]?[0-9]m|1h)$ to ^(([0-3]?[0-9]{1,3}(\.[0-9]{1,9})?s|(1h([0-5]m)?|([0-5]?[0-9]|60)m)([0-5]?[0-9](\.[0-9]{1,9})?s)?)([0-9]{1,3}ms)?|[0-3]?[0-9]{1,6}(\.[0-9]{1,6})?ms)$'
      - 'clusters.additionalProperties.spec.autoscaling.scaleUp.stabilization.pattern: changed from ^([0-3]?[0-9]{1,6}ms|[0-3]?[0-9]{1,3}s|[0-5]?[0-9]m|1h)$ to ^(([0-3]?[0-9]{1,3}(\.[0-9]{1,9})?s|(1h([0-5]m)?|([0-5]?[0-9]|60)m)([0-5]?[0-9](\.[0-9]{1,9})?s)?)([0-9]{1,3}ms)?|[0-3]?[0-9]{1,6}(\.[0-9]{1,6})?ms)$'
      - 'clusters.additionalProperties.spec.connection.handshakeTimeout.pattern: changed from ^([0-3]?[0-9]{1,6}ms|[0-3]?[0-9]{1,3}s|[0-5]?[0-9]m|1h)$ to ^(([0-3]?[0-9]{1,3}(\.[0-9]{1,9})?s|(1h([0-5]m)?|([0-5]?[0-9]|60)m)([0-5]?[0-9](\.[0-9]{1,9})?s)?)([0-9]{1,3}ms)?|[0-3]?[0-9]{1,6}(\.[0-9]{1,6})?ms)$'
      - 'clusters.additionalProperties.spec.connection.heartbeat.pattern: changed from ^([0-3]?[0-9]{1,6}ms|[0-3]?[0-9]{1,3}s|[0-5]?[0-9]m|1h)$ to ^(([0-3]?[0-9]{1,3}(\.[0-9]{1,9})?s|(1h([0-5]m)?|([0-5]?[0-9]|60)m)([0-5]?[0-9](\.[0-9]{1,9})?s)?)([0-9]{1,3}ms)?|[0-3]?[0-9]{1,6}(\.[0-9]{1,6})?ms)$'
      - 'clusters.additionalProperties.spec.drain.close.pattern: changed from ^([0-3]?[0-9]{1,6}ms|[0-3]?[0-9]{1,3}s|[0-5]?[0-9]m|1h)$ to ^(([0-3]?[0-9]{1,3}(\.[0-9]{1,9})?s|(1h([0-5]m)?|([0-5]?[0-9]|60)m)([0-5]?[0-9](\.[0-9]{1,9})?s)?)([0-9]{1,3}ms)?|[0-3]?[0-9]{1,6}(\.[0-9]{1,6})?ms)$'
      - 'clusters.additionalProperties.spec.drain.deregister.pattern: changed from ^([0-3]?[0-9]{1,6}ms|[0-3]?[0-9]{1,3}s|[0-5]?[0-9]m|1h)$ to ^(([0-3]?[0-9]{1,3}(\.[0-9]{1,9})?s|(1h([0-5]m)?|([0-5]?[0-9]|60)m)([0-5]?[0-9](\.[0-9]{1,9})?s)?)([0-9]{1,3}ms)?|[0-3]?[0-9]{1,6}(\.[0-9]{1,6})?ms)$'
      - 'clusters.additionalProperties.spec.drain.window.pattern: changed from ^([0-3]?[0-9]{1,6}ms|[0-3]?[0-9]{1,3}s|[0-5]?[0-9]m|1h)$ to ^(([0-3]?[0-9]{1,3}(\.[0-9]{1,9})?s|(1h([0-5]m)?|([0-5]?[0-9]|60)m)([0-5]?[0-9](\.[0-9]{1,9})?s)?)([0-9]{1,3}ms)?|[0-3]?[0-9]{1,6}(\.[0-9]{1,6})?ms)$'
      - 'clusters.additionalProperties.spec.presence.disconnectGrace.pattern: changed from ^([0-3]?[0-9]{1,6}ms|[0-3]?[0-9]{1,3}s|[0-5]?[0-9]m|1h)$ to ^(([0-3]?[0-9]{1,3}(\.[0-9]{1,9})?s|(1h([0-5]m)?|([0-5]?[0-9]|60)m)([0-5]?[0-9](\.[0-9]{1,9})?s)?)([0-9]{1,3}ms)?|[0-3]?[0-9]{1,6}(\.[0-9]{1,6})?ms)$'
      - 'clusters.additionalProperties.spec.presence.nodeGrace.pattern: changed from ^([0-3]?[0-9]{1,6}ms|[0-3]?[0-9]{1,3}s|[0-5]?[0-9]m|1h)$ to ^(([0-3]?[0-9]{1,3}(\.[0-9]{1,9})?s|(1h([0-5]m)?|([0-5]?[0-9]|60)m)([0-5]?[0-9](\.[0-9]{1,9})?s)?)([0-9]{1,3}ms)?|[0-3]?[0-9]{1,6}(\.[0-9]{1,6})?ms)$'
      - 'clusters.additionalProperties.spec.rollout.startupTimeout.pattern: changed from ^([0-3]?[0-9]{1,6}ms|[0-3]?[0-9]{1,3}s|[0-5]?[0-9]m|1h)$ to ^(([0-3]?[0-9]{1,3}(\.[0-9]{1,9})?s|(1h([0-5]m)?|([0-5]?[0-9]|60)m)([0-5]?[0-9](\.[0-9]{1,9})?s)?)([0-9]{1,3}ms)?|[0-3]?[0-9]{1,6}(\.[0-9]{1,6})?ms)$'
      - 'clusters.additionalProperties.spec.typing.ttl.pattern: changed from ^([0-3]?[0-9]{1,6}ms|[0-3]?[0-9]{1,3}s|[0-5]?[0-9]m|1h)$ to ^(([0-3]?[0-9]{1,3}(\.[0-9]{1,9})?s|(1h([0-5]m)?|([0-5]?[0-9]|60)m)([0-5]?[0-9](\.[0-9]{1,9})?s)?)([0-9]{1,3}ms)?|[0-3]?[0-9]{1,6}(\.[0-9]{1,6})?ms)$'
    also accepts claims with any common name:
      - 'clusters.additionalProperties.spec.auth.rules.items.channels.items.pattern: changed from ^([^*{}\x00-\x1f\x7f-\x9f]|\{[A-Za-z0-9_-]+\})*((\*([^*{}\x00-\x1f\x7f-\x9f]|\{[A-Za-z0-9_-]+\})+){0,3}\*?|(\*([^*{}\x00-\x1f\x7f-\x9f]|\{[A-Za-z0-9_-]+\})+){4})$ to ^([^*{}\x00-\x1f\x7f-\x9f]|\{[A-Za-z0-9_:./~-]+\})*((\*([^*{}\x00-\x1f\x7f-\x9f]|\{[A-Za-z0-9_:./~-]+\})+){0,3}\*?|(\*([^*{}\x00-\x1f\x7f-\x9f]|\{[A-Za-z0-9_:./~-]+\})+){4})$'
    also accepts null:
      - 'keep.type: changed from boolean to [boolean null]'
  defaults:
    removing it scaled clusters down:
      - 'replicas: changed from `2` to 2 for new clusters; others keep their number'
  defaults of Helm values:
    removing a failed release deleted clusters that had been kept:
      - 'keep: changed from false to <nil>'
