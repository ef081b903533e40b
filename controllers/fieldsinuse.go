package controllers

import (
	"context"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/starling-realtime/starling/api/v1alpha1"
)

// annotationFieldsInUse is on the operator's ServiceAccount: see [fieldsInUse] for its value. The
// chart's admission policy, which cannot list clusters, reads it to refuse a rollback that would
// erase these fields. Unlike ConfigMaps, ServiceAccounts are in the API server's cache anyway.
const annotationFieldsInUse = "realtime.starling.dev/fields-in-use"

// A fieldRecorder keeps [annotationFieldsInUse] up to date.
type fieldRecorder struct {
	client client.Client
	// value was last written at this time, or has failed to be.
	value  string
	at     time.Time
	failed bool
}

// record writes the annotation if it has changed, and once a minute in case it was lost.
func (f *fieldRecorder) record(ctx context.Context, clusters []v1alpha1.RealtimeCluster, now time.Time) {
	if f == nil {
		return
	}
	value := fieldsInUse(clusters)
	if value == f.value && now.Sub(f.at) < time.Minute {
		return
	}
	err := f.write(ctx, value)
	if err != nil && !f.failed && ctx.Err() == nil {
		log.FromContext(ctx).Error(err, "cannot record the fields in use, so a rollback may erase them")
	}
	f.value, f.at, f.failed = value, now, err != nil
}

func (f *fieldRecorder) write(ctx context.Context, value string) error {
	review := &authenticationv1.SelfSubjectReview{}
	if err := f.client.Create(ctx, review); err != nil {
		return wrap(err, "looking up the operator's ServiceAccount")
	}
	account, ok := strings.CutPrefix(review.Status.UserInfo.Username, "system:serviceaccount:")
	if !ok {
		return nil // the operator runs outside Kubernetes, without a chart
	}
	namespace, name, _ := strings.Cut(account, ":")
	patch := jsonPatch(types.MergePatchType, map[string]any{
		"metadata": map[string]any{"annotations": map[string]string{annotationFieldsInUse: value}},
	})
	own := &corev1.ServiceAccount{Namespace: namespace, Name: name}
	return wrap(f.client.Patch(ctx, own, patch, client.FieldOwner(FieldOwner)), "annotating ServiceAccount "+name)
}

// fieldsInUse returns each field that differs from its default in a cluster, with one of these
// clusters: "spec.auth.type in web/chat, spec.history.rules.keep in web/chat". Values
// that an earlier release may not accept follow their field: "spec.auth.type = JWT in web/chat".
func fieldsInUse(clusters []v1alpha1.RealtimeCluster) string {
	defaults := &v1alpha1.RealtimeCluster{}
	v1alpha1.SetDefaults(defaults)
	users := map[string]string{}
	for i := range clusters {
		name := client.ObjectKeyFromObject(&clusters[i]).String()
		setFields(reflect.ValueOf(clusters[i].Spec), reflect.ValueOf(defaults.Spec), "spec", func(path string, v any) {
			for _, entry := range entriesOf(path, v) {
				if user, ok := users[entry]; !ok || name < user {
					users[entry] = name
				}
			}
		})
	}
	entries := make([]string, 0, len(users))
	for _, path := range slices.Sorted(maps.Keys(users)) {
		entries = append(entries, path+" in "+users[path])
	}
	return strings.Join(entries, ", ")
}

// isWord matches entries of enums and durations, but not host names, of which there can be many.
var isWord = regexp.MustCompile(`^(\w{1,40}|\d[\w.]{1,40})$`)

// entriesOf returns the path, and the value too if it is a duration or one of a fixed set. Others
// can be private, such as URLs.
func entriesOf(path string, value any) []string {
	v := reflect.ValueOf(value)
	// Enums and durations have types of their own, except for actions.
	isOwnType := strings.HasSuffix(v.Type().PkgPath(), "/api/settings") ||
		strings.HasSuffix(v.Type().PkgPath(), "/api/v1alpha1")
	if v.Kind() == reflect.String && (isOwnType || path == "spec.auth.rules.allow") && isWord.MatchString(v.String()) {
		return []string{path, path + " = " + v.String()}
	}
	return []string{path}
}

// setFields calls found with the path and value of each innermost field of v that is set, and
// differs from that of standard. Paths have no indexes, and end at maps and at types of Kubernetes.
func setFields(v, standard reflect.Value, path string, found func(string, any)) {
	if v.IsZero() || reflect.DeepEqual(v.Interface(), standard.Interface()) {
		return
	}
	inner := false
	foundInner := func(path string, value any) {
		inner = true
		found(path, value)
	}
	v = reflect.Indirect(v)
	if standard = reflect.Indirect(standard); !standard.IsValid() {
		standard = reflect.Zero(v.Type())
	}
	switch {
	case v.Kind() == reflect.Slice:
		for i := range v.Len() {
			setFields(v.Index(i), reflect.Zero(v.Type().Elem()), path, foundInner)
		}
	case v.Kind() == reflect.Struct && !strings.HasPrefix(v.Type().PkgPath(), "k8s.io/"):
		for i := range v.NumField() {
			name, _, _ := strings.Cut(v.Type().Field(i).Tag.Get("json"), ",")
			setFields(v.Field(i), standard.Field(i), strings.TrimSuffix(path+"."+name, "."), foundInner)
		}
	}
	if !inner {
		found(path, v.Interface())
	}
}
