package controllers

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers/gateways"
	"github.com/starling-realtime/starling/controllers/resources"
)

// stuckAfter is how long a container may be in ContainerCreating before the
// operator looks for the cause.
const stuckAfter = 10 * time.Second

// killedFor is how long a gateway that was killed for lack of memory, or evicted, is reported.
// Another one usually follows.
const killedFor = 10 * time.Minute

// startTime is how long a running gateway may take to become ready, in which it syncs with the
// others for up to 30 s.
const startTime = 45 * time.Second

// recoveryTime is how long a container that has crashed repeatedly must run to count as recovered.
const recoveryTime = time.Minute

// diagnosePods returns a fault for each pod that cannot run, or was recently killed. forMemory is
// the result of [memoryAdvice].
func diagnosePods(pods []corev1.Pod, forMemory string, now time.Time) []Fault {
	var faults []Fault
	for i := range pods {
		pod := &pods[i]
		if pod.DeletionTimestamp != nil {
			continue
		}
		if fault, ok := unschedulable(pod); ok {
			faults = append(faults, fault)
		}
		for j := range pod.Status.ContainerStatuses {
			if fault, ok := diagnoseContainer(pod, &pod.Status.ContainerStatuses[j], forMemory, now); ok {
				faults = append(faults, fault)
			}
		}
		for j := range pod.Status.InitContainerStatuses {
			if fault, ok := diagnoseInitContainer(pod, &pod.Status.InitContainerStatuses[j], now); ok {
				faults = append(faults, fault)
			}
		}
	}
	return faults
}

// diagnoseEvicted returns a fault for each gateway that its node recently evicted, for example for
// lack of memory.
func diagnoseEvicted(pods []corev1.Pod, now time.Time) []Fault {
	var faults []Fault
	for i := range pods {
		pod := &pods[i]
		for _, c := range pod.Status.Conditions {
			if pod.Status.Reason == "Evicted" && c.Type == corev1.DisruptionTarget &&
				now.Sub(c.LastTransitionTime.Time) < killedFor {
				text := fmt.Sprintf("pod %s was evicted: %s", pod.Name, firstLine(pod.Status.Message))
				faults = append(faults, Fault{ReasonEvicted, text})
			}
		}
	}
	return faults
}

func unschedulable(pod *corev1.Pod) (Fault, bool) {
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodScheduled && c.Status == corev1.ConditionFalse && c.Reason == corev1.PodReasonUnschedulable {
			return Fault{ReasonUnschedulable, fmt.Sprintf("pod %s cannot be scheduled: %s", pod.Name, c.Message)}, true
		}
	}
	return Fault{}, false
}

// memoryAdvice says what helps gateways that run out of memory.
func memoryAdvice(spec *v1alpha1.RealtimeClusterSpec) string {
	advice := "raise spec.pod.resources.limits.memory"
	if limit := resources.MemoryLimit(spec); limit > 0 {
		advice += fmt.Sprintf(" (%dMi)", limit>>20)
	}
	if history := resources.HistoryBytes(spec); history > 0 {
		return advice + fmt.Sprintf(", or lower spec.capacity.historyBytes (%d): each gateway holds the whole history, "+
			"so more gateways only help if clients take the memory", history)
	}
	return advice + ", or add gateways and lower spec.capacity.connections"
}

func diagnoseContainer(pod *corev1.Pod, s *corev1.ContainerStatus, forMemory string, now time.Time) (Fault, bool) {
	for _, t := range []*corev1.ContainerStateTerminated{s.State.Terminated, s.LastTerminationState.Terminated} {
		if t != nil && t.Reason == "OOMKilled" && now.Sub(t.FinishedAt.Time) < killedFor {
			return Fault{ReasonOOMKilled, fmt.Sprintf("pod %s ran out of memory and was killed: %s", pod.Name, forMemory)}, true
		}
	}
	if ended, ok := crashLoop(s, now); ok {
		return Fault{ReasonCrashLoop, fmt.Sprintf("pod %s keeps crashing (%d restarts): %s",
			pod.Name, s.RestartCount, exitReason(ended))}, true
	}
	waiting := s.State.Waiting
	if waiting == nil {
		return Fault{}, false
	}
	switch waiting.Reason {
	case "ErrImagePull", "ImagePullBackOff", "InvalidImageName", "ErrImageNeverPull", "ImageInspectError",
		"RegistryUnavailable":
		return Fault{ReasonImagePull, fmt.Sprintf("pod %s cannot pull image %s: %s",
			pod.Name, s.Image, detail(waiting.Reason, waiting.Message))}, true
	case "CreateContainerConfigError", "CreateContainerError", "RunContainerError":
		return Fault{ReasonContainerConfig, fmt.Sprintf("pod %s cannot start its container: %s",
			pod.Name, detail(waiting.Reason, waiting.Message))}, true
	}
	return Fault{}, false
}

