package history

import (
	"time"

	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/hub"
)

// offsetRounds sends subscribers new offsets, one of the hub's buckets at a time. Otherwise, a
// client in a quiet channel would keep its offset until that expires, or is older than some
// forgotten channel, and would get a gap at its next reconnect.
type offsetRounds struct {
	// next is the bucket whose turn it is. sent is when the previous bucket had its turn.
	next int
	sent time.Time
	// watermarks has the watermark in the offsets that each bucket got last.
	watermarks [hub.Buckets]int64
}

const (
	// offsetRound is the longest time between two offsets for a channel.
	offsetRound = 6 * time.Hour
	// offsetsPerTick is about how many subscribers get a new offset in each workPause. At least one
	// bucket does, however many subscribers it has.
	offsetsPerTick = 500
)

// send gives new offsets to the subscribers in the buckets that are due.
func (r *offsetRounds) send(u *hub.Hub, l *log.Log) {
	watermark, forgotten := l.Watermark()
	buckets := min(hub.Buckets, 1+offsetsPerTick*hub.Buckets/(1+u.Stats().LocalEntries))
	for range buckets {
		// Renew offsets before they stop working. If channels up to 10:00 are forgotten and the
		// watermark is 10:10, offsets from before 10:05 are renewed.
		isOld := forgotten > 0 && r.watermarks[r.next] < min(watermark, (forgotten+watermark)/2)
		if !isOld && time.Since(r.sent) < offsetRound/hub.Buckets {
			return
		}
		u.DeliverPositions(r.next)
		r.watermarks[r.next] = watermark
		r.next, r.sent = (r.next+1)%hub.Buckets, time.Now()
	}
}
