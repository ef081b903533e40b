package client_test

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// The client resumes with a whole offset, whichever frames have changed it.
func TestShortOffsets(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		_, p, _, _ := s.start()
		p.say(`{"type":"m","channel":"r","mid":"1","offset":"abcdef"}`)
		p.say(`{"type":"m","channel":"r","mid":"1","offset":"2.XY.3"}`) // a duplicate
		p.say(`{"type":"starling:position","payload":{"channel":"r","offset":"0.Z.6"}}`)
		p.say(`{"type":"starling:position","payload":{"channel":"other","offset":"unrelated"}}`)
		p.say(`{"type":"starling:deleted","payload":{"channel":"r","mid":"1","offset":"6.G.0"}}`)
		p.say(`{"type":"m","channel":"r","mid":"2","offset":"6.H.2"}`) // too long
		p.cut()
		require.Equal(t, "ZbXYdeG", s.welcome("b").expect("join").Payload.After)
	})
}
