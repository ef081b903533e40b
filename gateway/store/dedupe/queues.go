package dedupe

import "time"

// An entry is a remembered publish.
type entry struct {
	digest  digest
	owner   uint64 // hash of the member or the publisher, or 0 if it has no share
	mid     string
	body    uint64        // hash of the body, or 0 if unknown
	expires time.Duration // since the cache's start

	older, newer ref // neighbors in the order of arrival
	prev, next   ref // the same among the owner's entries; next is also the next free slot
}

// A ref is the index of an entry's slot. 0 means none.
type ref uint32

const minSlots = 64

// queues holds all entries in the order of arrival, and also those of each owner. It reuses the
// slots of removed entries.
type queues struct {
	index          map[digest]ref
	slots          []entry // the first one is unused
	free           ref
	oldest, newest ref
	owners         map[uint64]ownerQueue
}

type ownerQueue struct {
	oldest, newest ref
	len            int
}

func (q *queues) at(r ref) *entry { return &q.slots[r] }

func (q *queues) len() int { return len(q.index) }

// find returns an entry, which is valid until the next push, or nil.
func (q *queues) find(d digest) *entry {
	if r, ok := q.index[d]; ok {
		return q.at(r)
	}
	return nil
}

// makeRoom removes the owner's oldest entry if the owner has used up its share. Otherwise, it
// removes the oldest entry of all if their number has reached the limit.
func (q *queues) makeRoom(owner uint64, share, limit int) (overShare, full bool) {
	own := q.owners[owner]
	overShare, full = owner != 0 && own.len >= share, q.len() >= limit
	if overShare {
		q.remove(own.oldest)
	} else if full {
		q.remove(q.oldest)
	}
	return overShare, full
}

// push adds the newest entry.
func (q *queues) push(e entry) {
	if q.owners == nil {
		q.index = make(map[digest]ref)
		q.owners = make(map[uint64]ownerQueue)
		q.slots = make([]entry, 1, minSlots)
	}
	own := q.owners[e.owner]
	e.older, e.newer = q.newest, 0
	e.prev, e.next = own.newest, 0
	r := q.free
	if r != 0 {
		q.free = q.at(r).next
		*q.at(r) = e
	} else {
		r = ref(len(q.slots))
		q.slots = append(q.slots, e)
	}
	if q.newest != 0 {
		q.at(q.newest).newer = r
	} else {
		q.oldest = r
	}
	q.newest = r
	if own.len > 0 {
		q.at(own.newest).next = r
	} else {
		own.oldest = r
	}
	own.newest = r
	own.len++
	q.owners[e.owner] = own
	q.index[e.digest] = r
}

// remove removes an entry.
func (q *queues) remove(r ref) {
	e := *q.at(r)
	delete(q.index, e.digest)
	if e.older != 0 {
		q.at(e.older).newer = e.newer
	} else {
		q.oldest = e.newer
	}
	if e.newer != 0 {
		q.at(e.newer).older = e.older
	} else {
		q.newest = e.older
	}
	own := q.owners[e.owner]
	if e.prev != 0 {
		q.at(e.prev).next = e.next
	} else {
		own.oldest = e.next
	}
	if e.next != 0 {
		q.at(e.next).prev = e.prev
	} else {
		own.newest = e.prev
	}
	own.len--
	if own.len == 0 {
		delete(q.owners, e.owner)
	} else {
		q.owners[e.owner] = own
	}
	*q.at(r) = entry{next: q.free}
	q.free = r
}
