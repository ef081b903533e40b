package gateway_test

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// withFiles gives the channels "chat:*" files. The role "reader" may not publish.
func withFiles(c *gateway.Config, _ *gateway.Options) {
	configure(c, `history.rules=[{channels: ["chat:*"], messages: 5, keep: 720h, files: true},
		{channels: ["quiet:*"], keep: 720h}, {channels: ["brief:*"]}]`,
		`auth.rules=[{channels: ["*:*"], allow: [join, presence, history], to: {type: Membership}},
			{channels: ["*:*"], allow: [publish], to: {type: Membership, roles: [member]}}]`,
		`auth.allowedOrigins=["https://app.example.com"]`)
}

const pngStart = "\x89PNG\r\n\x1a\n\x00\x00\x00\rIHDR"

// photo returns a file of some size that begins like a picture.
func photo(size int) []byte {
	b := make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{byte(size)}).Read(b)
	copy(b, pngStart)
	return b
}

type fileReply struct {
	ID, Name, Type, URL string
	Size, ExpiresAt     int64
}

// transfer sends a request without credentials to an address.
func (s *server) transfer(method, url string, body io.Reader, headers ...string) answer {
	s.t.Helper()
	r, err := http.NewRequestWithContext(s.t.Context(), method, s.client.URL+"/"+url, body)
	require.NoError(s.t, err)
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	response, err := s.client.Client().Do(r)
	require.NoError(s.t, err)
	defer response.Body.Close()
	got, err := io.ReadAll(response.Body)
	require.NoError(s.t, err)
	return answer{t: s.t, Status: response.StatusCode, Header: response.Header, Body: got}
}

func (p *peer) announce(name string, size int) frame {
	p.t.Helper()
	return p.ask("upload", `{"channel":"chat:1","name":%q,"size":%d}`, name, size)
}

// upload stores a file in chat:1 through the last gateway.
func (r *roomsTest) upload(p *peer, name string, content []byte) (file fileReply) {
	r.t.Helper()
	url := result[fileReply](r.t, p.announce(name, len(content))).URL
	r.gws[len(r.gws)-1].transfer("PUT", url, bytes.NewReader(content)).ok(&file)
	return file
}

func listing(ids ...string) string {
	return `{"files":[{"id":"` + strings.Join(ids, `"},{"id":"`) + `"}]}`
}

func (p *peer) file(id, mid string) frame {
	p.t.Helper()
	if mid != "" {
		return p.ask("file", `{"channel":"chat:1","id":%q,"mid":%q}`, id, mid)
	}
	return p.ask("file", `{"channel":"chat:1","id":%q}`, id)
}

// download returns the bytes of a file through the first gateway.
func (r *roomsTest) download(p *peer, id, mid string) []byte {
	r.t.Helper()
	got := r.gws[0].transfer("GET", result[fileReply](r.t, p.file(id, mid)).URL, nil)
	require.Equal(r.t, http.StatusOK, got.Status, "%.200s", got.Body)
	return got.Body
}

// awaitFiles lets a day pass for all files, and waits until only some are left.
func (r *roomsTest) awaitFiles(ids ...string) {
	r.t.Helper()
	r.db.SQL(`UPDATE starling.files SET due = due - interval '25 hours';
		UPDATE starling.file_uses SET dropped = dropped - interval '25 hours'`)
	const undecided = "SELECT 1 FROM starling.files WHERE due IS NOT NULL UNION ALL SELECT 1 FROM starling.file_uses WHERE dropped <= now()"
	eventually(r.t, func() bool { return len(r.db.SQL(undecided)) == 0 }, "all files are checked")
	require.ElementsMatch(r.t, ids, r.db.SQL("SELECT id FROM starling.files"))
	require.Subset(r.t, append(ids, ""), r.db.SQL("SELECT DISTINCT id FROM starling.file_parts"))
	require.Equal(r.t, r.db.SQL("SELECT coalesce(sum(greatest(size, 10000)), 0) FROM starling.files WHERE NOT in_bucket"),
		r.db.SQL("SELECT used FROM starling.file_state"))
}

