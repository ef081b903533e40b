package admin

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"unicode/utf8"

	"github.com/starling-realtime/starling/gateway/edge/backend"
	"github.com/starling-realtime/starling/gateway/edge/drain"
	"github.com/starling-realtime/starling/gateway/mesh/ask"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

// askDrain starts or cancels a drain.
const askDrain ask.Kind[drainRequest, drainReply] = "gateway.drain"

// dashboardReason is the reason that clients and logs get for changes from the dashboard.
const dashboardReason = "requested on the dashboard"

// A drainRequest selects a gateway by its boot ID. The others ignore it.
type drainRequest struct {
	Boot   string `json:"boot"`
	Cancel bool   `json:"cancel"`
}

type drainReply struct {
	Done  bool   `json:"done"`
	Error string `json:"error,omitempty"`
}

// dashboardActions adds the endpoints that change something. They require spec.uiActions.
func (a *Admin) dashboardActions(mux *http.ServeMux) {
	// Other pages must not trigger changes through the browser of an authorized person.
	sameOrigin := http.NewCrossOriginProtection()
	change := func(pattern string, handler http.HandlerFunc) {
		mux.Handle(pattern, a.onlyViewers(func(w http.ResponseWriter, r *http.Request) {
			switch err := sameOrigin.Check(r); {
			case !a.opts.Changes:
				writeProblem(w, http.StatusForbidden, "changes are disabled: set spec.uiActions to true")
			case err != nil:
				writeProblem(w, http.StatusForbidden, "cross-origin request not allowed")
			default:
				handler(w, r)
			}
		}))
	}
	change("POST /ui/api/drain", a.postUIDrain)
	change("POST /ui/api/disconnect", a.postUIDisconnect)
	change("POST /ui/api/publish", a.postUIPublish)
}

// postUIDrain starts or cancels a drain on any gateway of the cluster.
func (a *Admin) postUIDrain(w http.ResponseWriter, r *http.Request) {
	var q drainRequest
	if err := readAction(w, r, &q); err != nil || q.Boot == "" {
		writeProblem(w, http.StatusBadRequest, `body must be {"boot": "ID", "cancel": false}`)
		return
	}
	var answer drainReply
	missing, err := backend.Each(r.Context(), a.opts.Backend, askDrain, q, func(a drainReply) {
		if a.Done || a.Error != "" {
			answer = a
		}
	})
	switch {
	case err != nil:
		writeProblem(w, http.StatusServiceUnavailable, err.Error())
	case answer.Done:
		action := "drain"
		if q.Cancel {
			action = "cancel drain"
		}
		a.audit(r, action, "boot", q.Boot)
		writeJSON(w, http.StatusOK, answer)
	case answer.Error != "":
		writeProblem(w, http.StatusConflict, answer.Error)
	case len(missing) > 0:
		writeProblem(w, http.StatusServiceUnavailable,
			fmt.Sprintf("%s did not respond: %s", missing[0].Gateway, missing[0].Reason))
	default:
		writeProblem(w, http.StatusNotFound, "gateway not found: boot "+q.Boot)
	}
}

// handleDrain handles [askDrain]. Like drains started with POST /drain, the drain cancels itself
// unless it is renewed.
func (a *Admin) handleDrain(q drainRequest) drainReply {
	switch {
	case q.Boot != a.opts.Boot.String():
		return drainReply{}
	case !q.Cancel:
		a.opts.Drainer.Start(a.ctx, drain.Request{Reason: dashboardReason, Lease: defaultLease})
	default:
		if err := a.opts.Drainer.Cancel(); err != nil {
			return drainReply{Error: err.Error()}
		}
	}
	return drainReply{Done: true}
}

// postUIDisconnect closes a member's connections on all gateways.
func (a *Admin) postUIDisconnect(w http.ResponseWriter, r *http.Request) {
	var body struct {
		Member string `json:"member"`
	}
	err := readAction(w, r, &body)
	if err := cmp.Or(err, hub.CheckName("member id", body.Member)); err != nil {
		writeProblem(w, http.StatusBadRequest, `body must be {"member": "ID"}: `+err.Error())
		return
	}
	done, err := a.opts.Backend.Disconnect(r.Context(), body.Member, dashboardReason)
	if err != nil {
		writeProblem(w, http.StatusServiceUnavailable, err.Error())
		return
	}
	a.audit(r, "disconnect member", "member", body.Member, "connections", done.Disconnected)
	writeJSON(w, http.StatusOK, done)
}

// readAction decodes a small JSON body.
func readAction(w http.ResponseWriter, r *http.Request, into any) error {
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxAdminBody))
	if err != nil {
		return fmt.Errorf("body is incomplete or over the limit of %d bytes", maxAdminBody)
	}
	if !utf8.Valid(body) {
		return errors.New("body is not valid UTF-8")
	}
	protocol.RepairSurrogates(body)
	decoder := json.NewDecoder(bytes.NewReader(body))
	if err := decoder.Decode(into); err != nil {
		return errors.New("invalid JSON body")
	}
	if _, err := decoder.Token(); !errors.Is(err, io.EOF) {
		return errors.New("invalid JSON body: unexpected data after the object")
	}
	return nil
}
