package gateway_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/gatewaytest"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/internal/freeport"
	"github.com/starling-realtime/starling/internal/need"
)

const bucketKeyID, bucketSecret = "starling-key", "s3cret/of+the/bucket"

// An s3Server is SeaweedFS with the bucket "chat".
type s3Server struct {
	t       *testing.T
	address string
	client  *minio.Client
	process *gatewaytest.Process
}

func startS3(t *testing.T) *s3Server {
	t.Helper()
	weed, err := exec.LookPath("weed")
	if err != nil {
		need.Missing(t, "needs SeaweedFS, which `make test ALL=1` installs")
	}
	dir := t.TempDir()
	identities := fmt.Sprintf(`{"identities":[{"name":"chat","credentials":[{"accessKey":%q,"secretKey":%q}],
		"actions":["Admin","Read","Write","List"]}]}`, bucketKeyID, bucketSecret)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "s3.json"), []byte(identities), 0o600))
	args := []string{
		"server", "-dir=.", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false", "-master.peers=none",
		"-master.volumeSizeLimitMB=64", "-volume.max=100", "-volume.minFreeSpace=10MiB", "-s3", "-s3.config=s3.json",
		"-s3.port.iceberg=0",
	}
	flags := strings.Fields("s3.port s3.port.grpc master.port master.port.grpc volume.port volume.port.grpc filer.port filer.port.grpc")
	addresses, err := freeport.Pick(len(flags))
	require.NoError(t, err)
	for i, flag := range flags {
		_, port, _ := net.SplitHostPort(addresses[i])
		args = append(args, "-"+flag+"="+port)
	}
	cmd := exec.CommandContext(t.Context(), weed, args...)
	cmd.Dir = dir
	s := &s3Server{t: t, address: addresses[0], process: gatewaytest.Run(t, cmd)}
	s.client, err = minio.New(s.address, &minio.Options{Creds: credentials.NewStaticV4(bucketKeyID, bucketSecret, ""), MaxRetries: 1})
	require.NoError(t, err)
	eventually(t, func() bool { return s.client.MakeBucket(t.Context(), "chat", minio.MakeBucketOptions{}) == nil }, "the bucket")
	return s
}

func (s *s3Server) use(bucket, secret string) func(*gateway.Config, *gateway.Options) {
	return func(c *gateway.Config, _ *gateway.Options) {
		configure(c, fmt.Sprintf(`storage.files.s3={endpoint: "http://%s", bucket: %s, prefix: files/, `+
			"accessKeyIDSecretRef: %s, secretAccessKeySecretRef: %s}",
			s.address, bucket, secretWith(s.t, c, "\ufeff"+bucketKeyID+"\r\n"), secretWith(s.t, c, secret)))
	}
}

func (s *s3Server) keys() (keys []string) {
	s.t.Helper()
	for object := range s.client.ListObjectsIter(s.t.Context(), "chat", minio.ListObjectsOptions{Recursive: true}) {
		require.NoError(s.t, object.Err)
		keys = append(keys, object.Key)
	}
	return keys
}