// requireRanges reads parts of a file that is larger than two parts.
func (r *roomsTest) requireRanges(url string, content []byte) {
	r.t.Helper()
	const part = postgres.PartBytes
	for header, want := range map[string][]byte{
		"0-0": content[:1], fmt.Sprint(part-1, "-", 2*part): content[part-1 : 2*part+1],
		fmt.Sprint(part, "-"): content[part:], "-7": content[len(content)-7:],
	} {
		got := r.gws[0].transfer("GET", url, nil, "Range", "bytes="+header)
		require.Equal(r.t, http.StatusPartialContent, got.Status, header)
		require.True(r.t, bytes.Equal(want, got.Body), header)
	}
}

func TestMembersShareFilesThroughAnyGateway(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2, withFiles, func(c *gateway.Config, _ *gateway.Options) { c.PathPrefix = "/realtime" })
	r.add("chat:1", "ann", "ben", "cid")
	r.add("chat:2", "ben")
	r.add("quiet:1", "ben")
	r.db.SQL("SELECT starling.update_member('chat:1', 'cid', role => 'reader')")
	ann, ben, cid, eve := r.connect(1, "ann"), r.connect(0, "ben"), r.connect(0, "cid"), r.connect(0, "eve")
	require.Equal(t, []any{"files"}, ben.ask("join", `{"channel":"chat:1"}`).get(t, "features"))
	content := photo(3*postgres.PartBytes + 5)
	file, preview := r.upload(ben, `Süß "1".png`, content), r.upload(ben, "small", photo(100))
	require.Equal(t, fileReply{ID: file.ID, Name: `Süß "1".png`, Type: "image/png", Size: int64(len(content))}, file)
	require.Equal(t, content, r.download(ben, file.ID, ""), "its uploader needs no message")

	mid := r.write("chat:1", "", fmt.Sprintf(`{"files":[{"id":%q,"name":"lie","preview":%q}]}`, file.ID, preview.ID))
	found := result[fileReply](t, ann.file(file.ID, mid))
	require.Equal(t, []any{file.Name, file.Size, file.Type}, []any{found.Name, found.Size, found.Type})
	require.Greater(t, time.Until(time.UnixMilli(found.ExpiresAt)), 14*time.Minute)
	require.Equal(t, photo(100), r.download(cid, preview.ID, mid))
	got := r.gws[0].transfer("GET", "realtime/"+found.URL, nil, "Origin", "https://app.example.com")
	require.True(t, bytes.Equal(content, got.Body))
	require.Equal(t, "https://app.example.com", got.Header.Get("Access-Control-Allow-Origin"))
	require.Equal(t, "inline; filename*=utf-8''S%C3%BC%C3%9F%20%221%22.png", got.Header.Get("Content-Disposition"))
	require.Regexp(t, `^private, immutable, max-age=(9\d\d|1\d\d\d)$`, got.Header.Get("Cache-Control"))
	require.Equal(t, 304, r.gws[1].transfer("GET", found.URL, nil, "If-None-Match", got.Header.Get("Etag")).Status)
	require.Contains(t, r.gws[1].transfer("HEAD", found.URL+"&download", nil).Header.Get("Content-Disposition"), "attachment")
	r.requireRanges(found.URL, content)

	stolen, elsewhere := r.post("chat:1", "ann", ""), r.write("chat:2", "", listing(file.ID))
	r.gws[0].retried("PUT", "/v1/channels/chat:1/messages/"+stolen, `{"payload":`+listing(file.ID)+"}").ok(&struct{}{})
	for name, test := range map[string]struct {
		got  frame
		code string
	}{
		"without mid":     {ann.file(file.ID, ""), "not_found"},
		"not its sender":  {ann.file(file.ID, stolen), "not_found"},
		"not listed":      {ann.file(file.ID, r.write("chat:1", "", `"`+file.ID+`"`)), "not_found"},
		"another room":    {ben.ask("file", `{"channel":"chat:2","id":%q,"mid":%q}`, file.ID, elsewhere), "not_found"},
		"no member":       {eve.file(file.ID, mid), "forbidden"},
		"may not publish": {cid.announce("a", 1), "forbidden"},
		"no rule":         {ben.ask("upload", `{"channel":"quiet:1","name":"a","size":1}`), "bad_request"},
		"no size":         {ben.ask("upload", `{"channel":"chat:1","name":"a"}`), "bad_request"},
	} {
		require.Equal(t, test.code, test.got.get(t, "code"), name)
	}
}

