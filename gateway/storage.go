package gateway

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/chat/outbox"
	"github.com/starling-realtime/starling/gateway/mesh/ask"
	"github.com/starling-realtime/starling/gateway/store/history"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/hub"
)

// openDB opens the database, or returns nil if there is none. It does not connect yet.
func openDB(
	cfg Config, logger *slog.Logger, registerer prometheus.Registerer, others func(context.Context) (have, isFinal bool),
) (*postgres.DB, error) {
	storage := cfg.Storage.Postgres
	if storage == nil {
		return nil, nil //nolint:nilnil // as for all optional parts of a gateway
	}
	url, err := cfg.databaseURL(storage.URLSecretRef)
	if err != nil {
		return nil, fmt.Errorf("storage.postgres.urlSecretRef: %w", err)
	}
	caFile := ""
	if ref := storage.CASecretRef; ref != nil {
		if caFile, err = cfg.SecretFile(*ref); err != nil {
			return nil, fmt.Errorf("storage.postgres.caSecretRef: %w", err)
		}
	}
	connections := 0
	if storage.MaxConnections != nil {
		connections = *storage.MaxConnections
	}
	return postgres.Open(postgres.Config{
		URL: url, CAFile: caFile, Schema: storage.Schema, Cluster: cfg.Cluster,
		Namespace: cfg.namespace(), Logger: logger, Registerer: registerer, OthersHaveData: others,
		MaxConnections: connections,
	})
}

// databaseURL returns a [postgres.Config.URL], or an error if the secret is malformed now. Unlike
// an outage, that would never pass, and a gateway would serve without storing anything.
func (c *Config) databaseURL(ref settings.SecretKeyReference) (func() (string, error), error) {
	path, err := c.SecretFile(ref)
	if err != nil {
		return nil, err
	}
	url := postgres.URLFile(path)
	text, err := url()
	if err != nil {
		return nil, err
	}
	return url, postgres.CheckURL(text)
}

// namespace returns the cluster's namespace. The operator names it in the address of the
// mesh's Service.
func (c *Config) namespace() string {
	if c.Namespace == "" && len(c.Join) == 1 {
		host, _, _ := strings.Cut(c.Join[0], ":")
		if labels := strings.Split(host, "."); len(labels) >= 3 && labels[2] == "svc" {
			return labels[1]
		}
	}
	return c.Namespace
}

// askHasData asks whether a gateway's tables have data.
const askHasData ask.Kind[ask.None, bool] = "archive.hasData"

// othersHaveData returns [postgres.Config.OthersHaveData].
func (g *Gateway) othersHaveData(opts Options) func(context.Context) (have, isFinal bool) {
	if opts.NewCluster == nil {
		return nil
	}
	return func(ctx context.Context) (have, isFinal bool) {
		if g.cluster == nil {
			return false, true
		}
		isFinal = g.ready.reached.Load() // until then, there may be more gateways
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		results, err := askHasData.Ask(ctx, g.cluster, ask.None{})
		// A gateway that does not answer in time has data if the history knows of any write.
		hasWritten := g.history.HasWritten()
		have = slices.ContainsFunc(results, func(r ask.Result[bool]) bool { return r.Answer || r.Err != nil && hasWritten })
		return have, isFinal && err == nil
	}
}

func (g *Gateway) answerHasData(ctx context.Context, _ string, _ ask.None) (bool, error) {
	return g.db != nil && g.db.HasData(ctx), nil
}

// askFind asks for a message that may only be in the memory of other gateways.
const askFind ask.Kind[history.FindRequest, []history.FoundMessage] = "message.find"

// askToFind implements [history.Config.AskToFind].
func (g *Gateway) askToFind(
	ctx context.Context, q history.FindRequest, to []hub.Boot,
) (found []history.FoundMessage, err error) {
	results, err := askFind.Ask(ctx, g.cluster, q, to...)
	for _, r := range results {
		if r.Err != nil {
			err = r.Err
		}
		found = append(found, r.Answer...)
	}
	return found, err
}

// reviewRemovedRules warns if earlier rules kept messages, and now none does. Otherwise, that is
// the archiver's job. It also makes sure that clients get a gap if keep is restored.
func (g *Gateway) reviewRemovedRules() {
	const every, retry = time.Minute, 2 * time.Second
	isKept := func(r settings.HistoryRule) bool { return r.Keep != "" }
	isNeeded := g.db != nil && !slices.ContainsFunc(g.cfg.History.Rules, isKept)
	for pause := time.Duration(0); isNeeded && sleep.For(g.ctx, pause); {
		err := sleep.AtMost(g.ctx, every, func(ctx context.Context) (err error) {
			if err := g.db.MarkIncomplete(ctx); err != nil {
				return err
			}
			isNeeded, err = g.db.ReviewRules(ctx, postgres.Retention{Compile: auth.MatchChannels})
			return err
		})
		pause = every
		if err != nil { // the outbox reports a failing database
			isNeeded, pause = true, retry
		}
	}
}

// mayKeepFewer reports whether channels in use have lost their keep, or whether that is not known
// yet.
func (g *Gateway) mayKeepFewer() bool {
	isKnown := g.db.IsReviewed()
	_, removed := g.db.RemovedKeep()
	return !isKnown || removed != nil
}

// closeDB closes the connections to the database and the bucket, after everything that uses them
// has stopped.
func (g *Gateway) closeDB() {
	if g.bucket != nil {
		g.bucket.Close()
	}
	if g.db != nil {
		g.db.Close()
	}
}

// newOutbox returns nil if there is no database.
func (b *builder) newOutbox() *outbox.Outbox {
	if b.db == nil {
		return nil
	}
	messageBytes := *b.cfg.Capacity.MessageBytes
	table := b.db.Outbox(messageBytes, func() []string { return append(b.keys.OutboxIDs(), b.history.LeftIDs()...) })
	o := outbox.New(outbox.Options{
		Table: table, Actions: b.actions, Boot: b.boot, Cluster: b.cluster,
		IsArchiver: b.history.IsArchiver, Yields: b.mayKeepFewer, Answers: b.answers,
		IsDeleted: b.history.IsDeleted, HasLeft: b.history.HasLeft, PositionOf: b.history.PositionOf,
		MessageBytes: messageBytes, Logger: b.clientLog, Registerer: b.registry,
	})
	b.rooms.Follow(table, o.NoteChange)
	return o
}

// runOutbox publishes from the database, if there is one. Call it once the hub has the presence of
// all other gateways.
func (g *Gateway) runOutbox() {
	if g.outbox != nil {
		g.outbox.Run(g.ctx)
	}
}
