// Package bucket stores objects in Amazon S3, or in a server that speaks its protocol.
package bucket

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/starling-realtime/starling/gateway/base/coalesce"
	"github.com/starling-realtime/starling/gateway/base/trust"
)

// ErrNotFound means that the bucket lacks an object.
var ErrNotFound = errors.New("object not found")

// Config configures a [Bucket].
type Config struct {
	// Endpoint is a URL without a path. Region is optional, and so is Prefix, which begins each key.
	Endpoint, Name, Region, Prefix string
	// Keys returns the current credentials. If it is nil, the pod's own identity is used.
	Keys func() (id, secret string)
	// Roots is nil for the system's authorities.
	Roots trust.Roots
}

// A Bucket is safe for concurrent use. Its methods return once their context is done.
type Bucket struct {
	cfg       Config
	client    *minio.Core
	transport *http.Transport
	// probeKey stays the same, so that a probe replaces the object that a failed one has left.
	probeKey   string
	readProbes coalesce.Group[struct{}, struct{}]
}

// Open returns a bucket. It does not connect yet.
func Open(cfg Config) (*Bucket, error) {
	endpoint, err := url.Parse(cfg.Endpoint)
	if err != nil {
		return nil, fmt.Errorf("endpoint: %w", err)
	}
	source, err := provider(cfg)
	if err != nil {
		return nil, err
	}
	const connectTimeout, idle = 5 * time.Second, 16
	b := &Bucket{cfg: cfg, probeKey: "probe-" + rand.Text(), transport: &http.Transport{
		Proxy: http.ProxyFromEnvironment, DialContext: (&net.Dialer{Timeout: connectTimeout}).DialContext,
		MaxIdleConnsPerHost: idle, IdleConnTimeout: 15 * time.Second, DisableCompression: true,
	}}
	b.client, err = minio.NewCore(endpoint.Host, &minio.Options{
		Creds: credentials.New(source), Secure: endpoint.Scheme == "https", Region: cfg.Region,
		Transport: trust.Transport(b.transport, cfg.Roots), MaxRetries: 2,
	})
	if err != nil {
		return nil, fmt.Errorf("endpoint: %w", err)
	}
	return b, nil
}

// Close closes the idle connections.
func (b *Bucket) Close() { b.transport.CloseIdleConnections() }

// Put streams an object of a known size.
func (b *Bucket) Put(ctx context.Context, key string, content io.Reader, size int64) error {
	_, err := b.put(ctx, key, content, size)
	return err
}

// put returns the object's version, or "" if the bucket has none.
func (b *Bucket) put(ctx context.Context, key string, content io.Reader, size int64) (version string, _ error) {
	// Several parts, or a hash of the content, would need buffers.
	options := minio.PutObjectOptions{DisableMultipart: true, DisableContentSha256: true}
	info, err := b.client.Client.PutObject(ctx, b.cfg.Name, b.cfg.Prefix+key, content, size, options)
	return info.VersionID, b.explain("writing to", err)
}

// Get returns an object from an offset on. The error can be [ErrNotFound].
func (b *Bucket) Get(ctx context.Context, key string, offset int64) (io.ReadCloser, error) {
	content, err := b.get(ctx, key, offset)
	// Amazon S3 also denies access to a missing object, unless the key may list the bucket.
	if minio.ToErrorResponse(err).Code == minio.AccessDenied && b.mayRead(ctx) {
		err = minio.ErrorResponse{Code: minio.NoSuchKey}
	}
	return content, b.explain("reading from", err)
}

func (b *Bucket) get(ctx context.Context, key string, offset int64) (io.ReadCloser, error) {
	var options minio.GetObjectOptions
	if offset > 0 {
		options.Set("Range", fmt.Sprintf("bytes=%d-", offset))
	}
	content, _, _, err := b.client.GetObject(ctx, b.cfg.Name, b.cfg.Prefix+key, options)
	return content, err
}

// mayRead reports whether an object that exists can be read now. Concurrent calls share a probe.
func (b *Bucket) mayRead(ctx context.Context) bool {
	_, err := b.readProbes.Do(ctx, struct{}{}, func(ctx context.Context) (struct{}, error) {
		return struct{}{}, b.writeReadDelete(ctx, b.probeKey+"-read")
	})
	return err == nil
}

// Delete removes an object, if it exists.
func (b *Bucket) Delete(ctx context.Context, key string) error {
	err := b.explain("deleting from",
		b.client.RemoveObject(ctx, b.cfg.Name, b.cfg.Prefix+key, minio.RemoveObjectOptions{}))
	if errors.Is(err, ErrNotFound) {
		return nil
	}
	return err
}

// Probe writes, reads and deletes a small object. Calls must not overlap.
func (b *Bucket) Probe(ctx context.Context) error { return b.probe(ctx, b.probeKey) }

func (b *Bucket) probe(ctx context.Context, key string) error {
	err := b.writeReadDelete(ctx, key)
	if errors.Is(err, context.DeadlineExceeded) { // at which step is an accident
		return fmt.Errorf("bucket %q at %s is away or too slow: "+
			"it has not written, read and deleted a small object in time", b.cfg.Name, b.cfg.Endpoint)
	}
	return err
}

func (b *Bucket) writeReadDelete(ctx context.Context, key string) error {
	version, err := b.put(ctx, key, strings.NewReader("ok"), 2)
	if err != nil {
		return err
	}
	content, err := b.get(ctx, key, 0)
	if err == nil {
		err = content.Close()
	}
	err = b.explain("reading from", err)
	// In a bucket with versions, a plain deletion keeps the object. Not every key may delete a
	// version.
	only := minio.RemoveObjectOptions{VersionID: version}
	if version != "" && b.client.RemoveObject(ctx, b.cfg.Name, b.cfg.Prefix+key, only) == nil {
		return err
	}
	return cmp.Or(err, b.Delete(ctx, key))
}

// TryKeys is [Bucket.Probe] with other credentials.
func (b *Bucket) TryKeys(ctx context.Context, id, secret string) error {
	cfg := b.cfg
	cfg.Keys = func() (string, string) { return id, secret }
	other, err := Open(cfg)
	if err != nil {
		return err
	}
	defer other.Close()
	return other.probe(ctx, b.probeKey+"-keys")
}

// explain leaves out the object's address, so that the same failure always has the same text.
func (b *Bucket) explain(action string, err error) error {
	if err == nil {
		return nil
	}
	answer := minio.ToErrorResponse(err)
	if request, ok := errors.AsType[*url.Error](err); ok {
		err = request.Err
	} else if answer.Code == minio.NoSuchKey {
		err = ErrNotFound
	} else if answer.Code != "" {
		err = fmt.Errorf("%s: %w", answer.Code, err)
	}
	return fmt.Errorf("%s bucket %q at %s: %w", action, b.cfg.Name, b.cfg.Endpoint, err)
}

// keys is a [credentials.Provider] that asks for the keys before each request.
type keys func() (id, secret string)

func (k keys) Retrieve() (credentials.Value, error) { return k.RetrieveWithCredContext(nil) }

func (k keys) RetrieveWithCredContext(*credentials.CredContext) (credentials.Value, error) {
	id, secret := k()
	return credentials.Value{AccessKeyID: id, SecretAccessKey: secret, SignerType: credentials.SignatureV4}, nil
}

func (keys) IsExpired() bool { return true }