// Together, they are larger than the memory that transfers share.
func TestSimultaneousTransfersArriveWhole(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, withFiles)
	var transfers sync.WaitGroup
	for i := range 6 {
		member, content := fmt.Sprint("m", i), photo(5<<20+i)
		r.add("chat:1", member)
		p := r.connect(0, member)
		transfers.Go(func() {
			file := r.upload(p, "a.png", content)
			assert.True(t, bytes.Equal(content, r.download(p, file.ID, "")), member)
		})
	}
	transfers.Wait()
}

func TestBackendsUploadAndDownloadFiles(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, withFiles, set("storage.files.bytesPerDay=1"))
	r.add("chat:1", "ann")
	s, ann := r.gws[0], r.connect(0, "ann")
	var own, bens, found fileReply
	s.retried("POST", "/v1/channels/chat:1/files", `{"name":"empty","size":0}`).ok(&own)
	s.retried("POST", "/v1/channels/chat:1/files", `{"name":"b.txt","size":2,"from":"ben"}`).ok(&bens)
	s.api("GET", "/v1/channels/chat:1/files/"+own.ID, "").problem(404, "not_found")
	s.transfer("PUT", own.URL, nil).ok(&own)
	s.request("PUT", "/"+bens.URL, "hi", "Content-Type", "text/html").ok(&bens)
	fromBen := r.write("chat:1", "", listing(own.ID, bens.ID))
	fromSQL := r.db.SQL(`SELECT starling.publish('chat:1', 'chat', '` + listing(own.ID, bens.ID) + `')`)[0]
	require.Empty(t, r.download(ann, own.ID, fromSQL))
	require.Equal(t, "hi", string(r.download(ann, bens.ID, fromSQL)))
	require.Equal(t, "hi", string(r.download(ann, bens.ID, fromBen)))
	require.Equal(t, "not_found", ann.file(own.ID, fromBen).get(t, "code"))
	s.retried("GET", "/v1/channels/chat:1/files/"+bens.ID, "").ok(&found)
	require.Equal(t, "text/plain", found.Type)
	s.api("GET", "/v1/channels/chat:2/files/"+bens.ID, "").problem(404, "not_found")
}

func TestADownloadHasTheNameThatWasSent(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, withFiles)
	r.add("chat:1", "ben")
	ben := r.connect(0, "ben")
	for name, want := range map[string]string{
		"Offer, final (2).txt": `filename="Offer, final (2).txt"`,
		"Sale 20%deal.txt":     "filename*=utf-8''Sale%2020%25deal.txt",
		"a+b%20'ü'.txt":        "filename*=utf-8''a%2Bb%2520%27%C3%BC%27.txt",
		"=?utf-8?q?a?=":        "filename*=utf-8''%3D%3Futf-8%3Fq%3Fa%3F%3D",
	} {
		file := r.upload(ben, name, []byte("text"))
		header := r.gws[0].transfer("GET", result[fileReply](t, ben.file(file.ID, "")).URL, nil).Header
		require.Equal(t, "attachment; "+want, header.Get("Content-Disposition"))
	}
}

func TestOnlyPicturesAudioAndVideoAreShownInPlace(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, withFiles)
	r.add("chat:1", "ben")
	ben := r.connect(0, "ben")
	const script = "<script>alert(1)</script>"
	for content, want := range map[string]string{
		"<!DOCTYPE html>" + script:                                     "text/html attachment",
		`<svg xmlns="http://www.w3.org/2000/svg">` + script + "</svg>": "image/svg+xml attachment",
		"%PDF-1.7\n":                                           "application/pdf attachment",
		pngStart + script:                                      "image/png inline",
		"\xff\xd8\xff\xe1\x00\x10Exif\x00\x00":                 "image/jpeg inline",
		"\x00\x00\x00\x14ftypqt  \x00\x00\x00\x00qt  ":         "video/quicktime inline",
		"\x00\x00\x00\x18ftypisom\x00\x00\x02\x00isomiso2avc1": "video/mp4 inline",
		"ID3\x04\x00\x00\x00\x08\x00\x00APIC":                  "audio/mpeg inline",
	} {
		file := r.upload(ben, "picture.png", []byte(content))
		header := r.gws[0].transfer("GET", result[fileReply](t, ben.file(file.ID, "")).URL, nil).Header
		disposition, _, _ := strings.Cut(header.Get("Content-Disposition"), ";")
		require.Equal(t, want, file.Type+" "+disposition)
		served := map[string]string{"inline": file.Type, "attachment": "application/octet-stream"}[disposition]
		require.Equal(t, []string{served, "nosniff"}, []string{header.Get("Content-Type"), header.Get("X-Content-Type-Options")})
		require.Regexp(t, `^default-src 'none';.* sandbox allow-same-origin allow-downloads$`, header.Get("Content-Security-Policy"))
	}
}

