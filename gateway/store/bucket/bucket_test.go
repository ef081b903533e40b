package bucket_test

import (
	"context"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/store/bucket"
)

func open(t *testing.T, handler http.HandlerFunc) *bucket.Bucket {
	t.Helper()
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	b, err := bucket.Open(bucket.Config{
		Endpoint: server.URL, Name: "chat", Region: "local", Keys: func() (string, string) { return "id", "secret" },
	})
	require.NoError(t, err)
	t.Cleanup(b.Close)
	return b
}

func TestFailingProbesDoNotFillTheBucket(t *testing.T) {
	t.Parallel()
	var objects sync.Map
	b := open(t, func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodPut {
			http.Error(w, "<Error><Code>AccessDenied</Code></Error>", http.StatusForbidden)
			return
		}
		objects.Store(r.URL.Path, true)
	})
	for range 3 {
		err := b.Probe(t.Context())
		require.ErrorContains(t, err, `reading from bucket "chat"`)
		require.NotContains(t, err.Error(), "\n", "it becomes the message of a condition")
		require.ErrorContains(t, b.TryKeys(t.Context(), "other", "secret"), "AccessDenied")
	}
	left := 0
	for range objects.Range {
		left++
	}
	require.Equal(t, 2, left, "one for the keys in use, and one for those on trial")
}

func TestAProbeSaysThatABucketIsSlow(t *testing.T) {
	t.Parallel()
	b := open(t, func(_ http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodPut {
			<-r.Context().Done()
		}
	})
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	require.ErrorContains(t, b.Probe(ctx), "is away or too slow")
}

// amazon answers as Amazon S3 does to a key that may not list the bucket, which has versions.
type amazon struct {
	mu                sync.Mutex
	versions          map[string]int
	deniesReads       bool
	mayDeleteVersions bool
}

func (a *amazon) serve(w http.ResponseWriter, r *http.Request) {
	a.mu.Lock()
	defer a.mu.Unlock()
	switch isVersion := r.URL.Query().Has("versionId"); {
	case r.Method == http.MethodPut:
		a.versions[r.URL.Path]++
		w.Header().Set("X-Amz-Version-Id", "v1")
	case r.Method == http.MethodGet && a.versions[r.URL.Path] > 0 && !a.deniesReads:
		w.Header().Set("Last-Modified", time.Now().UTC().Format(http.TimeFormat))
	case r.Method == http.MethodDelete && isVersion && a.mayDeleteVersions:
		a.versions[r.URL.Path]--
		w.WriteHeader(http.StatusNoContent)
	case r.Method == http.MethodDelete && !isVersion:
		w.WriteHeader(http.StatusNoContent)
	default:
		http.Error(w, "<Error><Code>AccessDenied</Code></Error>", http.StatusForbidden)
	}
}

func TestAMissingObjectIsNoOutage(t *testing.T) {
	t.Parallel()
	_, err := open(t, (&amazon{versions: map[string]int{}}).serve).Get(t.Context(), "missing", 0)
	require.ErrorIs(t, err, bucket.ErrNotFound)

	_, err = open(t, (&amazon{versions: map[string]int{"/chat/there": 1}, deniesReads: true}).serve).Get(t.Context(), "there", 0)
	require.ErrorContains(t, err, "AccessDenied")
	require.NotErrorIs(t, err, bucket.ErrNotFound)
}

func TestProbesLeaveNoVersionsIfTheKeyMayDeleteThem(t *testing.T) {
	t.Parallel()
	for mayDelete, want := range map[bool]int{true: 0, false: 1} {
		a := &amazon{versions: map[string]int{}, mayDeleteVersions: mayDelete}
		require.NoError(t, open(t, a.serve).Probe(t.Context()))
		require.Equal(t, []int{want}, slices.Collect(maps.Values(a.versions)))
	}
}
