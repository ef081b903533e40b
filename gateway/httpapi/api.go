// Package httpapi implements the HTTP API below /v1, with which backends publish, send events to
// members, query channels and members, and disconnect members. It validates requests and passes
// them to a [Backend], the gateway.
//
// Every request requires an API key. Errors are RFC 9457 problems with one of the codes in [Kinds].
// Requests with unknown fields are rejected to catch typos. Responses may get new fields.
// [Document] returns the OpenAPI document.
//
// The API is not for browsers, because keys must stay secret: there are no CORS headers.
package httpapi

import (
	_ "embed"
	"errors"
	"log/slog"
	"net/http"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/telemetry"
)

// Options configure [New]. Backend is required.
type Options struct {
	Backend Backend
	// CheckKey returns an API key, or nil if it is unknown. Without CheckKey, the API is disabled.
	CheckKey func(key string) *auth.APIKey
	Limits   Limits
	// Logger logs disconnects and the first use of each key. Default: no logs.
	Logger *slog.Logger
	// ClientLogger logs requests at debug level, authentication and rate limit errors at info level,
	// and internal errors. Callers can cause any number of these logs. Default: Logger.
	ClientLogger *slog.Logger
	// Registerer registers the starling_api_* metrics. Optional.
	Registerer prometheus.Registerer
}

// Limits apply to requests.
type Limits struct {
	// RequestBytes limits a request body.
	RequestBytes int
	// PayloadBytes limits the payload of an event.
	PayloadBytes int
	// BatchMessages limits the messages of a batch.
	BatchMessages int
	// RequestsPerSecond limits each API key. Each message of a batch counts as a request. The burst is
	// as large as one second's requests or BatchMessages, whichever is more.
	RequestsPerSecond int
}

// MaxPage and DefaultPage are the maximum and default number of entries on a page of a list.
const (
	MaxPage     = 1000
	DefaultPage = 100
)

// An operation is an endpoint of the API.
type operation struct {
	// id is the name in the OpenAPI document, metrics and logs.
	id, method, path string
	// needs is the action that the key must allow.
	needs auth.Action
	serve func(*API, *call) (any, error)
}

// operations returns all operations that require a key.
func operations() []operation {
	return slices.Concat(publishOperations(), channelOperations(), changeOperations(), openOperations(),
		memberOperations(), membershipOperations())
}

// An API handles requests. It is safe for concurrent use.
type API struct {
	opts    Options
	logger  *slog.Logger
	clients *slog.Logger
	metrics *metrics
	rates   rates
	mux     *http.ServeMux
}

// New returns the handler for /v1 and everything below.
func New(opts Options) *API {
	a := &API{opts: opts, logger: opts.Logger, metrics: newMetrics(opts.Registerer), mux: http.NewServeMux()}
	if a.logger == nil {
		a.logger = slog.New(slog.DiscardHandler)
	}
	if a.clients = opts.ClientLogger; a.clients == nil {
		a.clients = a.logger
	}
	a.rates.init(opts.Limits)
	for _, op := range operations() {
		a.mux.HandleFunc(op.method+" "+op.path, func(w http.ResponseWriter, r *http.Request) { a.serve(w, r, op) })
	}
	a.mux.HandleFunc("GET "+DocumentPath, serveDocument)
	a.rejectOthers()
	return a
}

// rejectOthers registers handlers for unknown paths and for unsupported methods of known paths.
func (a *API) rejectOthers() {
	methods := map[string][]string{DocumentPath: {http.MethodGet, http.MethodHead}}
	for _, op := range operations() {
		methods[op.path] = append(methods[op.path], op.method)
		if op.method == http.MethodGet {
			methods[op.path] = append(methods[op.path], http.MethodHead)
		}
	}
	for path, allowed := range methods {
		a.mux.HandleFunc(path, func(w http.ResponseWriter, r *http.Request) {
			a.reject(w, r, &Problem{
				Code: CodeMethodNotAllowed, Detail: r.Method + " is not supported for this path", allow: allowed,
			})
		})
	}
	for _, path := range []string{"/v1", "/"} {
		a.mux.HandleFunc(path, func(w http.ResponseWriter, r *http.Request) {
			a.reject(w, r, Problemf(CodeNotFound, "path not found: see %s", DocumentPath))
		})
	}
}

// A call is a request in progress.
type call struct {
	*http.Request
	w      http.ResponseWriter
	key    *auth.APIKey
	caller Caller
	limits Limits
}

func (a *API) serve(w http.ResponseWriter, r *http.Request, op operation) {
	begin := time.Now()
	c := &call{Request: r, w: w, limits: a.opts.Limits}
	response, err := a.handle(c, op)
	if problem := a.Record(r, op.id, c.caller.Key, err, time.Since(begin)); problem != nil {
		problem.Write(w)
	} else {
		writeJSON(w, "application/json", http.StatusOK, response)
	}
}