func TestAnAddressOnlyAllowsWhatItWasSignedFor(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, withFiles)
	r.gws[0].Stop()
	r.gws[0] = serve(t, r.edit) // without the HTTP API
	r.add("chat:1", "ben")
	s, ben := r.gws[0], r.connect(0, "ben")
	upload, other := result[fileReply](t, ben.announce("a", 3)), r.upload(ben, "b", []byte("xyz"))
	put := func(url, body string, headers ...string) answer {
		return s.transfer("PUT", url, strings.NewReader(body), headers...)
	}
	put(upload.URL, "ab").problem(400, "bad_request")
	for _, body := range []string{"ab", "abcd"} { // without a Content-Length
		s.transfer("PUT", upload.URL, io.MultiReader(strings.NewReader(body))).problem(400, "bad_request")
	}
	put(upload.URL, "abc", "Origin", "https://evil.example.com").problem(403, "forbidden")
	preflight := s.transfer("OPTIONS", upload.URL, nil, "Origin", "https://app.example.com")
	require.Contains(t, preflight.Header.Get("Access-Control-Allow-Methods"), "PUT")
	put(upload.URL, "abc").ok(&fileReply{})
	put(upload.URL, "new").ok(&fileReply{})
	require.Equal(t, "abc", string(r.download(ben, upload.ID, "")), "a repeated PUT changes nothing")

	url := result[fileReply](t, ben.file(upload.ID, "")).URL
	var key []byte
	require.NoError(t, json.Unmarshal([]byte(r.db.SQL("SELECT to_json(encode(key, 'base64')) FROM starling.file_state")[0]), &key))
	signed := func(key []byte, expires time.Duration) string {
		claims := jwt.MapClaims{"file": upload.ID, "exp": time.Now().Add(expires).Unix()}
		token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, claims).SignedString(key)
		require.NoError(t, err)
		return "v1/files/" + upload.ID + "?token=" + token
	}
	require.Equal(t, 200, s.transfer("GET", signed(key, time.Hour), nil).Status)
	for _, refused := range []string{
		upload.URL, strings.Replace(url, upload.ID, other.ID, 1), "v1/files/" + upload.ID,
		signed(key, -time.Second), signed([]byte("another key"), time.Hour),
	} {
		s.transfer("GET", refused, nil).problem(403, "forbidden")
	}
	put(url, "new").problem(403, "forbidden")
	require.Empty(t, s.transfer("GET", url, nil, "Origin", "https://evil.example.com").Header.Get("Access-Control-Allow-Origin"))
}

func TestFilesCannotFillTheDisk(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, withFiles, set("storage.files={maxBytes: 100000, bytesPerDay: 250000, postgresBytes: 400000}"))
	r.add("chat:1", "ann", "ben")
	ann, ben := r.connect(0, "ann"), r.connect(0, "ben")
	refusal := func(f frame) string { return fmt.Sprint(f.get(t, "code"), ": ", f.get(t, "message")) }
	require.Equal(t, "too_large: the file has 2.5 MB, over the limit of 100 kB (storage.files.maxBytes)",
		refusal(ben.announce("a", 2_500_000)))
	require.EqualValues(t, 100_000, ben.announce("a", 100_001).get(t, "limitBytes"))
	r.upload(ben, "a", photo(100_000))
	result[fileReply](t, ben.announce("never sent", 100_000))
	for range 5 {
		r.upload(ben, "empty", nil)
	}
	require.Regexp(t, "^quota_exceeded: a member can upload 250 kB in 24 hours", refusal(ben.announce("empty", 0)))
	r.upload(ann, "a", photo(100_000))
	require.Regexp(t, "^quota_exceeded: the 400 kB for all files are used up", refusal(ann.announce("b", 50_001)))
	r.gws[0].metric("starling_files_postgres_bytes 350000")
	r.awaitFiles()
	r.upload(ben, "a", photo(100_000))
}

