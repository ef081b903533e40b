# Differences from a release that were accepted, with the reason. They are also accepted for earlier
# releases. * stands for any text. `make check-compat` finds differences. docs/upgrades.md says
# what must not change.
86969ebb:
  types of client/ui:
    "Labels: now optional: chatFailed, clearSearch, closeChat, connecting, deletedMany, fileMissing, fileTooLarge, hiddenRooms, largePicture, loadMore, markAllRead, markRead, members, mentions, mentionsFailed, messageMissing, namesake, newForYou, noHiddenRooms, noMentions, noMentionsHint, noResults, noResultsHint, noSpace, notMarked, notUploaded, openChat, partialResults, present, reacted, results, search, searchAll, searchFailed, searchResults, searchRoom, searchesLater, sending, signedOut, slow, threadIn, threadStartMissing, threadsForYou, unreadMentions": complete translations of 95f8e31e lack them, and our own languages still have them all
95f8e31e:
  CustomResourceDefinition:
    "*.history.rules.items.x-kubernetes-validations: added has(self.keep) || !self.?*.orValue(false)": only checks a new field
    "*.storage.x-kubernetes-validations: added has(self.postgres) || !has(self.files)": only checks a new field
    "*.x-kubernetes-validations: added * || oldSelf.hasValue() && self == oldSelf.value()": &refused no gateway starts with such a spec, and stored ones can still be changed
    "*.x-kubernetes-validations: added * == oldSelf.?*.orValue([])*": *refused
  defaults:
    "storage.postgres.maxConnections: changed from 13, * to 17, *": it is still all that a gateway can use, and a limit that was set stays
570d626c:
  CustomResourceDefinition:
    "*.spec.x-kubernetes-validations: added has(self.storage)*": no gateway starts with such a spec, and stored ones can still be changed
    "*.service.x-kubernetes-validations: added !has(self.loadBalancerSourceRanges)*": only checks a new field
    "*.to.x-kubernetes-validations: added self.type == 'Membership' || !has(self.roles)": only checks a new field
ba286212:
  CustomResourceDefinition:
    "*.history.rules.items.keep.pattern: *": also accepts days
  Go API:
    "gateway: *: changed from *gateway/overview.* to *gateway/base/overview.*": &moved the type is the same, in a package that is not for programs
    "gateway: *: changed from *gateway/drain.* to *gateway/edge/drain.*": *moved
    "gateway: (*Gateway).DrainStatus: changed from func() DrainStatus to func() DrainStatus": *moved
    "gateway: (*Gateway).StartDrain: changed from func(DrainRequest) bool to func(DrainRequest) bool": *moved
    "gateway: Status.Peers: changed from []PeerStatus to []PeerStatus": *moved
    "gateway: Status.Refusals: changed from []Refusal to []Refusal": *moved
    "gateway: Reply: changed from *messages.Reply to *ask.Reply": *moved
    "gateway: Cluster.Ask: *": only Starling implements clusters
    "gateway: ClusterHost.*": only Starling implements clusters
  Helm values of a cluster:
    "*.history.rules.items.keep.pattern: *": also accepts days
  defaults:
    "rateLimits.perConnection.messagesPerSecond: changed from  to unlimited": it was the same, but not documented
49e675d:
  CustomResourceDefinition:
    "*.webhooks.items.x-kubernetes-validations: added !has(self.unreadAfter)*": only checks a new field
    "*.status.default: changed from *": adds conditions which say that no operator has seen the cluster
  Go API:
    "gateway: Cluster.*": only Starling implements clusters
63557ec:
  CustomResourceDefinition:
    "*.pattern: changed from ^([0-3]?[0-9]{1,6}ms|*": durations can also be written as 5m0s
    "*.auth.allowedOrigins.items.pattern: *": also accepts the origins of apps and null
    "*.auth.rules.items.channels.items.pattern: *": also accepts claims with any common name
    "*.spec.replicas.default: removed": the operator fills in 2, and notices when the field is removed
  Go API:
    "gateway: Cluster*": "only Starling implements clusters, and the names in package gateway still work"
    "gateway: Reply: changed from *": the name gateway.Reply still works
  Helm values of a cluster:
    "keep.type: changed from boolean to [boolean null]": also accepts null
    "*.pattern: changed from ^([0-3]?[0-9]{1,6}ms|*": durations can also be written as 5m0s
    "*.auth.allowedOrigins.items.pattern: *": also accepts the origins of apps and null
    "*.auth.rules.items.channels.items.pattern: *": also accepts claims with any common name
  defaults:
    "replicas: changed from `2` to 2 for new clusters; others keep their number": removing it scaled clusters down
  defaults of Helm values:
    "keep: changed from false to <nil>": removing a failed release deleted clusters that had been kept
