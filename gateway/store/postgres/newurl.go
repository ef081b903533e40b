package postgres

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
)

// A new URL that does not work is tried again after trialPause. trialTimeout limits one attempt.
const trialPause, trialTimeout = 2 * time.Second, 15 * time.Second

// sourcePort matches the part of a network error that differs for each attempt.
var sourcePort = regexp.MustCompile(`:\d+->`)

// URLFailure returns why the DB keeps its previous URL, and since when, or nil.
func (db *DB) URLFailure() (since time.Time, err error) { return db.urlFailure.Get() }

// followURL notices a change of [Config.URL]. Once a URL has logged in, another one only replaces
// it after a trial in the background, so that a typo does no harm.
func (db *DB) followURL() error {
	url, err := db.cfg.URL()
	if err != nil && !errors.Is(err, ErrURL) {
		return failf(ErrURL, "reading the database URL: %v", err)
	}
	current, hasLoggedIn := db.pool.currentURL()
	switch {
	case err == nil && url == current:
	case !hasLoggedIn && err != nil:
		return err
	case !hasLoggedIn:
		db.pool.setURL(url)
	case db.isTryingURL.CompareAndSwap(false, true):
		db.pool.background(func(ctx context.Context) {
			defer db.isTryingURL.Store(false)
			db.awaitURL(ctx)
		})
	}
	return nil
}

// awaitURL tries the latest URL until it works, or is the current one again.
func (db *DB) awaitURL(ctx context.Context) {
	t := trial{db: db}
	for pause := time.Duration(0); sleep.For(ctx, pause); pause = trialPause {
		url, err := db.cfg.URL()
		if current, _ := db.pool.currentURL(); err == nil && url != current {
			err = sleep.AtMost(ctx, trialTimeout, func(ctx context.Context) error { return t.try(ctx, url) })
		}
		if err == nil {
			db.pool.setURL(url)
			db.urlFailure.Note(nil)
			return
		}
		if ctx.Err() == nil {
			db.urlFailure.Note(fmt.Errorf("storage.postgres.urlSecretRef: the previous URL stays in use: %w", err))
		}
	}
}

// A trial decides whether a new URL may replace the current one.
type trial struct {
	db *DB
	// empty is a URL that has led to empty tables while the current ones had data. It stays refused
	// if the current database fails later, or a failover would split the messages.
	empty string
}

// try returns an error unless a URL leads to tables that the DB can use. Empty ones only replace
// those that are empty, too, or cannot be read, as after the loss of a database.
func (t *trial) try(ctx context.Context, url string) error {
	hasData, err := t.inspect(ctx, url)
	if hasData || err != nil {
		return err
	}
	if url != t.empty && !t.hasCurrentData(ctx) {
		return ctx.Err()
	}
	t.empty = url
	return failf(ErrEmpty, "schema %q is empty at the new URL, but has data at the previous one: correct the URL. "+
		"To start without that data, replace all gateways (on Kubernetes, with spec.rollout.guard: None)", t.db.cfg.Schema)
}

func (t *trial) hasCurrentData(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, silentAfter)
	defer cancel()
	return t.db.HasData(ctx)
}

// inspect logs in, and changes nothing. Its connection is not the pool's, because those may all be
// waiting for a server that has vanished.
func (t *trial) inspect(ctx context.Context, url string) (hasData bool, err error) {
	own := &t.db.cfg
	other, err := Open(Config{
		URL:    func() (string, error) { return url, nil },
		CAFile: own.CAFile, Schema: own.Schema, Cluster: own.Cluster, Namespace: own.Namespace,
	})
	if err != nil {
		return false, err
	}
	defer other.Close()
	err = other.access.useAny(ctx, "trying the new one", func(c *conn) error {
		f, err := c.readFormat(ctx)
		if err == nil {
			err = f.check(other)
		}
		if err == nil {
			err = c.mayChange(ctx, tableNames(false))
		}
		if err == nil || errors.Is(err, ErrNotPrepared) {
			hasData, err = c.hasData(ctx, f)
		}
		return err
	})
	if errors.Is(err, errCrowded) { // perhaps by the pool's own connections
		t.db.pool.closeSpare()
	}
	return hasData, err
}