func TestARepeatedPutWritesNoPartAgain(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, withFiles, set("storage.files={bytesPerDay: 600000, postgresBytes: 600000}"))
	r.add("chat:1", "ben")
	ben, content := r.connect(0, "ben"), photo(4*postgres.PartBytes)
	upload := result[fileReply](t, ben.announce("a", len(content)))
	put := func(body []byte) answer { // without a Content-Length
		return r.gws[0].transfer("PUT", upload.URL, io.MultiReader(bytes.NewReader(body)))
	}
	const written = `SELECT pg_relation_size(reltoastrelid) || ' ' || (SELECT array_agg(xmin ORDER BY n) FROM starling.file_parts)::text
		FROM pg_class WHERE oid = 'starling.file_parts'::regclass`
	put(content[:len(content)-1]).problem(400, "bad_request")
	first := r.db.SQL(written)
	for range postgres.MaxAttempts/2 - 1 {
		put(content[:len(content)-1]).problem(400, "bad_request")
		put(make([]byte, len(content))).problem(404, "not_found")
	}
	require.Equal(t, first, r.db.SQL(written))
	put(content).ok(&fileReply{})
	require.True(t, bytes.Equal(content, r.download(ben, upload.ID, "")))
}

func TestARefusedUploadUsesNoAllowance(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, withFiles, set("storage.files={bytesPerDay: 210000, postgresBytes: 210000}"))
	r.add("chat:1", "ben")
	ben := r.connect(0, "ben")
	first := r.upload(ben, "a", nil).ID
	// The commit waits for a lock, and then succeeds.
	r.db.SQL(`CREATE SEQUENCE commits;
		CREATE FUNCTION slowly() RETURNS trigger LANGUAGE plpgsql
			AS 'BEGIN PERFORM nextval(''public.commits''), pg_advisory_xact_lock(7); RETURN NULL; END';
		CREATE CONSTRAINT TRIGGER slowly AFTER INSERT ON starling.files INITIALLY DEFERRED
			FOR EACH ROW EXECUTE FUNCTION slowly()`)
	refuse := func() {
		t.Helper()
		const commits = "SELECT last_value || ' ' || is_called FROM commits"
		before := r.db.SQL(commits)[0]
		r.db.SQL("SELECT pg_advisory_lock(7)")
		for r.db.SQL(commits)[0] == before {
			ben.say(`{"type":"upload","id":1,"payload":{"channel":"chat:1","name":"video","size":100000}}`)
			require.Equal(t, "unavailable", ben.reply().get(t, "code"))
		}
		r.db.SQL("SELECT pg_advisory_unlock(7)")
	}
	refuse()
	eventually(t, func() bool {
		return r.db.SQL("SELECT used FROM starling.file_state FOR SHARE")[0] == "10000"
	}, "also without a further request, for the sake of other gateways")

	refuse()
	one, other := result[fileReply](t, ben.announce("video", 100_000)), result[fileReply](t, ben.announce("video", 100_000))
	require.ElementsMatch(t, []string{first, one.ID, other.ID}, r.db.SQL("SELECT id FROM starling.files"))
	require.Equal(t, "quota_exceeded", ben.announce("video", 0).get(t, "code"))
}

