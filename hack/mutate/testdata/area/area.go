// Package area has a test that only uses squares.
package area

import "fmt"

const Meters Unit = "m"

type Unit string

type Room struct{ Width, Depth int }

func (r *Room) Area() (int, Unit) { return r.Width * r.Depth, Meters }

func Check(size, limit int) error {
	if size > limit {
		return fmt.Errorf("%d is over %d", size, limit+2*3)
	}
	return nil
}