func TestFilesMoveToABucket(t *testing.T) {
	t.Parallel()
	s3, r := startS3(t), startRooms(t, 1, withFiles)
	r.add("chat:1", "ben")
	earlier := r.upload(r.connect(0, "ben"), "earlier", photo(10)).ID
	earlierMID := r.write("chat:1", "", listing(earlier))
	inDatabase := r.edit
	restart := func(bucket, secret string) *server {
		r.gws[0].Stop()
		r.edit = chain(inDatabase, s3.use(bucket, secret))
		r.start(1)
		return r.gws[0]
	}
	wrongKey := restart("chat", "wrong-"+bucketSecret).awaitDependency("storage.files.s3", true)
	require.False(t, wrongKey.Optional, "it holds a rollout")
	require.Contains(t, wrongKey.Error, "SignatureDoesNotMatch")
	require.NotContains(t, wrongKey.Error, bucketSecret)
	ben := r.connect(0, "ben")
	r.gws[0].transfer("PUT", result[fileReply](t, ben.announce("a", 2)).URL, strings.NewReader("hi")).problem(503, "unavailable")
	require.Contains(t, restart("caht", bucketSecret).awaitDependency("storage.files.s3", true).Error, `bucket "caht"`)
	restart("chat", bucketSecret).awaitDependency("storage.files.s3", false)

	ben = r.connect(0, "ben")
	content := photo(160 * postgres.PartBytes)
	upload := result[fileReply](t, ben.announce("a", len(content)))
	broken := beginPut(t, r.gws[0].Address(), upload.URL, len(content))
	_, err := broken.Write(content[:postgres.PartBytes])
	require.NoError(t, err)
	eventually(t, func() bool {
		return r.db.SQL("SELECT attempt FROM starling.files WHERE id = '" + upload.ID + "'")[0] == "1"
	}, "the PUT")
	require.NoError(t, broken.Close())
	r.gws[0].transfer("PUT", upload.URL, bytes.NewReader(content)).ok(&upload)
	empty, deleted := r.upload(ben, "empty", nil).ID, r.upload(ben, "deleted", photo(20)).ID
	mid := r.write("chat:1", "", listing(upload.ID, empty))
	require.Equal(t, "image/png", upload.Type)
	require.True(t, bytes.Equal(content, r.download(ben, upload.ID, mid)))
	require.Empty(t, r.download(ben, empty, mid))
	require.Equal(t, photo(10), r.download(ben, earlier, earlierMID))
	url := result[fileReply](t, ben.file(upload.ID, mid)).URL
	r.requireRanges(url, content)
	require.Equal(t, []string{earlier}, r.db.SQL("SELECT id FROM starling.file_parts"))

	r.gws[0].retried("DELETE", "/v1/channels/chat:1/messages/"+r.write("chat:1", "", listing(deleted)), "").ok(&struct{}{})
	r.awaitFiles(earlier, upload.ID, empty)
	require.ElementsMatch(t, []string{"files/" + upload.ID + "-2", "files/" + empty + "-1"}, s3.keys())

	s3.process.Kill()
	r.gws[0].transfer("GET", url, nil).problem(503, "unavailable")
	require.Equal(t, photo(10), r.download(ben, earlier, earlierMID))
}

// An impatientBucket is an S3 server in memory. Like Amazon's, it ends requests that are idle.
type impatientBucket struct {
	mu      sync.Mutex
	objects map[string][]byte
	// timeouts counts the PUTs that it has ended, and gets the GETs of files.
	timeouts, gets atomic.Int64
	// afterPut is called before the answer to a file's PUT, if it is set.
	afterPut atomic.Pointer[func()]
	// cutsOff makes it end the next GET halfway.
	cutsOff atomic.Bool
}

// startWithBucket returns a gateway whose files go to a new bucket, and a member of chat:1.
func startWithBucket(
	t *testing.T, edits ...func(*gateway.Config, *gateway.Options),
) (*roomsTest, *impatientBucket, *peer) {
	t.Helper()
	b := &impatientBucket{objects: make(map[string][]byte)}
	server := httptest.NewServer(b)
	t.Cleanup(server.Close)
	s3 := &s3Server{t: t, address: server.Listener.Addr().String()}
	r := startRooms(t, 1, withFiles, s3.use("chat", bucketSecret), set("storage.files.s3.region=local"), chain(edits...))
	r.add("chat:1", "ben")
	ben := r.connect(0, "ben")
	return r, b, ben
}

func (b *impatientBucket) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	key := path.Base(r.URL.Path)
	isFile := !strings.HasPrefix(key, "probe-")
	b.mu.Lock()
	object, exists := b.objects[key]
	if r.Method == http.MethodDelete {
		delete(b.objects, key)
	}
	b.mu.Unlock()
	switch {
	case r.Method == http.MethodDelete:
		w.WriteHeader(http.StatusNoContent)
	case r.Method == http.MethodPut:
		b.put(w, r, key, isFile)
	case !exists:
		http.Error(w, "<Error><Code>NoSuchKey</Code></Error>", http.StatusNotFound)
	default:
		var content io.ReadSeeker = bytes.NewReader(object)
		if isFile {
			b.gets.Add(1)
			if b.cutsOff.Swap(false) {
				content = io.NewSectionReader(bytes.NewReader(object[:len(object)/2]), 0, int64(len(object)))
			}
		}
		http.ServeContent(w, r, key, time.Now(), content)
	}
}