func TestAFileLivesWhileAMessageListsIt(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, withFiles)
	r.add("chat:1", "ann", "ben", "cid")
	ann, ben := r.connect(0, "ann"), r.connect(0, "ben")
	call := func(method, path, body string) { r.gws[0].retried(method, path, body).ok(&struct{}{}) }
	const messages = "/v1/channels/chat:1/messages"
	share := func(size int) (id, mid string) {
		id = r.upload(ben, "a", photo(size)).ID
		return id, r.write("chat:1", "", listing(id))
	}
	requireGone := func(id, mid string, end func()) {
		t.Helper()
		url := result[fileReply](t, ann.file(id, mid)).URL
		end()
		r.gws[0].transfer("GET", url, nil).problem(404, "not_found")
		require.Equal(t, "not_found", ann.file(id, mid).get(t, "code"))
	}
	deleted, mid := share(40 * postgres.PartBytes)
	requireGone(deleted, mid, func() { call("DELETE", messages+"/"+mid, "") })
	require.Equal(t, "not_found", ben.file(deleted, "").get(t, "code"), "also for its uploader")
	dropped, edited := share(1)
	added := r.upload(ben, "a", photo(2)).ID
	requireGone(dropped, edited, func() { call("PUT", messages+"/"+edited, `{"payload":`+listing(added)+"}") })
	twice, first := share(3)
	second := r.write("chat:1", "", listing(twice))
	requireGone(twice, first, func() { call("DELETE", messages+"/"+first, "") })
	unsent, stolen := r.upload(ben, "a", photo(4)), r.upload(ann, "a", photo(5))
	r.write("chat:1", "", `{"text":"`+unsent.ID+`","files":[{"id":"`+stolen.ID+`"}]}`)
	_, expired := share(6)

	// A gateway without the rule stores these, behind many others.
	unhinted, byEdit := r.upload(ben, "a", photo(7)).ID, r.upload(ben, "a", photo(8)).ID
	old := r.write("chat:1", "", "1")
	r.gws[0].Stop()
	r.db.SQL(fmt.Sprintf(`UPDATE starling.messages SET at = at - interval '1 year' WHERE mid = '%s';
		UPDATE starling.messages SET at = at - interval '9 days' WHERE mid = '%s';
		INSERT INTO starling.messages SELECT 'm' || n, 'chat:1', now() - interval '30 minutes',
			1, n, 'chat', 'cid', NULL, '1', 0
		FROM generate_series(1, 2500) n`, expired, old))
	withRule := r.edit
	r.edit = chain(withRule, func(c *gateway.Config, _ *gateway.Options) { c.History.Rules[0].Files = false })
	r.start(1)
	withoutHint := r.write("chat:1", "", listing(unhinted))
	call("PUT", messages+"/"+old, `{"payload":`+listing(byEdit)+"}")
	require.Equal(t, photo(3), r.download(r.connect(0, "ann"), twice, second), "earlier files stay readable")
	eventually(t, func() bool { return len(r.db.SQL("SELECT 1 FROM starling.messages WHERE mid = '"+expired+"'")) == 0 }, "expiry")
	r.gws[0].Stop()
	r.edit = withRule
	r.start(1)
	ann, ben = r.connect(0, "ann"), r.connect(0, "ben")
	r.awaitFiles(added, twice, unhinted, byEdit)
	require.Equal(t, photo(7), r.download(ann, unhinted, withoutHint))

	annsFile := r.upload(ann, "a", photo(9)).ID
	var anns struct{ MID string }
	r.gws[0].api("POST", "/v1/channels/chat:1/publish", `{"type":"chat","from":"ann","payload":`+listing(annsFile)+"}").ok(&anns)
	requireGone(twice, second, func() { call("DELETE", "/v1/members/ben/messages", "") })
	r.db.SQL("DELETE FROM starling.messages WHERE sender = 'cid'")
	requireGone(annsFile, anns.MID, func() { call("DELETE", messages, "") })
	r.awaitFiles()
}

func TestAChangeOnAnOverlappingInstanceDecidesWhichFilesAreServed(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, withFiles)
	r.add("chat:1", "ann", "ben")
	old, ann, ben := r.gws[0], r.connect(0, "ann"), r.connect(0, "ben")
	dropped, added := r.upload(ben, "a", photo(1)).ID, r.upload(ben, "b", photo(2)).ID
	mid := r.write("chat:1", "", listing(dropped))
	url := result[fileReply](t, ann.file(dropped, mid)).URL
	r.start(1)
	eventually(t, func() bool { return old.isChangePartial("PUT") }, "the overlap")
	r.gws[0].retried("PUT", "/v1/channels/chat:1/messages/"+mid, `{"payload":`+listing(added)+"}").ok(&struct{}{})
	eventually(t, func() bool { return r.db.SQL("SELECT rev FROM starling.messages WHERE mid = '" + mid + "'")[0] == "1" }, "the row")
	old.transfer("GET", url, nil).problem(404, "not_found")
	require.Equal(t, photo(2), r.download(ann, added, mid))
}

func TestReadersGetAFileBeforeTheRowOfItsMessage(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2, withFiles)
	r.add("chat:1", "ann", "ben")
	file := r.upload(r.connect(0, "ben"), "a", photo(10))
	r.db.SQL("ALTER TABLE starling.progress ADD CONSTRAINT away CHECK (false) NOT VALID")
	var sent struct{ MID string }
	r.gws[0].api("POST", "/v1/channels/chat:1/publish", `{"type":"chat","from":"ben","payload":`+listing(file.ID)+"}").ok(&sent)
	require.Equal(t, photo(10), r.download(r.connect(1, "ann"), file.ID, sent.MID))
	r.db.SQL("ALTER TABLE starling.progress DROP CONSTRAINT away")
	r.awaitRow(sent.MID)
	require.Equal(t, []string{file.ID}, r.db.SQL("SELECT id FROM starling.file_uses"))
}

