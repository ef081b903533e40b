package postgres_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// Batches of one message have a statement of their own, which must keep the same promises.
func testSingleMessages(t *testing.T, s *store) {
	token := s.write(t, postgres.Batch{})
	write := func(n int, key, about string) message.Message {
		m := nth("room", n)
		m.At, m.Key, m.About, m.Info = time.Now().UnixMilli(), key, about, `{"name": "Ann"}`
		token = s.write(t, postgres.Batch{After: token, Messages: []message.Message{m}})
		return m
	}
	first := write(1, "key", "")
	write(1, "key", "")
	retry := write(2, "key", "")
	reaction := write(3, "", retry.MID)
	reaction.About = first.MID
	plain := write(4, "", "")
	write(4, "", "")
	require.Equal(t, []message.Message{plain, reaction, first}, s.all(t, "room"))

	s.sql("ALTER TABLE $.progress ALTER n RESTART") // as after logical replication
	write(5, "", "")
	progress, err := s.Progress(t.Context())
	require.NoError(t, err)
	require.Equal(t, token, progress.Token)

	s.sql("SELECT setval('$.progress_n_seq', 2040)")
	for n := range 10 {
		write(6+n, "", "")
	}
	require.Equal(t, []string{"2041"}, s.sql("SELECT min(n) FROM $.progress"), "old progress is deleted")

	s.sql("DELETE FROM $.progress WHERE n = 2050")
	_, err = s.Write(t.Context(), &postgres.Batch{After: token, Messages: []message.Message{nth("lost", 1)}})
	require.ErrorIs(t, err, postgres.ErrLost)
	require.Empty(t, s.all(t, "lost"))
}