func (b *impatientBucket) put(w http.ResponseWriter, r *http.Request, key string, isFile bool) {
	var object bytes.Buffer
	for err := error(nil); !errors.Is(err, io.EOF); {
		_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(3 * time.Second))
		if _, err = io.CopyN(&object, r.Body, 4096); err != nil && !errors.Is(err, io.EOF) {
			b.timeouts.Add(1)
			http.Error(w, "<Error><Code>RequestTimeout</Code></Error>", http.StatusBadRequest)
			return
		}
	}
	b.mu.Lock()
	b.objects[key] = object.Bytes()
	b.mu.Unlock()
	if after := b.afterPut.Load(); after != nil && isFile {
		(*after)()
	}
}

func (b *impatientBucket) keysOf(id string) []string {
	b.mu.Lock()
	defer b.mu.Unlock()
	keys := slices.Collect(maps.Keys(b.objects))
	return slices.DeleteFunc(keys, func(key string) bool { return !strings.HasPrefix(key, id) })
}

func TestAChangedKeyOfTheBucketIsTriedFirst(t *testing.T) {
	t.Parallel()
	var lastKey atomic.Value
	b, file := &impatientBucket{objects: make(map[string][]byte)}, filepath.Join(t.TempDir(), "id")
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.Header.Get("Authorization"), "Credential=typo/") {
			w.WriteHeader(http.StatusForbidden)
			return
		}
		if r.Method == http.MethodPut && !strings.Contains(r.URL.Path, "probe-") {
			lastKey.Store(r.Header.Get("Authorization"))
		}
		b.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	require.NoError(t, os.WriteFile(file, []byte("first"), 0o600))
	r := startRooms(t, 1, withFiles, func(c *gateway.Config, _ *gateway.Options) {
		configure(c, fmt.Sprintf(`storage.files.s3={endpoint: %q, bucket: chat, prefix: files/, region: local, `+
			"accessKeyIDSecretRef: %s, secretAccessKeySecretRef: %s}", server.URL, secret(c, file), secretWith(t, c, bucketSecret)))
	})
	r.add("chat:1", "ben")
	ben := r.connect(0, "ben")
	for _, step := range []struct{ written, used string }{{"typo", "first"}, {"second", "second"}} {
		require.NoError(t, os.WriteFile(file, []byte(step.written), 0o600))
		r.gws[0].awaitDependency("keyFiles", step.written != step.used)
		r.upload(ben, step.written, photo(10))
		require.Contains(t, lastKey.Load(), "Credential="+step.used+"/")
	}
}

func TestABucketKeepsOneObjectOfAnUpload(t *testing.T) {
	t.Parallel()
	r, bucket, ben := startWithBucket(t)
	content := photo(200_000)
	upload := result[fileReply](t, ben.announce("a", len(content)))
	put := func(body []byte) answer { // without a Content-Length
		return r.gws[0].transfer("PUT", upload.URL, io.MultiReader(bytes.NewReader(body)))
	}
	put(append(content, 0)).problem(400, "bad_request")
	require.Empty(t, bucket.keysOf(upload.ID))

	r.db.SQL("ALTER TABLE starling.files ADD CONSTRAINT away CHECK (type IS NULL)")
	for attempt := 2; attempt < 5; attempt++ {
		put(content).problem(503, "unavailable")
		require.Equal(t, []string{fmt.Sprint(upload.ID, "-", attempt)}, bucket.keysOf(upload.ID))
	}
	r.db.SQL("ALTER TABLE starling.files DROP CONSTRAINT away")

	// Another attempt overtakes this one, whose client leaves after its last byte.
	overtaken, stored := beginPut(t, r.gws[0].Address(), upload.URL, len(content)), make(chan struct{})
	bucket.afterPut.Store(new(func() {
		_ = overtaken.Close()
		r.db.SQL("UPDATE starling.files SET attempt = attempt + 1")
		close(stored)
	}))
	_, err := overtaken.Write(content)
	require.NoError(t, err)
	eventually(t, func() bool {
		select {
		case <-stored:
			return len(bucket.keysOf(upload.ID)) == 0
		default:
			return false
		}
	}, "its object is deleted")
	bucket.afterPut.Store(nil)
	put(content).ok(&fileReply{})
	require.Equal(t, []string{upload.ID + "-7"}, bucket.keysOf(upload.ID))
	require.True(t, bytes.Equal(content, r.download(ben, upload.ID, "")))
}

