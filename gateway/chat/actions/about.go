package actions

import (
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

// CheckAbout returns an error if a message cannot be published with [hub.PublishOptions.About].
func (a *Actions) CheckAbout(channel string, scope *hub.PublishOptions) *protocol.Error {
	switch {
	case scope.About == "":
		return nil
	case scope.Signal != nil:
		return protocol.Errorf(protocol.CodeBadRequest, `about cannot be used with "store": false`)
	case !a.HasHistory(channel):
		return protocol.Errorf(protocol.CodeBadRequest, "no history in channel %q: about needs one", channel)
	case !a.opts.History.AllHaveHistory(channel):
		return unavailable("about cannot be used while a gateway with other history rules is connected: "+
			"try again after the rollout").Because(protocol.ReasonRulesDiffer, protocol.ScopeRequest)
	}
	return nil
}
