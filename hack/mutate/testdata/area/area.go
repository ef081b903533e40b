// Package area has a test that only uses squares.
package area

import "fmt"

const Meters, None Unit = "m", ""

type Unit string

type Room struct{ Width, Depth int }

func (r *Room) Area() (int, Unit) { return r.Width * r.Depth, Meters }

func Check[T int | float64](size, limit int, _ T) error {
	if size > limit {
		return fmt.Errorf("%d is over %d", size, limit+2*3)
	}
	return nil
}

func (u Unit) IsNone() bool { return None == u }
