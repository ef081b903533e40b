package gateway

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/base/dependency"
	"github.com/starling-realtime/starling/gateway/base/reload"
	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/chat/files"
	"github.com/starling-realtime/starling/gateway/edge/transfer"
	"github.com/starling-realtime/starling/gateway/store/bucket"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// stallFactor is how long a transfer may make no progress, in heartbeats.
const stallFactor = 4

const bucketDependency = "storage.files.s3"

// openFiles creates what uploads and serves files. They need a kept channel, but no rule of their
// own: earlier files stay readable, and are deleted in time.
func (b *builder) openFiles() error {
	opts := transfer.Options{
		Origins: b.access.origins, Stall: stallFactor * b.cfg.Connection.Heartbeat.Duration(), Now: time.Now,
	}
	if b.history.AllHints().Files {
		opts.Registerer = b.registry
	}
	if b.history.HasKeptChannels() {
		cfg := b.cfg.Storage.Files.Complete()
		if err := b.openBucket(cfg.S3); err != nil {
			return fmt.Errorf("storage.files.s3: %w", err)
		}
		b.files = files.New(files.Options{
			DB: b.db, History: b.history, Bucket: b.bucket, MaxBytes: *cfg.MaxBytes,
			Limits:  postgres.FileLimits{PerDay: *cfg.BytesPerDay, InDatabase: *cfg.PostgresBytes},
			OnLimit: b.metrics.hit, Now: time.Now, Logger: b.clientLog, Registerer: b.registry,
			Cleans: b.newDuty("files", bucketDependency),
		})
		opts.Files = b.files
	}
	b.transfers = transfer.New(opts)
	return nil
}

// openBucket does nothing if cfg is nil.
func (b *builder) openBucket(cfg *settings.S3) error {
	if cfg == nil {
		return nil
	}
	config := bucket.Config{
		Endpoint: cfg.Endpoint, Name: cfg.Bucket, Region: cfg.Region, Prefix: cfg.Prefix, Roots: b.access.roots,
	}
	var err error
	if !cfg.PodIdentity {
		if config.Keys, err = b.openBucketKeys(cfg); err != nil {
			return err
		}
	}
	b.bucket, err = bucket.Open(config)
	return err
}

// openBucketKeys returns [bucket.Config.Keys].
func (b *builder) openBucketKeys(cfg *settings.S3) (func() (id, secret string), error) {
	idFile, idErr := b.cfg.SecretFile(cfg.AccessKeyIDSecretRef)
	secretFile, secretErr := b.cfg.SecretFile(cfg.SecretAccessKeySecretRef)
	if err := errors.Join(idErr, secretErr); err != nil {
		return nil, err
	}
	g := b.Gateway
	parse := func(contents [][]byte) (pair [2]string, err error) {
		if pair, err = parseBucketKeys(contents); err != nil || g.bucket == nil {
			return pair, err
		}
		const timeout = 5 * time.Second
		return pair, sleep.AtMost(g.ctx, timeout, func(ctx context.Context) error {
			return g.bucket.TryKeys(ctx, pair[0], pair[1]) // or a typo would stop all files at once
		})
	}
	keys, err := reload.Open("the bucket's keys", []string{idFile, secretFile}, parse)
	if err != nil {
		return nil, err
	}
	b.secrets, b.access.reloads = append(b.secrets, keys.Failure), append(b.access.reloads, keys.Run)
	return func() (id, secret string) {
		pair := keys.Value()
		return pair[0], pair[1]
	}, nil
}

func parseBucketKeys(contents [][]byte) (pair [2]string, _ error) {
	for i, field := range [...]string{"accessKeyIDSecretRef", "secretAccessKeySecretRef"} {
		words := strings.Fields(string(reload.Text(contents[i])))
		if len(words) != 1 {
			return pair, fmt.Errorf("%s: must contain the key, and nothing else", field)
		}
		pair[i] = words[0]
	}
	return pair, nil
}

func (b *builder) watchBucket() {
	if b.bucket != nil {
		b.dependencies.Add(dependency.Dependency{
			Name: bucketDependency, Reason: "BucketFailing", Problem: "files cannot be stored in storage.files.s3",
			Probe: b.bucket.Probe, Every: 30 * time.Second,
		})
	}
}
