package nearest

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestName(t *testing.T) {
	long := strings.Repeat("x", MaxLength)
	fields := []string{"channels", "channelsPerConnection", "connections", "key", "name", "keys", "URL", long}
	for name, want := range map[string]string{
		"chanels": "channels", "ConnectionS": "connections", "nmae": "name", "nam": "name", "kez": "key", "zzz": "", "": "",
		long: long, long + "x": "", "url": "URL", "KEY": "key", "ky": "key", "mynames": "", "thekey": "",
		"keys": "keys", "keyz": "key", // the closest, or else the first
		"nmxe": "", "nxae": "", // two mistakes, not one swap
	} {
		got, ok := Name(name, fields)
		require.Equal(t, want, got, "nearest to %q", name)
		require.Equal(t, want != "", ok, name)
	}
}
