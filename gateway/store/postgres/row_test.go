package postgres

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/message"
)

// Whatever the column extra holds, the message is the same after it is written and read again.
func FuzzExtra(f *testing.F) {
	f.Add(extraOf(&message.Message{Key: "k", Except: message.Except{Member: "m"}}))
	f.Add(extraOf(&message.Message{Growth: &message.Growth{Lease: time.Minute}}))
	f.Add([]byte{extraVersion, 0, 0, 0, 0, 0xff, 0xff, 0xff, 0xff, 0xff, 0x7f})
	f.Fuzz(func(t *testing.T, extra []byte) {
		m := (&row{extra: extra}).message()
		require.Equal(t, m, (&row{extra: extraOf(&m)}).message())
	})
}
