package main

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/starling-realtime/starling/gateway"
)

// refuseRemovedVariables returns an error for each variable of [removedFlags] that has a value. A
// gateway that ignored STARLING_AUTH_RULES would allow more than its operator thinks. Only whole
// names count: apps and Kubernetes' Services also have variables that begin with STARLING_.
func refuseRemovedVariables(getenv func(string) (string, bool)) error {
	var errs []error
	for _, flag := range slices.Sorted(maps.Keys(removedFlags)) {
		name := gateway.EnvironmentName(flag)
		if value, _ := getenv(name); strings.TrimSpace(value) != "" {
			errs = append(errs, removedError("environment variable "+name, flag))
		}
	}
	return errors.Join(errs...)
}

func removedError(what, flag string) error {
	return fmt.Errorf("%s is no longer supported: remove it, and set spec.%s in the manifest or with --set",
		what, removedFlags[flag])
}

// removedFlags has the field that replaces each flag which `starling gateway` once had.
var removedFlags = map[string]string{
	"jwt-key-file":                       "auth.jwt.keys",
	"jwks-url":                           "auth.jwt.jwksURL",
	"jwt-issuer":                         "auth.jwt.issuer",
	"jwt-audience":                       "auth.jwt.audiences",
	"jwt-leeway":                         "auth.jwt.leeway",
	"token-in-query":                     "auth.jwt.tokenInQuery",
	"auth-rules":                         "auth.rules",
	"api-keys-file":                      "auth.apiKeysSecretRef",
	"trusted-proxies":                    "trustedProxies",
	"ui-actions":                         "uiActions",
	"typing-ttl":                         "typing.ttl",
	"disconnect-grace":                   "presence.disconnectGrace",
	"node-grace":                         "presence.nodeGrace",
	"heartbeat":                          "connection.heartbeat",
	"handshake-timeout":                  "connection.handshakeTimeout",
	"deregister":                         "drain.deregister",
	"drain-window":                       "drain.window",
	"drain-close":                        "drain.close",
	"rebalance":                          "rebalance.policy",
	"max-connections":                    "capacity.connections",
	"max-connections-per-address":        "capacity.connectionsPerAddress",
	"accept-per-second":                  "capacity.acceptPerSecond",
	"accept-queue":                       "capacity.acceptQueue",
	"max-channels":                       "capacity.channels",
	"max-channels-per-connection":        "capacity.channelsPerConnection",
	"max-presence-entries":               "capacity.presenceEntries",
	"joins-per-second":                   "capacity.joinsPerSecond",
	"joins-per-second-per-connection":    "rateLimits.perConnection.joinsPerSecond",
	"messages-per-second-per-connection": "rateLimits.perConnection.messagesPerSecond",
	"message-burst-per-connection":       "rateLimits.perConnection.messageBurst",
	"messages-per-second-per-member":     "rateLimits.perMember.messagesPerSecond",
	"message-burst-per-member":           "rateLimits.perMember.messageBurst",
	"messages-per-second-per-channel":    "rateLimits.perChannel.messagesPerSecond",
	"message-burst-per-channel":          "rateLimits.perChannel.messageBurst",
	"accept-per-second-per-address":      "rateLimits.perAddress.connectionsPerSecond",
	"accept-burst-per-address":           "rateLimits.perAddress.connectionBurst",
	"max-rate-limiters":                  "capacity.rateLimiters",
	"max-hasty-requests":                 "rateLimits.perConnection.earlyRetries",
	"max-bad-frames":                     "rateLimits.perConnection.badFrames",
	"max-snapshot-members":               "capacity.snapshotMembers",
	"max-message-bytes":                  "capacity.messageBytes",
	"max-unfinished-bytes":               "capacity.unfinishedBytes",
	"send-queue-bytes":                   "capacity.sendQueueBytes",
	"link-queue-bytes":                   "capacity.linkQueueBytes",
	"api-requests-per-second":            "rateLimits.perAPIKey.requestsPerSecond",
	"max-api-request-bytes":              "capacity.apiRequestBytes",
	"max-api-batch":                      "capacity.apiBatch",
	"tracing-endpoint":                   "observability.tracing.endpoint",
	"tracing-sample-ratio":               "observability.tracing.sampleRatio",
	"tracing-max-per-second":             "observability.tracing.maxPerSecond",
	"log-level":                          "observability.logLevel",
	"log-lines-per-second":               "observability.logLinesPerSecond",
}
