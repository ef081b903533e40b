package controllers

import "slices"

// Condition reasons, explained in docs/kubernetes.md.
const (
	// Of Ready.
	ReasonServing       = "Serving"
	ReasonTooFewReady   = "TooFewReady"
	ReasonNoneReady     = "NoneReady"
	ReasonScaledToZero  = "ScaledToZero"
	ReasonNotDeployed   = "NotDeployed"
	ReasonNotObserved   = "NotObserved"
	ReasonSettled       = "Settled"
	ReasonRollingOut    = "RollingOut"
	ReasonScaling       = "Scaling"
	ReasonTerminating   = "GatewaysTerminating"
	ReasonPaused        = "Paused"
	ReasonRolloutPaused = "RolloutPaused"
	ReasonRolloutHeld   = "RolloutHeld" // also of Degraded
	ReasonAsExpected    = "AsExpected"
	ReasonDraining      = "GatewaysDraining"
	ReasonNotDraining   = "NoneDraining"

	// Of RolledOut, besides RollingOut, Paused and those of Degraded.
	ReasonRolledOut  = "RolledOut"
	ReasonNotSettled = "NotSettled"

	// Of Stopped.
	ReasonStopped  = "Stopped"
	ReasonStopping = "Stopping"

	// Of Balanced.
	ReasonEven             = "Even"
	ReasonRebalancing      = "Rebalancing"
	ReasonRebalanceResting = "RebalanceResting"
	ReasonRebalanceStopped = "RebalanceStopped"

	// Of Degraded.
	ReasonInvalidSpec     = "InvalidSpec"
	ReasonNotAllowed      = "NotAllowed"
	ReasonNameConflict    = "NameConflict"
	ReasonInvalidMeshKey  = "InvalidMeshKey"
	ReasonQuota           = "QuotaExceeded"
	ReasonApplyRefused    = "ApplyRefused"
	ReasonPodsRefused     = "PodsRefused"
	ReasonMissingSecret   = "SecretMissing"
	ReasonMountFailed     = "MountFailed"
	ReasonImagePull       = "ImagePullFailed"
	ReasonContainerConfig = "ContainerConfigError"
	ReasonOOMKilled       = "OOMKilled"
	ReasonEvicted         = "GatewayEvicted"
	ReasonCrashLoop       = "CrashLoop"
	ReasonUnschedulable   = "Unschedulable"
	ReasonGatewayLost     = "GatewayLost"
	ReasonFull            = "ClusterFull"
	ReasonMeshRefused     = "MeshRefused"
	ReasonGatewayNotReady = "GatewayNotReady"
	ReasonRolloutStuck    = "RolloutStuck"
	ReasonMissingKind     = "KindMissing"
	ReasonMeshBroken      = "MeshNotConverged"
	ReasonKeepShortened   = "KeepShortened"
	ReasonRightMissing    = "OperatorRightMissing"

	// Of Degraded, from gateways. They can report others, which rank as DependencyFailing.
	ReasonClientsRefused    = "ClientsRefused"
	ReasonChecksFailing     = "ChecksFailing"
	ReasonArchiveFailing    = "ArchiveFailing"
	ReasonDependencyFailing = "DependencyFailing"

	// Of Degraded, about objects of other controllers.
	ReasonRouteNotAccepted = "RouteNotAccepted"
	ReasonServiceConflict  = "ServiceConflict"
)

// Reasons of Events only.
const (
	ReasonArchiveReset         = "ArchiveReset"
	ReasonArchiveGap           = "ArchiveGap"
	ReasonLongDrain            = "LongDrain"
	ReasonShortDrain           = "ShortDrain"
	ReasonReplicasIgnored      = "ReplicasIgnored"
	ReasonReplicasKept         = "ReplicasKept"
	ReasonScaledUp             = "ScaledUp"
	ReasonScaledDown           = "ScaledDown"
	ReasonRolloutResumed       = "RolloutResumed"
	ReasonRolloutStarted       = "RolloutStarted"
	ReasonRolloutComplete      = "RolloutComplete"
	ReasonRouteTimeoutsRemoved = "RouteTimeoutsRemoved"
)

// severity orders the reasons of Degraded. With several faults, the condition has the first one.
var severity = []string{
	ReasonInvalidSpec, ReasonNotAllowed, ReasonNameConflict, ReasonInvalidMeshKey, ReasonQuota, ReasonApplyRefused,
	ReasonPodsRefused,
	ReasonMissingSecret, ReasonMountFailed, ReasonImagePull, ReasonContainerConfig, ReasonOOMKilled, ReasonEvicted,
	ReasonCrashLoop, ReasonUnschedulable, ReasonGatewayLost, ReasonFull, ReasonClientsRefused, ReasonMeshRefused,
	ReasonChecksFailing, ReasonArchiveFailing, ReasonDependencyFailing, ReasonGatewayNotReady,
	ReasonRolloutStuck, ReasonRolloutHeld, ReasonMissingKind, ReasonRouteNotAccepted, ReasonMeshBroken,
	ReasonServiceConflict, ReasonKeepShortened, ReasonRightMissing,
}

// rank returns the place of a reason in [severity].
func rank(reason string) int {
	if !slices.Contains(severity, reason) {
		reason = ReasonDependencyFailing
	}
	return slices.Index(severity, reason)
}

// A Fault is a problem that keeps a cluster from its desired state.
type Fault struct {
	// Reason is one of the reasons of Degraded.
	Reason  string
	Message string
}
