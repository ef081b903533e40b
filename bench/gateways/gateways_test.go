package gateways_test

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/bench/gateways"
	"github.com/starling-realtime/starling/gateway/base/overview"
)

func TestMain(m *testing.M) {
	if len(os.Args) > 2 && os.Args[1] == "fake-gateway" {
		fmt.Println(fakeGateway(os.Args[2], os.Args[3:]))
		os.Exit(1)
	}
	os.Exit(m.Run())
}

// fakeGateway serves the admin port. The first one, which creates the folder, pretends to be
// another process that has taken the port, and then fails as a gateway would.
func fakeGateway(folder string, args []string) error {
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.ParseErrorsAllowlist.UnknownFlags = true
	admin := flags.String("admin-listen", "", "")
	if err := flags.Parse(args); err != nil {
		return err
	}
	isFirst := os.Mkdir(folder, 0o700) == nil
	var polls atomic.Int32
	server := &http.Server{Addr: *admin, ReadHeaderTimeout: time.Minute}
	server.Handler = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if !isFirst {
			w.Header().Set(overview.PIDHeader, strconv.Itoa(os.Getpid()))
			_, _ = io.WriteString(w, "own")
		} else if polls.Add(1) == 3 {
			_, err := net.Listen("tcp", *admin)
			fmt.Println(err)
			os.Exit(1)
		}
	})
	return server.ListenAndServe()
}

func TestStartNeverTakesAnotherProcessForItsGateway(t *testing.T) {
	program, err := os.Executable()
	require.NoError(t, err)
	set, err := gateways.Start(t.Context(), 1, []string{program, "fake-gateway", filepath.Join(t.TempDir(), "first")}, nil)
	require.NoError(t, err)
	defer set.Close()
	response, err := http.Get("http://" + set.All[0].Admin)
	require.NoError(t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	require.Equal(t, "own", string(text))
}