// diagnoseInitContainer is like diagnoseContainer, for a sidecar or an init container.
func diagnoseInitContainer(pod *corev1.Pod, s *corev1.ContainerStatus, now time.Time) (Fault, bool) {
	isSidecar := slices.ContainsFunc(pod.Spec.InitContainers, func(c corev1.Container) bool {
		return c.Name == s.Name && c.RestartPolicy != nil && *c.RestartPolicy == corev1.ContainerRestartPolicyAlways
	})
	if ended := s.State.Terminated; !isSidecar && ended != nil && ended.ExitCode == 0 {
		return Fault{}, false // its earlier failures no longer matter
	}
	fault, ok := diagnoseContainer(pod, s, "raise this container's limit", now)
	fault.Message = "container " + s.Name + " of " + fault.Message
	return fault, ok
}

// crashLoop reports whether a container keeps crashing, and how it last ended. During a crash loop,
// a container waits, runs and has ended in turn.
func crashLoop(s *corev1.ContainerStatus, now time.Time) (*corev1.ContainerStateTerminated, bool) {
	last := s.LastTerminationState.Terminated
	repeated := last != nil && now.Sub(last.StartedAt.Time) < killedFor
	switch state := s.State; {
	case state.Waiting != nil:
		return last, state.Waiting.Reason == "CrashLoopBackOff"
	case state.Terminated != nil:
		return state.Terminated, repeated && state.Terminated.FinishedAt.Sub(state.Terminated.StartedAt.Time) < recoveryTime
	}
	return last, repeated && s.RestartCount > 1 && s.State.Running != nil &&
		now.Sub(s.State.Running.StartedAt.Time) < recoveryTime
}

func detail(reason, message string) string {
	if message == "" {
		return reason
	}
	return reason + ": " + firstLine(message)
}

// exitReason describes how a container exited: its exit code and its last line of output.
func exitReason(t *corev1.ContainerStateTerminated) string {
	if t == nil {
		return "unknown exit reason"
	}
	text := fmt.Sprintf("exit code %d", t.ExitCode)
	if line := lastLine(t.Message); line != "" {
		text += ", " + line
	}
	return text
}

func firstLine(text string) string {
	line, _, _ := strings.Cut(strings.TrimSpace(text), "\n")
	return clip(line, maxLine)
}

func lastLine(text string) string {
	text = strings.TrimSpace(text)
	return clip(text[strings.LastIndexByte(text, '\n')+1:], maxLine)
}

// maxLine limits the text about one pod, to leave room for others in the condition.
const maxLine = 300

// diagnoseGateways returns faults for gateways that are running but refuse clients.
func diagnoseGateways(pods []corev1.Pod, all []gateways.Observation, now time.Time) []Fault {
	var faults []Fault
	serving, full := 0, 0
	for i := range pods {
		pod, r := &pods[i], gateways.ReadingOf(all, pods[i].Name)
		if pod.DeletionTimestamp != nil || !started(pod) || r != nil && r.Draining {
			continue
		}
		if !podReady(pod) {
			if !markedLost(pod) && pod.Status.Phase == corev1.PodRunning && now.Sub(runningSince(pod)) >= startTime {
				why := "it does not respond"
				if r != nil {
					why = cmp.Or(r.Reason, "its readiness probe fails")
				}
				faults = append(faults, Fault{ReasonGatewayNotReady, fmt.Sprintf("gateway %s is not ready: %s", pod.Name, why)})
			}
			continue
		}
		serving++
		if r != nil && r.Limit() > 0 && r.Connections >= r.Limit() {
			full++
		}
	}
	if full > 0 && full == serving {
		faults = append(faults, Fault{ReasonFull, "all gateways have as many connections as spec.capacity.connections " +
			"allows, so that new clients are refused: add gateways"})
	}
	return faults
}

