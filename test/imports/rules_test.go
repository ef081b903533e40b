package imports

import "strings"

const module = "github.com/starling-realtime/starling"

// A rule forbids packages to depend on others, even indirectly. Each list has import paths,
// separated by spaces, which include all packages below them. Those without a dot are folders of
// this module: "." is the module, "hub" the package and those below it, "gateway/" only those
// below.
type rule struct{ from, never, except, why string }

const (
	parts     = "gateway/mesh/presence gateway/mesh/messages gateway/mesh/discovery"
	meshParts = "the parts of the mesh do not know each other"
	// forReplicas is what replicated state may use of the mesh. Links need the last two.
	forReplicas = "gateway/mesh/replica gateway/mesh/roster gateway/mesh/wire gateway/mesh/link " +
		"gateway/mesh/keyring gateway/mesh/pending"
)

// topLevel are the module's folders, from top to bottom. Even their tests only import those below.
const topLevel = "test hack examples cmd bench client controllers gateway internal api config hub"

// groups are the folders of gateway/, from top to bottom. Programs import gateway/checks, which
// only has types, so it cannot move into a group.
const groups = "gateway/ops gateway/edge gateway/chat gateway/checks gateway/store gateway/mesh gateway/auth " +
	"gateway/portable gateway/protocol gateway/message gateway/words gateway/base"

// groupRules allow each group only itself and those below it, and no folder outside the groups.
func groupRules() []rule {
	const why = "a group of gateway/ only uses those below it"
	all := strings.Fields(groups)
	var list []rule
	for i, group := range all {
		list = append(list, rule{group, "gateway", strings.Join(all[i:], " "), why})
	}
	return append(list, rule{"gateway", "gateway/", groups + " gateway/gatewaytest", "each package of gateway/ belongs to a group"})
}

func rules() []rule {
	return append(groupRules(), []rule{
		{"hub", ".", "hub", "the hub imports no other package of this module"},
		{"client", ". k8s.io sigs.k8s.io github.com/prometheus", "client", "the client must stay small"},
		{"api", ". k8s.io/client-go sigs.k8s.io/controller-runtime", "api", "the API types must stay small"},
		{"controllers", "cmd gateway hub", "gateway/auth gateway/base gateway/mesh/keyring hub", "the operator talks to gateways over HTTP, and only shares their origins and admin token"},
		{"cmd/starling", "controllers", "", "gateways run without Kubernetes"},
		{"cmd/starling gateway", "k8s.io sigs.k8s.io", "sigs.k8s.io/yaml", "gateways run without Kubernetes"},
		{"cmd client examples hack bench", "github.com/stretchr/testify pgregory.net/rapid", "", "only tests may import it"},
		{"gateway", "api", "api/settings", "the gateway knows its settings, but not the RealtimeCluster"},
		{"gateway/message", ".", "gateway/base/codec gateway/base/rawjson hub", "messages have no I/O"},
		{"gateway/store/history/log", ".", "gateway/base/codec gateway/base/rawjson gateway/message hub", "the log knows neither mesh nor archive"},
		{"gateway/store/postgres", ".", "gateway/base gateway/message gateway/portable gateway/words gateway/store/dedupe hub internal/meter", "the SQL knows no gateways"},
		{"gateway/store/history gateway/store/marks", "gateway/mesh", forReplicas, "the mesh only carries their frames"},
		{"gateway/mesh/ask gateway/mesh/replica gateway/mesh/roster gateway/mesh/wire", parts, "", meshParts},
		{"gateway/mesh/presence", parts, "gateway/mesh/presence", meshParts},
		{"gateway/mesh/messages", parts, "gateway/mesh/messages", meshParts},
		{"gateway/mesh/discovery", parts, "gateway/mesh/discovery", meshParts},
	}...)
}
