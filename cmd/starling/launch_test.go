package main

import (
	"net"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/gatewaytest"
	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
)

// The launcher of all tests is tested here, where the program is at hand.
func TestLaunchCopesWithTakenPorts(t *testing.T) {
	t.Parallel()
	var nodes []*gatewaytest.Node
	for _, name := range []string{"clients", "admin", "mesh"} {
		nodes = append(nodes, gatewaytest.NewNode(t, name, program(t), "--anonymous"))
	}
	for _, address := range []string{nodes[0].Address(), nodes[1].Admin(), nodes[2].Mesh()} {
		listener, err := net.Listen("tcp", address)
		if err == nil { // otherwise, another process has taken it
			t.Cleanup(func() { _ = listener.Close() })
		}
	}
	gatewaytest.Launch(nodes...)
	for _, n := range nodes {
		gatewaytest.AwaitConnected(t, n)
		require.Equal(t, n.Name, raw.Connect(t, "ws://"+n.Address()+"/ws?member=ann", nil).Next().Body().Gateway)
	}
}
