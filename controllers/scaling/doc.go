// Package scaling decides how many gateways a cluster should have, and which one to remove when
// there are too many.
//
// Its functions are pure: results depend only on the arguments, including the time, so a restarted
// operator continues a scale-down where it stopped. [Plan] removes one gateway at a time, and none
// while another one is terminating. It waits for a rollout, unless that lacks room for its pods or
// all gateways are to stop. [Decide] scales down only if the load was low for the whole
// stabilization window.
//
// The package does not talk to Kubernetes. The ReplicaSet controller
// removes the pod that is marked.
package scaling
