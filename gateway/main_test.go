package gateway_test

import (
	"testing"

	"github.com/starling-realtime/starling/gateway/gatewaytest"
)

// The tests in this folder need private parts of the package. All others are in test/gateway.
func TestMain(m *testing.M) { gatewaytest.Main(m) }
