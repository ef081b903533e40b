// Package hold decides whether to hold a cluster's rollout, which gateways must leave the
// Service, and which ones the disruption budget counts. [Decide] does that from an [Observation],
// and changes nothing.
//
// A hold is stored in the Deployment, so that it outlasts restarts of the operator and of the
// gateway that has failed: one annotation names the held template, and another has the causes. The
// hold ends when its causes are disproved, when the previous template is wanted again, or when the
// cluster is scaled to zero. Any other template inherits the causes, and gets one gateway to
// disprove them with.
package hold
