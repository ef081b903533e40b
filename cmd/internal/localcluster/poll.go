package localcluster

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"time"

	"github.com/starling-realtime/starling/gateway/base/overview"
)

const (
	readyInterval = 200 * time.Millisecond
	pollTimeout   = 2 * time.Second
	// statusEvery is the number of readiness polls per status poll, which is more expensive.
	statusEvery = 5
	// maxMisses is the number of consecutive polls without an answer after which a gateway counts
	// as not ready. A busy machine may miss a few.
	maxMisses = 3
	// maxStatusBytes is the maximum size of a status response.
	maxStatusBytes = 1 << 20
)

// An adminClient polls gateways. It is safe for concurrent use.
type adminClient struct{ http *http.Client }

func newAdminClient() adminClient {
	dialer := &net.Dialer{Timeout: pollTimeout}
	// Gateways are on this machine, so ignore any proxy set in the environment.
	transport := &http.Transport{DialContext: dialer.DialContext, MaxIdleConnsPerHost: 1}
	return adminClient{&http.Client{Timeout: pollTimeout, Transport: transport}}
}

func (c adminClient) close() { c.http.CloseIdleConnections() }

// ready reports whether the gateway accepts clients. It returns an error if the gateway does not
// respond.
func (c adminClient) ready(ctx context.Context, address string, pid int) (bool, error) {
	response, err := c.get(ctx, address, pid, "/readyz")
	if err != nil {
		return false, err
	}
	defer response.Body.Close()
	_, err = io.Copy(io.Discard, io.LimitReader(response.Body, maxStatusBytes))
	return response.StatusCode == http.StatusOK, err
}

func (c adminClient) status(ctx context.Context, address string, pid int) (*overview.Gateway, error) {
	response, err := c.get(ctx, address, pid, "/status")
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("/status returned %s", response.Status)
	}
	g := new(overview.Gateway)
	err = json.NewDecoder(io.LimitReader(response.Body, maxStatusBytes)).Decode(g)
	return g, err
}

// get only returns responses of the process with this ID.
func (c adminClient) get(ctx context.Context, address string, pid int, path string) (*http.Response, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+path, nil)
	if err != nil {
		return nil, err
	}
	response, err := c.http.Do(request)
	if err != nil {
		return nil, err
	}
	if response.Header.Get(overview.PIDHeader) != strconv.Itoa(pid) {
		_ = response.Body.Close()
		return nil, fmt.Errorf("another process listens at %s", address)
	}
	return response, nil
}