// markTerminating returns a copy that also marks the pods that were deleted since the poll.
func markTerminating(all []gateways.Observation, pods []corev1.Pod) []gateways.Observation {
	all = slices.Clone(all)
	for i := range all {
		stays := func(p corev1.Pod) bool { return p.Name == all[i].Pod && p.DeletionTimestamp == nil }
		all[i].Terminating = !slices.ContainsFunc(pods, stays)
	}
	return all
}

// diagnoseRefused returns faults for gateways that refuse each other.
func diagnoseRefused(all []gateways.Observation) []Fault {
	var faults []Fault
	for _, o := range all {
		if o.Reading != nil && !o.Terminating && len(o.Reading.Refusals) > 0 {
			r := o.Reading.Refusals[0] // the others are probably refused for the same reason
			faults = append(faults, Fault{ReasonMeshRefused, fmt.Sprintf(
				"gateway %s cannot connect to the gateway at %s: %s", o.Pod, r.Address, r.Error)})
		}
	}
	return faults
}

// runningSince returns when the last container of a pod started.
func runningSince(pod *corev1.Pod) time.Time {
	since := pod.CreationTimestamp.Time
	for i := range pod.Status.ContainerStatuses {
		if running := pod.Status.ContainerStatuses[i].State.Running; running != nil && running.StartedAt.After(since) {
			since = running.StartedAt.Time
		}
	}
	return since
}

// diagnoseDeployment returns faults for pods that cannot be created and for a stuck rollout.
func diagnoseDeployment(d *appsv1.Deployment) []Fault {
	var faults []Fault
	for _, c := range d.Status.Conditions {
		switch {
		case refusesPods(c):
			reason := ReasonPodsRefused
			if strings.Contains(c.Message, "exceeded quota") {
				reason = ReasonQuota
			}
			faults = append(faults, Fault{reason, "pods cannot be created: " + firstLine(c.Message)})
		case c.Type == appsv1.DeploymentProgressing && c.Reason == "ProgressDeadlineExceeded":
			faults = append(faults, Fault{ReasonRolloutStuck, fmt.Sprintf(
				"no rollout progress for %d seconds; the old gateways are still serving", *d.Spec.ProgressDeadlineSeconds)})
		}
	}
	return faults
}

func refusesPods(c appsv1.DeploymentCondition) bool {
	return c.Type == appsv1.DeploymentReplicaFailure && c.Status == corev1.ConditionTrue
}

// stuck reports whether a pod has been in ContainerCreating for suspiciously
// long. Its events tell why.
func stuck(pod *corev1.Pod, now time.Time) bool {
	if pod.DeletionTimestamp != nil || pod.Spec.NodeName == "" || now.Sub(pod.CreationTimestamp.Time) < stuckAfter {
		return false
	}
	for _, s := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		// A pod with init containers shows the second reason instead.
		if w := s.State.Waiting; w == nil || w.Reason != "ContainerCreating" && w.Reason != "PodInitializing" {
			return false
		}
	}
	return pod.Status.Phase == corev1.PodPending
}

// diagnoseEvents returns a fault for the last failed mount among a pod's events.
func diagnoseEvents(pod *corev1.Pod, events []corev1.Event) (Fault, bool) {
	var last *corev1.Event
	for i := range events {
		e := &events[i]
		if e.Reason == "FailedMount" && e.InvolvedObject.UID == pod.UID &&
			(last == nil || !e.LastTimestamp.Before(&last.LastTimestamp)) {
			last = e
		}
	}
	if last == nil {
		return Fault{}, false
	}
	text := strings.ToLower(last.Message)
	missing := strings.Contains(text, "not found") || strings.Contains(text, "non-existent") ||
		strings.Contains(text, "nonexistent")
	if missing && strings.Contains(text, "secret") {
		return Fault{ReasonMissingSecret, fmt.Sprintf("pod %s is waiting for a Secret: %s",
			pod.Name, firstLine(last.Message))}, true
	}
	return Fault{ReasonMountFailed, fmt.Sprintf("pod %s is waiting for a volume: %s",
		pod.Name, firstLine(last.Message))}, true
}

func podReady(pod *corev1.Pod) bool { return trueCondition(pod, corev1.PodReady) != nil }

// trueCondition returns a condition of a pod if it is true, or else nil.
func trueCondition(pod *corev1.Pod, kind corev1.PodConditionType) *corev1.PodCondition {
	for i, c := range pod.Status.Conditions {
		if c.Type == kind && c.Status == corev1.ConditionTrue {
			return &pod.Status.Conditions[i]
		}
	}
	return nil
}
