package session

import (
	"errors"
	"fmt"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func pageAt(origin string) *http.Request {
	return &http.Request{Host: "chat.test", Header: http.Header{"Origin": {origin}}}
}

func TestMostPagesMustBeRefusedForAnAlarm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var pages Pages
		page, wrong := pageAt("https://app.test"), errors.New("wrong origin")
		for range 100 {
			pages.note(page, "eve", wrong)
		}
		require.Nil(t, pages.Refusals(), "one member")
		pages.note(page, "ann", wrong)
		pages.note(page, "ben", wrong)
		time.Sleep(30 * time.Minute)
		require.Equal(t, "wrong origin", pages.Refusals().Error, "their clients have given up")
		for _, member := range []string{"a", "b", "c"} {
			pages.note(page, member, nil)
		}
		require.Nil(t, pages.Refusals())
	})
}

func TestOriginsAreThoseInUse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var pages Pages
		for _, origin := range []string{"https://old.test", "https://chat.test", ""} {
			pages.note(pageAt(origin), "ann", nil)
		}
		require.Equal(t, []string{"https://old.test"}, pages.Origins())
		time.Sleep(25 * time.Hour)
		require.Empty(t, pages.Origins())
		for i := range 1000 {
			time.Sleep(time.Second)
			pages.note(pageAt(fmt.Sprintf("https://%d.test", i)), "eve", nil)
			pages.note(pageAt("https://app.test"), "ann", nil)
		}
		require.Len(t, pages.Origins(), maxOrigins)
		require.Contains(t, pages.Origins(), "https://app.test")
	})
}
