package settings

import (
	"fmt"
	"reflect"
	"regexp"
	"time"
)

// Duration is a duration of up to about an hour, such as 500ms, 30s, 5m or 1m30s. It may have any
// form in which Go and Kubernetes write durations.
//
// +kubebuilder:validation:MaxLength=24
// +kubebuilder:validation:Pattern=`^(([0-3]?[0-9]{1,3}(\.[0-9]{1,9})?s|(1h([0-5]m)?|([0-5]?[0-9]|60)m)([0-5]?[0-9](\.[0-9]{1,9})?s)?)([0-9]{1,3}ms)?|[0-3]?[0-9]{1,6}(\.[0-9]{1,6})?ms)$`
type Duration string

// Milliseconds returns d as a setting, without fractions of a millisecond.
func Milliseconds(d time.Duration) Duration { return Duration(fmt.Sprintf("%dms", d.Milliseconds())) }

// Duration converts d. It returns 0 if d is empty or invalid.
func (d Duration) Duration() time.Duration {
	value, _ := time.ParseDuration(string(d))
	return value
}

// simpleDuration matches a whole number and a unit.
var simpleDuration = regexp.MustCompile(`^([0-3]?\d{1,6}ms|[0-3]?\d{1,3}s|[0-5]?\dm|1h)$`)

// simple returns d as a whole number and a unit.
func (d Duration) simple() Duration {
	if d == "" || simpleDuration.MatchString(string(d)) {
		return d
	}
	value := d.Duration()
	switch {
	case value == time.Hour:
		return "1h"
	case value%time.Minute == 0 && value > 0 && value < time.Hour:
		return Duration(fmt.Sprintf("%dm", value/time.Minute))
	case value%time.Second == 0:
		return Duration(fmt.Sprintf("%ds", value/time.Second))
	}
	return Milliseconds(value)
}

// SimpleDurations returns the settings with each duration as a whole number and a unit. 5m0s then
// equals 5m, so a tool that rewrites a manifest causes no rollout.
func (s Settings) SimpleDurations() Settings {
	out := *s.DeepCopy()
	visit(reflect.ValueOf(&out), "", func(_ string, v reflect.Value) bool {
		if d, ok := reflect.TypeAssert[Duration](v); ok {
			v.Set(reflect.ValueOf(d.simple()))
		}
		return true
	})
	return out
}