func TestTransfersOutlastABucketThatEndsIdleRequests(t *testing.T) {
	t.Parallel()
	book := new(logBook)
	r, bucket, ben := startWithBucket(t, logged(t, book, slog.LevelInfo))
	content := photo(2 << 20)
	upload := result[fileReply](t, ben.announce("a", len(content)))
	paused := beginPut(t, r.gws[0].Address(), upload.URL, len(content))
	_, err := paused.Write(content[:len(content)-1000])
	require.NoError(t, err)
	eventually(t, func() bool { return bucket.timeouts.Load() > 0 }, "the bucket's timeout")
	_, err = paused.Write(content[len(content)-1000:])
	require.NoError(t, err)
	require.Equal(t, http.StatusServiceUnavailable, statusOn(t, paused))
	r.gws[0].transfer("PUT", upload.URL, bytes.NewReader(content)).ok(&fileReply{})

	bucket.cutsOff.Store(true)
	require.True(t, bytes.Equal(content, r.download(ben, upload.ID, "")))
	require.Empty(t, book.lines("bucket failed"))
}

func TestReadersOfAPreviewShareItsObjectUntilItIsDeleted(t *testing.T) {
	t.Parallel()
	const readers = 20
	r, bucket, ben := startWithBucket(t)
	content := photo(60_000)
	id := r.upload(ben, "preview", content).ID
	mid := r.write("chat:1", "", listing(id))
	url := result[fileReply](t, ben.file(id, mid)).URL
	for range readers {
		require.True(t, bytes.Equal(content, r.gws[0].transfer("GET", url, nil).Body))
	}
	require.Less(t, bucket.gets.Load(), int64(readers/2))
	r.gws[0].retried("DELETE", "/v1/channels/chat:1/messages/"+mid, "").ok(&struct{}{})
	r.gws[0].transfer("GET", url, nil).problem(404, "not_found")
}

// The test's own agent gives out the credentials, on loopback.
func TestABucketNeedsNoSecretsWithAnIdentity(t *testing.T) {
	var signed atomic.Bool
	cloud := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/agent" {
			fmt.Fprint(w, `{"AccessKeyId": "pod", "SecretAccessKey": "secret", "Expiration": "2999-01-01T00:00:00Z"}`)
			return
		}
		signed.Store(strings.Contains(r.Header.Get("Authorization"), "Credential=pod/"))
		w.WriteHeader(http.StatusForbidden)
	}))
	t.Cleanup(cloud.Close)
	t.Setenv("AWS_WEB_IDENTITY_TOKEN_FILE", "")
	t.Setenv("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "")
	t.Setenv("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", "")
	t.Setenv("AWS_CONTAINER_CREDENTIALS_FULL_URI", cloud.URL+"/agent")
	r := startRooms(t, 1, chain(withFiles, func(c *gateway.Config, _ *gateway.Options) {
		configure(c, `storage.files.s3={endpoint: "`+cloud.URL+`", bucket: chat, region: local, podIdentity: true}`)
	}))
	r.gws[0].awaitDependency("storage.files.s3", true)
	require.True(t, signed.Load(), "the gateway signs as the pod")
}
