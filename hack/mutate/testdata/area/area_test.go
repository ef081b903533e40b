package area

import "testing"

func TestArea(t *testing.T) {
	if area, _ := (&Room{3, 3}).Area(); area != 9 || Check(area, 8, 0) == nil {
		t.Fatal(area)
	}
}