func TestRefusedDownloadsComeBackAtDifferentTimes(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, withFiles)
	r.add("chat:1", "ben")
	ben := r.connect(0, "ben")
	url := result[fileReply](t, ben.file(r.upload(ben, "a", photo(10)).ID, "")).URL
	r.db.SQL("ALTER TABLE starling.file_parts RENAME TO away")
	delays := make(map[string]bool)
	for range 40 {
		refused := r.gws[0].transfer("GET", url, nil)
		refused.problem(503, "unavailable")
		delays[refused.Header.Get("Retry-After")] = true
	}
	require.Greater(t, len(delays), 1)
	require.Subset(t, []string{"2", "3", "4", "5"}, slices.Collect(maps.Keys(delays)))
}

// beginPut sends the header of a PUT on a connection of its own.
func beginPut(t *testing.T, address, url string, size int) net.Conn {
	t.Helper()
	conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", address)
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	_, err = fmt.Fprintf(conn, "PUT /%s HTTP/1.1\r\nHost: gateway\r\nContent-Length: %d\r\n\r\n", url, size)
	require.NoError(t, err)
	return conn
}

func statusOn(t *testing.T, conn net.Conn) int {
	t.Helper()
	response, err := http.ReadResponse(bufio.NewReader(conn), nil)
	require.NoError(t, err)
	defer response.Body.Close()
	return response.StatusCode
}

func TestAStalledUploadHoldsUpNobodyAndCannotReplaceItsRepetition(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2, withFiles)
	r.add("chat:1", "ben")
	ben, content := r.connect(0, "ben"), photo(3*postgres.PartBytes)
	upload := result[fileReply](t, ben.announce("a", len(content)))
	stalled := beginPut(t, r.gws[0].Address(), upload.URL, len(content))
	_, err := stalled.Write(content[:postgres.PartBytes+1])
	require.NoError(t, err)
	eventually(t, func() bool { return len(r.db.SQL("SELECT n FROM starling.file_parts")) == 1 }, "the first part")

	url := result[fileReply](t, ben.file(r.upload(ben, "b", content).ID, "")).URL
	var downloads sync.WaitGroup
	for range 60 { // more than a member's share
		downloads.Go(func() { require.Len(t, r.gws[0].transfer("GET", url, nil).Body, len(content)) })
	}
	downloads.Wait()
	r.gws[1].transfer("PUT", upload.URL, bytes.NewReader(content)).ok(&fileReply{})
	_, err = stalled.Write(make([]byte, 2*postgres.PartBytes-1))
	require.NoError(t, err)
	require.Equal(t, http.StatusServiceUnavailable, statusOn(t, stalled))
	require.True(t, bytes.Equal(content, r.download(ben, upload.ID, "")))
}

func TestTurningOnFilesUnderLoad(t *testing.T) {
	t.Parallel()
	r, rollOut := startRollout(t, withFiles)
	r.add("chat:1", "ben")
	require.Equal(t, "bad_request", r.connect(0, "ben").announce("a", 1).get(t, "code"))
	old := r.gws
	r.gws = []*server{rollOut()}
	ben, mids := r.connect(0, "ben"), map[string]string{}
	var ids []string
	for i := range 40 {
		if i == 15 || i == 25 {
			old[i/20].Stop()
		}
		id := r.upload(ben, "a", photo(i)).ID
		ids, mids[id] = append(ids, id), r.write("chat:1", "", `{"files":[null,{"id":"\u0000"},{"id":"`+id+`","preview":7}]}`)
	}
	r.awaitFiles(ids...)
	for i, id := range ids {
		require.Equal(t, photo(i), r.download(ben, id, mids[id]))
	}
}

func TestADrainWaitsForTransfers(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2, withFiles, set(`drain={deregister: 0s, window: 10m}`))
	r.add("chat:1", "ben")
	upload := result[fileReply](t, r.connect(1, "ben").announce("a", 2))
	put := beginPut(t, r.gws[0].Address(), upload.URL, 2)
	eventually(t, func() bool {
		return r.db.SQL("SELECT attempt FROM starling.files WHERE id = '" + upload.ID + "'")[0] == "1"
	}, "the PUT")
	isDrained := func() bool { return r.gws[0].DrainStatus().Phase == "drained" }
	r.gws[0].StartDrain(gateway.DrainRequest{Reason: "test"})
	require.Never(t, isDrained, time.Second, 20*time.Millisecond)
	_, err := put.Write([]byte("hi"))
	require.NoError(t, err)
	require.Equal(t, http.StatusOK, statusOn(t, put))
	eventually(t, isDrained, "the end of the drain")
}

