package load

// A subscription tracks which messages of a stream a connection has received.
type subscription struct {
	stream uint32
	last   uint32 // the highest sequence number
	seen   uint64 // a bit for each of the last 64, the most recent in the lowest
}

type verdict uint8

const (
	inOrder verdict = iota
	reordered
	duplicate
)

// take records a delivery. A missing number that arrives later counts as reordered, not lost.
func (s *subscription) take(seq uint32) verdict {
	if seq > s.last {
		s.seen = s.seen<<(seq-s.last) | 1
		s.last = seq
		return inOrder
	}
	bit := uint64(1) << (s.last - seq) // 0 for older messages, which count as duplicates
	if s.last-seq > 63 || s.seen&bit != 0 {
		return duplicate
	}
	s.seen |= bit
	return reordered
}
