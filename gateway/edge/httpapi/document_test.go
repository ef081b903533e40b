package httpapi_test

import (
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/edge/httpapi"
	"github.com/starling-realtime/starling/gateway/edge/httpapi/apitest"
)

// The document has exactly the registered operations.
func TestDocumentMatchesOperations(t *testing.T) {
	documented, err := apitest.Operations()
	require.NoError(t, err)
	require.Equal(t, httpapi.OperationIDs(), documented)
}

func TestDocumentHasAllCodes(t *testing.T) {
	var d struct {
		OpenAPI    string
		Components struct {
			Schemas struct {
				Problem struct {
					Properties struct {
						Code struct{ Enum []httpapi.Code }
					}
				}
			}
		}
	}
	require.NoError(t, json.Unmarshal(httpapi.Document(), &d))
	require.Equal(t, "3.1.0", d.OpenAPI)
	var codes []httpapi.Code
	for _, k := range httpapi.Kinds() {
		codes = append(codes, k.Code)
	}
	require.Equal(t, codes, d.Components.Schemas.Problem.Properties.Code.Enum)
}

// Every documented path has a handler. Without API keys, all operations return 403, except those
// for the documents.
func TestDocumentedPathsAreRouted(t *testing.T) {
	api := httpapi.New(httpapi.Options{Limits: httpapi.Limits{RequestsPerSecond: 1}})
	documented, err := apitest.Operations()
	require.NoError(t, err)
	for route, id := range documented {
		method, path, _ := strings.Cut(route, " ")
		path = strings.NewReplacer("{channel}", "c", "{member}", "m", "{mid}", "x").Replace(path)
		r, w := httptest.NewRequestWithContext(t.Context(), method, path, nil), httptest.NewRecorder()
		api.ServeHTTP(w, r)
		want := http.StatusForbidden
		switch id {
		case "streamEvents", "putBytes", "getBytes":
			continue // served and tested by package gateway
		case "getDocument":
			want = http.StatusOK
			require.JSONEq(t, string(httpapi.Document()), w.Body.String())
		case "getFrameSchema":
			want = http.StatusOK
			require.JSONEq(t, string(httpapi.FrameSchema()), w.Body.String())
		}
		require.Equal(t, want, w.Code, route)
		require.NoError(t, apitest.Check(r, nil, w.Code, w.Header(), w.Body.Bytes()), route)
	}
}

// Check must detect deviations from the document.
func TestCheckDetectsDeviations(t *testing.T) {
	r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/v1/channels", nil)
	header := func(kind string) http.Header { return http.Header{"Content-Type": {kind}} }
	require.NoError(t, apitest.Check(r, nil, 200, header("application/json"), []byte(`{"channels":[]}`)))
	for want, err := range map[string]error{
		"missing property":                   apitest.Check(r, nil, 200, header("application/json"), []byte(`{}`)),
		"undocumented status 418":            apitest.Check(r, nil, 418, header("application/json"), nil),
		`status 200 with Content-Type "x/y"`: apitest.Check(r, nil, 200, header("x/y"), nil),
	} {
		require.ErrorContains(t, err, want)
	}
	post := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/v1/channels/c/publish", nil)
	err := apitest.Check(post, []byte(`{"tipe":"x"}`), 200, header("application/json"),
		[]byte(`{"channel":"c","mid":"m"}`))
	require.ErrorContains(t, err, "accepted an undocumented request")
}

// The document has every query parameter that the handlers read. Check covers the fields of bodies.
func TestDocumentHasAllParameters(t *testing.T) {
	type parameter struct{ Name, In string }
	var d struct {
		Paths      map[string]map[string]struct{ Parameters []parameter }
		Components struct{ Parameters map[string]parameter }
	}
	require.NoError(t, json.Unmarshal(httpapi.Document(), &d))
	events, others := d.Paths["/v1/events"]["get"].Parameters, slices.Collect(maps.Values(d.Components.Parameters))
	// These are only for /ws, which docs/protocol.md describes.
	events = append(events, parameter{"offsets", "query"}, parameter{"answers", "query"})
	delete(d.Paths, "/v1/events")
	for _, methods := range d.Paths {
		for _, op := range methods {
			others = append(others, op.Parameters...)
		}
	}
	reads := regexp.MustCompile(`[qQ]uery(?:\(\))?(?:\.Get\(|\.Has\(|\[)"(\w+)"`)
	for folder, documented := range map[string][]parameter{".": others, "../session": events, "../../auth": events} {
		files, err := filepath.Glob(folder + "/*.go")
		require.NoError(t, err)
		found := 0
		for _, file := range slices.DeleteFunc(files, func(f string) bool { return strings.HasSuffix(f, "_test.go") }) {
			text, err := os.ReadFile(file)
			require.NoError(t, err)
			for _, read := range reads.FindAllStringSubmatch(string(text), -1) {
				found++
				require.Contains(t, documented, parameter{read[1], "query"}, file)
			}
		}
		require.NotZero(t, found, folder)
	}
}

// Code generators turn an object without properties or additionalProperties into an empty type.
func TestDocumentHasNoEmptyObjects(t *testing.T) {
	var walk func(path string, node any)
	walk = func(path string, node any) {
		list, _ := node.([]any)
		for _, item := range list {
			walk(path, item)
		}
		fields, _ := node.(map[string]any)
		for name, field := range fields {
			walk(path+"/"+name, field)
		}
		if fields["type"] == "object" {
			require.True(t, fields["properties"] != nil || fields["additionalProperties"] != nil, path)
		}
	}
	var document any
	require.NoError(t, json.Unmarshal(httpapi.Document(), &document))
	walk("", document)
}