// Record counts and logs a request, at info level if the caller is unauthorized or over its rate
// limit. key is the name of the caller's key, or empty. If err is not nil, Record returns the
// problem to respond with.
func (a *API) Record(r *http.Request, operation, key string, err error, took time.Duration) *Problem {
	level, status, code := slog.LevelDebug, http.StatusOK, ""
	problem := a.problemOf(err, operation)
	if problem != nil {
		status, code = problem.Status(), string(problem.Code)
	}
	a.metrics.observe(operation, key, status, took, telemetry.IncomingID(r.Context()))
	switch status {
	case http.StatusUnauthorized, http.StatusForbidden, http.StatusTooManyRequests:
		level = slog.LevelInfo
	default:
	}
	a.clients.LogAttrs(r.Context(), level, "api request", slog.String("operation", operation), slog.String("key", key),
		slog.Int("status", status), slog.String("code", code), slog.String("address", r.RemoteAddr),
		slog.Duration("took", took))
	return problem
}

// handle authorizes and executes a request. Cheap checks come first.
func (a *API) handle(c *call, op operation) (any, error) {
	if a.opts.CheckKey == nil {
		return nil, Problemf(CodeAPIDisabled,
			"the HTTP API is disabled: set spec.auth.apiKeysSecretRef")
	}
	token, given := Bearer(c.Request)
	c.key = a.opts.CheckKey(token)
	if !given || c.key == nil {
		return nil, Problemf(CodeUnauthorized, "a single Authorization: Bearer header with a valid API key is required")
	}
	c.caller.Key = c.key.Name
	if c.key.Use() {
		a.logger.Info("audit", "action", "first use of API key", "by", "API key "+c.key.Name, "address", c.RemoteAddr)
	}
	if !c.key.Allows(op.needs, "") {
		return nil, Problemf(CodeForbidden, "the API key %q does not allow %s", c.key.Name, op.id)
	}
	if problem := a.opts.Backend.Refuses(); problem != nil {
		return nil, problem
	}
	if op.id != opAppend {
		if err := a.Admit(c.caller.Key, 1); err != nil {
			return nil, err
		}
	}
	return op.serve(a, c)
}

// problemOf returns the problem to report for an error. Clients do not see internal errors.
func (a *API) problemOf(err error, operation string) *Problem {
	if err == nil {
		return nil
	}
	if problem, ok := errors.AsType[*Problem](err); ok {
		return problem
	}
	a.clients.Error("api request failed", "operation", operation, "error", err)
	return Problemf(CodeInternal, "internal error: see the gateway's log")
}

// reject responds to a request that matches no operation.
func (a *API) reject(w http.ResponseWriter, r *http.Request, problem *Problem) {
	a.Record(r, "none", "", problem, 0).Write(w)
}

// ServeHTTP implements [http.Handler]. It rejects paths that [http.ServeMux] would redirect,
// because a client that forgets to encode a name in a path could be redirected to another
// operation.
func (a *API) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if escaped := r.URL.EscapedPath(); escaped != "*" && !isClean(escaped) {
		a.reject(w, r,
			Problemf(CodeNotFound, `path has an empty segment, "." or "..": percent-encode names ("." as %%2E)`))
		return
	}
	a.mux.ServeHTTP(w, r)
}

func isClean(escaped string) bool {
	return path.Clean(escaped) == strings.TrimSuffix(escaped, "/")
}

// Bearer returns the bearer token of a request. It returns false if there is none or if there are
// several Authorization headers, because proxies and servers disagree about which one is valid.
func Bearer(r *http.Request) (key string, ok bool) {
	values := r.Header.Values("Authorization")
	if len(values) != 1 {
		return "", false
	}
	scheme, key, _ := strings.Cut(values[0], " ")
	return strings.TrimSpace(key), strings.EqualFold(scheme, "Bearer")
}

// DocumentPath is the path of the OpenAPI document. It requires no key.
const DocumentPath = "/v1/openapi.json"

// EventsPath is the path where clients receive server-sent events. The OpenAPI document describes
// it, but package gateway serves it because it requires a client's token, not an API key.
const EventsPath = "/v1/events"

//go:embed openapi.json
var document []byte

// Document returns the OpenAPI document. It must not be modified.
func Document() []byte { return document }

// OperationIDs returns the ids of all operations by method and path.
func OperationIDs() map[string]string {
	ids := map[string]string{
		http.MethodGet + " " + DocumentPath: "getDocument", http.MethodGet + " " + EventsPath: "streamEvents",
	}
	for _, op := range operations() {
		ids[op.method+" "+op.path] = op.id
	}
	return ids
}

func serveDocument(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	_, _ = w.Write(document)
}
