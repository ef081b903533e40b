# Differences from a release that were accepted, with the reason. They are also accepted for earlier
# releases. * stands for any text. `make check-compat` finds differences. docs/upgrades.md says
# what must not change.
95f8e31e:
  TypeScript:
    'export * from "./backend-*.js";: removed': the files have moved, and their declarations are compared
    "Backend: markRead(*": has another optional parameter
    "Channel: markRead(*": has another optional parameter
    "MembershipPage: memberships: *": also has the optional fields role, data, muted and hiddenUntil
    "export type ClientErrorCode*": has another code, and new ones can follow
    "export type ServerErrorCode*": has another code, and new ones can follow
    "export type UsedInbox<*": also has unread, mentions, mute and hide
    "export type WebhookEvent = *": some events have more optional fields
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
  TypeScript:
    "BackendOptions: key: *": &missing also accepts undefined, so that a build needs no secrets
    "BackendOptions: url: *": *missing
    "export declare function signToken(*": *missing
    "export declare function verify(*": *missing
    "export declare function checkHandler(*": *missing
    "export declare function webhookHandler(*": *missing
    "export type Action = *": has more actions
    "Claims: channels?: *": also accepts channels by name
    "export type UsedChannel<*": &room also has room, allowed and may
    "export type UsedMessages<*": *room
    "export type Seen = *": names the same type, now that a membership has a role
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
  TypeScript:
    "ClientEvents: \"starling:inbox\"*": also has the optional field since
    "Inbox: constructor(*": has another optional option
    "export declare function useInbox<*": has another optional option
    "Handler: node(*": accepts more kinds of request and response
    "Backend: open(*": has another optional option
    "export type Item<*": also has the optional field opened
49e675d:
  CustomResourceDefinition:
    "*.webhooks.items.x-kubernetes-validations: added !has(self.unreadAfter)*": only checks a new field
    "*.status.default: changed from *": adds conditions which say that no operator has seen the cluster
  Go API:
    "gateway: Cluster.*": only Starling implements clusters
  TypeScript:
    "MessageList: constructor(*": has more optional options
    "MessageList: send<*": has another optional parameter
    "UsedPresence: data: *": names the same type as that of Presence
    "export interface UsedMessages<*": also has newer and loadNewer
    "export type Item<*": also has the optional fields about and counts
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
  TypeScript:
    "Channel: history(*": messages of several types have a narrower type, which fits the old one
    "Channel: on(type: \"*\"*": events of several types have a narrower type, which fits the old one
    "Direct: on(type: \"*\"*": events of several types have a narrower type, which fits the old one
    "export declare function useChannel*": messages of several types have a narrower type, which fits the old one
    "StarlingError: readonly code: *": names another code, which was a string before
    "Options: backoff*": also accepts mostMs
    "TokenRequest: reason*": has another reason, and new ones can follow
  defaults:
    "replicas: changed from `2` to 2 for new clusters; others keep their number": removing it scaled clusters down
  defaults of Helm values:
    "keep: changed from false to <nil>": removing a failed release deleted clusters that had been kept
