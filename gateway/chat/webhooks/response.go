package webhooks

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"
	"time"
)

// longestPause is the longest pause that an endpoint can ask for. One that is gone gets the same.
const longestPause = time.Hour

// A statusError is a response other than 2xx.
type statusError struct {
	status     string
	code       int
	retryAfter string // the header
	body       []byte
}

func (e *statusError) Error() string { return "endpoint returned " + e.status }

// statusOf returns the status of the response that has caused an error, or 0.
func statusOf(err error) int {
	if e, ok := errors.AsType[*statusError](err); ok {
		return e.code
	}
	return 0
}

func isTimeout(err error) bool { return errors.Is(err, context.DeadlineExceeded) }

// mayPass reports whether an error is likely to have nothing to do with the request's events.
func mayPass(err error) bool {
	return !mayBeBadEvent(err) && !isTimeout(err) && statusOf(err) != http.StatusGatewayTimeout
}

// refuses reports whether an error means that the endpoint will never accept the events. All other
// errors can be temporary.
func refuses(err error) bool {
	e, ok := errors.AsType[*statusError](err)
	if !ok || e.retryAfter != "" {
		return false
	}
	switch e.code {
	case http.StatusRequestTimeout, http.StatusTooEarly, http.StatusTooManyRequests, http.StatusGone:
		return false
	}
	return e.code/100 == 4
}

// mayBeBadEvent reports whether an error can mean that the endpoint works, but not for some event.
func mayBeBadEvent(err error) bool {
	e, ok := errors.AsType[*statusError](err)
	return refuses(err) || ok && e.code == http.StatusInternalServerError && e.retryAfter == ""
}

// refusesOneOf is like refuses for a request with a number of events. If there are several, "too
// large" says nothing about any of them.
func refusesOneOf(events int, err error) bool {
	return refuses(err) && (events == 1 || statusOf(err) != http.StatusRequestEntityTooLarge)
}

// asksToWait reports whether an error means that the endpoint wants no requests at all for now.
func asksToWait(err error) bool {
	return statusOf(err) == http.StatusTooManyRequests || pauseAfter(err, time.Now()) > 0
}

// pauseAfter returns how long to wait before the next request, or 0 if the endpoint did not say.
func pauseAfter(err error, now time.Time) time.Duration {
	e, ok := errors.AsType[*statusError](err)
	if !ok {
		return 0
	}
	if e.code == http.StatusGone {
		return longestPause
	}
	if seconds, err := strconv.ParseUint(e.retryAfter, 10, 32); err == nil {
		return min(time.Duration(seconds)*time.Second, longestPause)
	}
	if at, err := http.ParseTime(e.retryAfter); err == nil {
		return min(at.Sub(now), longestPause)
	}
	return 0
}

// failedIDs returns the IDs in a response like {"failed": ["ID"]}.
func failedIDs(err error) []string {
	var body struct {
		Failed []string `json:"failed"`
	}
	if e, ok := errors.AsType[*statusError](err); ok {
		_ = json.Unmarshal(e.body, &body) // any other body names none
	}
	return body.Failed
}
