package postgres

// rowsPerTurn is how many rows of one channel or transaction go before those of others.
const rowsPerTurn = 1000

// A backlog has the outbox's rows that wait for their turn, in order. Once it has reached its size,
// it takes no more rows of busy channels and transactions, nor the rows that must come after those.
// They stay in the table, and the next backlog gets them once this one is empty.
type backlog struct {
	size int
	ids  []OutboxRef
	// ofChannel and ofTransaction count the waiting rows, and shared has the channels with more
	// than one. So [backlog.take] needs no map entry for a channel whose only row stays behind.
	ofChannel     map[int32]int
	ofTransaction map[uint64]int
	shared        map[int32]bool
	// leftChannels and leftTransactions are those with rows that did not fit, and stay in the
	// table.
	leftChannels     map[int32]bool
	leftTransactions map[uint64]bool
	// isFull is set if it takes no more rows at all, which limits its memory.
	isFull bool
}

func newBacklog(size int) *backlog {
	return &backlog{
		size: size, ofChannel: make(map[int32]int), ofTransaction: make(map[uint64]int), shared: make(map[int32]bool),
		leftChannels: make(map[int32]bool), leftTransactions: make(map[uint64]bool),
	}
}

// isExhausted reports whether only rows that were left in the table remain.
func (b *backlog) isExhausted() bool { return len(b.ids) == 0 && (b.isFull || len(b.leftChannels) > 0) }

// adder returns a function that appends the rows of one [Outbox.Look]. It skips transactions that
// are listed already: one that commits during a look is found again by the next.
func (b *backlog) adder() func(OutboxRef) {
	added := make(map[uint64]int)
	return func(id OutboxRef) {
		isBusy := len(b.ids) >= b.size && (added[id.XID] >= rowsPerTurn || b.ofChannel[id.channel] >= rowsPerTurn)
		switch {
		case b.isFull, b.ofTransaction[id.XID] > added[id.XID]:
			return
		case isBusy, b.leftChannels[id.channel], b.leftTransactions[id.XID]:
			b.leftChannels[id.channel], b.leftTransactions[id.XID] = true, true
		default:
			b.ids = append(b.ids, id)
			added[id.XID]++
			b.count(id, 1)
		}
		b.isFull = max(len(b.ids), len(b.leftTransactions)) >= 2*b.size || len(b.leftChannels) >= maxLook
	}
}

// count records that a row was added (1) or removed (-1).
func (b *backlog) count(id OutboxRef, change int) {
	b.ofChannel[id.channel] += change
	switch b.ofChannel[id.channel] {
	case 0:
		delete(b.ofChannel, id.channel)
	case 1:
		delete(b.shared, id.channel)
	default:
		b.shared[id.channel] = true
	}
	b.ofTransaction[id.XID] += change
	if b.ofTransaction[id.XID] == 0 {
		delete(b.ofTransaction, id.XID)
	}
}

// next removes and returns up to rowsPerTurn rows of each channel and transaction. No row passes an
// earlier one of its channel or transaction. Rows with a known ID were published already. They are
// all returned, because they must be deleted before the gateways forget their IDs.
func (b *backlog) next(known []string) (ids []OutboxRef) {
	ids = b.take(known)
	for _, id := range ids {
		b.count(id, -1)
	}
	return ids
}

// take is [backlog.next] without updating the counts.
func (b *backlog) take(known []string) (ids []OutboxRef) {
	if len(b.ids) <= rowsPerTurn {
		ids, b.ids = b.ids, nil
		return ids
	}
	isKnown := make(map[string]bool, len(known))
	for _, mid := range known {
		isKnown[mid] = true
	}
	ofChannel, ofTransaction := make(map[int32]int), make(map[uint64]int)
	rest := b.ids[:0]
	for _, id := range b.ids {
		switch {
		case isKnown[id.MID]:
			ids = append(ids, id)
		case ofTransaction[id.XID] < rowsPerTurn && ofChannel[id.channel] < rowsPerTurn:
			ofChannel[id.channel]++
			ofTransaction[id.XID]++
			ids = append(ids, id)
		default: // the row stays, so all later rows of its channel and transaction must stay, too
			if b.shared[id.channel] {
				ofChannel[id.channel] = rowsPerTurn
			}
			ofTransaction[id.XID] = rowsPerTurn
			rest = append(rest, id)
		}
	}
	b.ids = rest
	return ids
}