// The server's own timeouts, for reading a request and for answering it, are 1 s and 21 s here.
func TestATransferOnlyTimesOutWhenItStalls(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, withFiles, set(`connection={handshakeTimeout: 1s, heartbeat: 2s}`))
	r.add("chat:1", "ben")
	const size = 110
	ben := r.connect(0, "ben")
	slowURL, stalledURL := result[fileReply](t, ben.announce("a", size)).URL, result[fileReply](t, ben.announce("b", size)).URL
	address := r.runListening()

	slow, stalled := beginPut(t, address, slowURL, size), beginPut(t, address, stalledURL, size)
	for range size {
		time.Sleep(200 * time.Millisecond)
		_, err := slow.Write([]byte("x"))
		require.NoError(t, err)
	}
	require.Equal(t, http.StatusOK, statusOn(t, slow))
	require.Equal(t, http.StatusServiceUnavailable, statusOn(t, stalled))
}

// nginx sends "Connection: close", and reads no faster than its client.
func TestTheEndOfADownloadWaitsForASlowProxy(t *testing.T) {
	t.Parallel()
	r, content := startRooms(t, 1, withFiles), photo(1_000_000)
	r.add("chat:1", "ben")
	ben := r.connect(0, "ben")
	url := result[fileReply](t, ben.file(r.upload(ben, "a.png", content).ID, "")).URL
	conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", r.runListening())
	require.NoError(t, err)
	defer conn.Close()
	_, err = fmt.Fprintf(conn, "GET /%s HTTP/1.0\r\n\r\n", url)
	require.NoError(t, err)
	time.Sleep(9 * time.Second)
	got, err := io.ReadAll(conn)
	require.NoError(t, err)
	require.True(t, bytes.HasSuffix(got, content))
}

// A proxy reads megabytes at once, and then nothing until its client has caught up. A transfer may
// stall for 4 s here.
func TestADownloadWaitsWhileItsClientReadsWhatIsBuffered(t *testing.T) {
	t.Parallel()
	r, content := startRooms(t, 1, withFiles), photo(12<<20)
	r.add("chat:1", "ben")
	ben := r.connect(0, "ben")
	url := result[fileReply](t, ben.file(r.upload(ben, "a.png", content).ID, "")).URL
	r.edit = chain(r.edit, set(`connection.heartbeat=1s`))
	address := r.runListening()
	get := func(first int64) io.Reader {
		conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", address)
		require.NoError(t, err)
		t.Cleanup(func() { _ = conn.Close() })
		require.NoError(t, conn.(*net.TCPConn).SetReadBuffer(64<<10))
		_, err = fmt.Fprintf(conn, "GET /%s HTTP/1.0\r\n\r\n", url)
		require.NoError(t, err)
		_, err = io.CopyN(io.Discard, conn, first)
		require.NoError(t, err)
		return conn
	}
	stalled, proxy := get(1), get(4<<20)
	time.Sleep(10 * time.Second)
	rest, err := io.ReadAll(proxy)
	require.NoError(t, err)
	require.True(t, bytes.HasSuffix(rest, content[4<<20:]))
	rest, _ = io.ReadAll(stalled)
	require.Less(t, len(rest), len(content), "a client that has read nothing gets no such time")
}

// runListening replaces the gateway with one that has its own HTTP server, and returns its address.
func (r *roomsTest) runListening() string {
	r.gws[0].Stop()
	c, book, opts := valid(), new(logBook), new(gateway.Options)
	r.edit(&c, opts)
	logged(r.t, book, slog.LevelInfo)(&c, opts)
	c.Listen, c.AdminListen, c.Drain.Deregister = "127.0.0.1:0", "127.0.0.1:0", "0s"
	var running sync.WaitGroup
	running.Go(func() { _ = gateway.Run(r.t.Context(), c, opts.Logger) })
	r.t.Cleanup(running.Wait)
	return book.await("gateway started")["clients"].(string)
}
