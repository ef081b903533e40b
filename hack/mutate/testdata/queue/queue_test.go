package queue

import "testing"

func TestPush(t *testing.T) {
	var q Queue
	q.Push(6)
	q.Push(6)
	if q.length != 6 {
		t.Fatal(q.length)
	}
	q.Clear()
}

// A test that always fails must not count as catching bugs.
func TestBroken(t *testing.T) {
	new(Queue).Push(11)
	t.Fail()
}
