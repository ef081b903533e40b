package gateway_test

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/internal/postgrestest"
)

// publishInOutage stops the database, and publishes two messages that it lacks.
func publishInOutage(t *testing.T, size int) (*postgrestest.Server, []*server) {
	t.Helper()
	db := postgrestest.Start(t, "fsync=off")
	gws := serveCluster(t, size, keepIn(t, db.URL()))
	gws[0].publishNumbers("chat", 1, 1)
	db.Stop()
	for i := range 2 {
		var got struct{ Partial bool }
		gws[i%size].api("POST", "/v1/channels/chat/publish", fmt.Sprintf(`{"type":"n","payload":%d}`, i+2)).ok(&got)
		require.True(t, got.Partial)
	}
	return db, gws
}

func TestTheLastGatewaySaysHowManyMessagesAreLost(t *testing.T) {
	t.Parallel()
	_, gws := publishInOutage(t, 2)
	require.NoError(t, gws[0].Close(t.Context()), "the other gateway has its messages")
	require.ErrorContains(t, gws[1].Close(t.Context()), "2 may be lost")
}

func TestGatewaysThatStopTogetherSayThatMessagesAreLost(t *testing.T) {
	t.Parallel()
	_, gws := publishInOutage(t, 3)
	errs := make([]error, len(gws))
	var stopping sync.WaitGroup
	for i, g := range gws {
		stopping.Go(func() {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			_ = g.Drain(ctx, "shutdown") // without clients, it cannot time out
			errs[i] = g.Close(ctx)
		})
	}
	stopping.Wait()
	require.Contains(t, fmt.Sprint(errs), "2 may be lost")
}
