package client_test

import (
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/client"
)

func TestAllowedFollowsEventsAndReconnects(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		_, p, ch, saw := s.start()
		usual := ch.Allowed()
		require.True(t, ch.May(client.ActionPublish))
		require.False(t, ch.May(client.ActionDelete))
		for range 2 {
			p.tell("starling:allowed", `"allow":["join"]`)
		}
		require.False(t, ch.May(client.ActionPublish))
		p.cut()
		s.welcome("b").joined()
		synctest.Wait()
		require.Equal(t, []client.Allowed{
			{Channel: "r", Actions: []client.Action{client.ActionJoin}}, {Channel: "r", Actions: usual},
		}, of[client.Allowed](saw))
	})
}

func TestASlowProgramLearnsOfPermissionsAndMemberships(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c := s.client(client.Options{EventQueueBytes: 1})
		p, saw, resume := s.welcome("a"), &record{}, make(chan struct{})
		s.roomWith(c, p, client.JoinOptions{OnEvent: func(e client.Event) {
			<-resume
			saw.add(e)
		}})
		for _, mid := range []string{"m1", "m2", "m3"} {
			p.message(mid, "hi")
		}
		for _, allow := range []string{`"allow":["join","edit"]`, `"allow":["join"]`} {
			p.say(`{"type":"starling:memberships","payload":{"channel":"r"},"ts":1}`)
			p.tell("starling:allowed", allow)
		}
		close(resume)
		synctest.Wait()
		require.Equal(t, []client.Allowed{{Channel: "r", Actions: []client.Action{client.ActionJoin}}}, of[client.Allowed](saw))
		require.Len(t, of[client.MembershipsChanged](saw), 1)
	})
}
