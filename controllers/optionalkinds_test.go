package controllers

import (
	"context"
	"errors"
	"io"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	discovery "k8s.io/client-go/discovery/fake"
	api "k8s.io/client-go/testing"

	"github.com/starling-realtime/starling/controllers/resources"
)

func TestOptionalKinds(t *testing.T) {
	server, route := &api.Fake{}, resources.KindHTTPRoute
	var calls []string
	var watchErr error
	kinds := &OptionalKinds{
		discovery: &discovery.FakeDiscovery{Fake: server}, every: time.Hour, present: map[schema.GroupVersionKind]bool{},
		appeared: func(_ context.Context, o *unstructured.Unstructured) error {
			calls = append(calls, "appeared "+o.GetKind())
			return watchErr
		},
		removed: func(_ context.Context, o *unstructured.Unstructured) { calls = append(calls, "removed "+o.GetKind()) },
	}
	installed := []*metav1.APIResourceList{{
		GroupVersion: route.GroupVersion().String(), APIResources: []metav1.APIResource{{Kind: "Gateway"}, {Kind: route.Kind}},
	}}
	for _, step := range []struct {
		name      string
		installed []*metav1.APIResourceList
		watchErr  error
		calls     []string
		missing   bool
	}{
		{name: "not installed", missing: true},
		{name: "cannot be watched", installed: installed, watchErr: errors.New("timeout"), calls: []string{"appeared HTTPRoute"}, missing: true},
		{name: "installed", installed: installed, calls: []string{"appeared HTTPRoute"}},
		{name: "still installed", installed: installed},
		{name: "removed", calls: []string{"removed HTTPRoute"}, missing: true},
	} {
		server.Resources, watchErr, calls = step.installed, step.watchErr, nil
		once, cancel := context.WithCancel(t.Context())
		cancel()
		require.NoError(t, kinds.Start(once))
		require.Equal(t, step.calls, calls, step.name)
		require.Equal(t, step.missing, kinds.missing(route), step.name)
		require.False(t, kinds.missing(resources.KindDeployment), "not optional")
	}

	kinds.set(route, true)
	server.AddReactor("*", "*", func(api.Action) (bool, runtime.Object, error) { return true, nil, io.EOF })
	kinds.check(t.Context(), route)
	require.False(t, kinds.missing(route), "a failed request changes nothing")
}
