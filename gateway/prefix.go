package gateway

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
)

// validPrefix is also the pattern of a RealtimeCluster's spec.ingress.path.
var validPrefix = regexp.MustCompile(`^(/|(/[A-Za-z0-9_~-][A-Za-z0-9._~-]*)+/?)$`)

func checkPathPrefix(prefix string) error {
	if prefix != "" && !validPrefix.MatchString(prefix) {
		return fmt.Errorf("--path-prefix is %q: must be a path such as /realtime", prefix)
	}
	return nil
}

// ownPath matches the paths that [Gateway.Handler] serves.
var ownPath = regexp.MustCompile(`^/(ws|healthz|readyz|v1|starling-ui\.js|(v1|app|apps|demo|starling-ui)/.*)?$`)

// alsoBelow serves next's paths also below a prefix. They remain at the root, for backends that
// don't pass the proxy. A prefix such as /v1 hides none of them.
func alsoBelow(prefix string, next http.Handler) http.Handler {
	if prefix = strings.TrimSuffix(prefix, "/"); prefix == "" {
		return next
	}
	stripped := http.StripPrefix(prefix, next)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch rest, isBelow := strings.CutPrefix(r.URL.EscapedPath(), prefix); {
		case isBelow && ownPath.MatchString(rest):
			stripped.ServeHTTP(w, r)
		case isBelow && rest == "" && !ownPath.MatchString(prefix):
			http.Redirect(w, r, prefix+"/", http.StatusTemporaryRedirect) // the demo page has relative links
		default:
			next.ServeHTTP(w, r)
		}
	})
}
