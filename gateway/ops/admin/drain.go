package admin

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/starling-realtime/starling/gateway/edge/drain"
	"github.com/starling-realtime/starling/hub"
)

// defaultLease is the time after which a drain cancels itself unless it is renewed, in case whoever
// started it forgot about it.
const defaultLease = 10 * time.Minute

// Limits for requests on the admin port.
const (
	maxWindowSeconds = 3600
	maxLeaseSeconds  = 86_400
	maxAdminBody     = 4 << 10
)

// drainBody is the body of POST /drain. The body and all its fields are optional.
type drainBody struct {
	Reason        *string `json:"reason"`
	WindowSeconds *int    `json:"windowSeconds"`
	LeaseSeconds  *int    `json:"leaseSeconds"`
}

// drainResponse is the response of POST /drain. Began is false if a drain was already in progress.
type drainResponse struct {
	Began bool `json:"began"`
	drain.Status
}

func (a *Admin) getDrain(w http.ResponseWriter, _ *http.Request) {
	writeJSON(w, http.StatusOK, a.opts.Drainer.Status())
}

func (a *Admin) postDrain(w http.ResponseWriter, r *http.Request) {
	req, err := parseDrain(http.MaxBytesReader(w, r.Body, maxAdminBody))
	if err != nil {
		const example = `{"reason": "text", "windowSeconds": 30, "leaseSeconds": 600}`
		http.Error(w, "body must be empty or like "+example+": "+err.Error(), http.StatusBadRequest)
		return
	}
	began := a.opts.Drainer.Start(a.ctx, req) //nolint:contextcheck // outlives the request
	answer := drainResponse{Began: began, Status: a.opts.Drainer.Status()}
	status := http.StatusOK
	if answer.Began {
		a.audit(r, "drain", "boot", a.opts.Boot.String(), "reason", req.Reason)
		status = http.StatusAccepted
	}
	writeJSON(w, status, answer)
}

// parseDrain parses the body of POST /drain.
func parseDrain(body io.Reader) (drain.Request, error) {
	decoder := json.NewDecoder(body)
	decoder.DisallowUnknownFields()
	var in drainBody
	if err := decoder.Decode(&in); err != nil && !errors.Is(err, io.EOF) {
		return drain.Request{}, errors.New(strings.TrimPrefix(err.Error(), "json: "))
	}
	if _, err := decoder.Token(); !errors.Is(err, io.EOF) {
		return drain.Request{}, errors.New("unexpected data after the object")
	}
	req := drain.Request{Reason: "requested on the admin port", Lease: defaultLease}
	if in.Reason != nil {
		if err := hub.CheckName("reason", *in.Reason); err != nil {
			return drain.Request{}, err
		}
		req.Reason = *in.Reason
	}
	errs := []error{
		setSeconds(&req.Window, "windowSeconds", in.WindowSeconds, maxWindowSeconds),
		setSeconds(&req.Lease, "leaseSeconds", in.LeaseSeconds, maxLeaseSeconds),
	}
	return req, errors.Join(errs...)
}

func setSeconds(to *time.Duration, field string, seconds *int, limit int) error {
	if seconds == nil {
		return nil
	}
	if *seconds < 1 || *seconds > limit {
		return fmt.Errorf("%s is %d: must be 1 to %d", field, *seconds, limit)
	}
	*to = time.Duration(*seconds) * time.Second
	return nil
}

func (a *Admin) deleteDrain(w http.ResponseWriter, r *http.Request) {
	if err := a.opts.Drainer.Cancel(); err != nil {
		http.Error(w, err.Error(), http.StatusConflict)
		return
	}
	a.audit(r, "cancel drain", "boot", a.opts.Boot.String())
	writeJSON(w, http.StatusOK, a.opts.Drainer.Status())
}
