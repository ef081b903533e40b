package keyring

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/starling-realtime/starling/hub"
)

// Errors of a handshake. Returned errors wrap them and add details.
var (
	// ErrUntrusted means that no key of the cluster signed the peer's certificate.
	ErrUntrusted = errors.New("certificate is not signed by a mesh key of this cluster, check both key files")
	// ErrExpired means that the peer's certificate is not valid now, because the clocks differ by
	// days.
	ErrExpired = errors.New("certificate is not valid now, check both clocks")
	// ErrWrongCluster means that the peer belongs to another cluster with the same key.
	ErrWrongCluster = errors.New("peer belongs to another cluster")
	// ErrWrongBoot means that the peer belongs to the cluster, but is not the expected boot.
	ErrWrongBoot = errors.New("peer is not the expected boot")
	// ErrNoIdentity means that the peer's certificate has no cluster and boot.
	ErrNoIdentity = errors.New("certificate has no cluster and boot")
)

// protocolPrefix starts the ALPN protocol names that tell the server which keys the client has. It
// is part of the wire format: never change it.
const protocolPrefix = "starling-key-"

// ServerConfig returns the TLS configuration for accepting peers. It uses the current keys for each
// connection. The key of a connection is the client's first key that the server has, too.
func (r *Keyring) ServerConfig() *tls.Config {
	verify := func(state tls.ConnectionState) error {
		_, err := r.verify(state, x509.ExtKeyUsageClientAuth)
		return err
	}
	config := baseConfig()
	config.VerifyConnection = verify
	config.GetConfigForClient = func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		key := r.current().common(hello.SupportedProtos)
		leaf, err := r.certificate(key)
		if err != nil {
			return nil, err
		}
		c := baseConfig()
		c.Certificates = []tls.Certificate{*leaf}
		// ClientCAs tells the client which certificate to send. VerifyConnection verifies it.
		c.ClientAuth, c.ClientCAs = tls.RequireAnyClientCert, key.pool
		c.VerifyConnection = func(state tls.ConnectionState) error {
			boot, err := r.verify(state, x509.ExtKeyUsageClientAuth)
			if err == nil {
				r.noteOffer(boot, hello.SupportedProtos)
			}
			return err
		}
		return c, nil
	}
	return config
}

// noteOffer records the keys that a client accepts.
func (r *Keyring) noteOffer(boot hub.Boot, protocols []string) {
	var ids []string
	for _, protocol := range protocols {
		if id, ok := strings.CutPrefix(protocol, protocolPrefix); ok {
			ids = append(ids, id)
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.offers[boot] = ids
}

// common returns the first key offered by a client that the set has, or the primary key.
func (s *keySet) common(protocols []string) *entry {
	for _, protocol := range protocols {
		id, ok := strings.CutPrefix(protocol, protocolPrefix)
		if !ok {
			continue
		}
		if e := s.find(func(e *entry) bool { return e.id == id }); e != nil {
			return e
		}
	}
	return s.entries[0]
}

// ClientConfig returns the TLS configuration for a single connection to the boot expect, or to any
// boot if expect is 0. It offers the current keys.
func (r *Keyring) ClientConfig(expect hub.Boot) *tls.Config {
	c := baseConfig()
	for _, id := range r.IDs() {
		c.NextProtos = append(c.NextProtos, protocolPrefix+id)
	}
	// This skips only the standard verification, which needs a host name.
	c.InsecureSkipVerify = true //nolint:gosec // VerifyConnection replaces it
	c.GetClientCertificate = func(request *tls.CertificateRequestInfo) (*tls.Certificate, error) {
		set := r.current()
		for _, subject := range request.AcceptableCAs {
			if e := set.issuer(subject); e != nil {
				return r.certificate(e)
			}
		}
		return r.certificate(set.entries[0])
	}
	c.VerifyConnection = func(state tls.ConnectionState) error {
		boot, err := r.verify(state, x509.ExtKeyUsageServerAuth)
		if err != nil {
			return err
		}
		if expect != 0 && boot != expect {
			return fmt.Errorf("%w: %s instead of %s", ErrWrongBoot, boot, expect)
		}
		return nil
	}
	return c
}

// baseConfig disables session tickets, so that each handshake verifies everything. Records have
// their full size from the start, because links carry a lot of data.
func baseConfig() *tls.Config {
	return &tls.Config{
		MinVersion:                  tls.VersionTLS13,
		SessionTicketsDisabled:      true,
		DynamicRecordSizingDisabled: true,
	}
}

// verify checks the peer's certificate with the current keys, and returns its boot. It checks the
// signature before the dates, so an unknown certificate is never reported as merely expired.
func (r *Keyring) verify(state tls.ConnectionState, usage x509.ExtKeyUsage) (hub.Boot, error) {
	if len(state.PeerCertificates) == 0 {
		return 0, fmt.Errorf("%w: none was sent", ErrUntrusted)
	}
	leaf := state.PeerCertificates[0]
	opts := x509.VerifyOptions{
		Roots:         r.current().trusted,
		Intermediates: x509.NewCertPool(),
		CurrentTime:   leaf.NotBefore,
		KeyUsages:     []x509.ExtKeyUsage{usage},
	}
	if _, err := leaf.Verify(opts); err != nil {
		return 0, ErrUntrusted
	}
	if now := time.Now(); now.Before(leaf.NotBefore) || now.After(leaf.NotAfter) {
		return 0, fmt.Errorf("%w: it is valid from %s to %s, but the time here is %s", ErrExpired,
			leaf.NotBefore.Format(time.RFC3339), leaf.NotAfter.Format(time.RFC3339), now.UTC().Format(time.RFC3339))
	}
	id, err := identityOf(leaf)
	if err != nil {
		return 0, err
	}
	if id.Cluster != r.id.Cluster {
		return 0, fmt.Errorf("%w: %q instead of %q", ErrWrongCluster, id.Cluster, r.id.Cluster)
	}
	return id.Boot, nil
}

// PeerBoot returns the boot in the peer's certificate. The connection must use a keyring's TLS
// configuration.
func PeerBoot(state tls.ConnectionState) (hub.Boot, error) {
	if !state.HandshakeComplete || len(state.PeerCertificates) == 0 {
		return 0, fmt.Errorf("%w: mutual TLS handshake is not complete", ErrNoIdentity)
	}
	id, err := identityOf(state.PeerCertificates[0])
	if err != nil {
		return 0, err
	}
	return id.Boot, nil
}

// Claims returns what the peer's certificate says about it, whether or not the handshake succeeded:
// who it is, and whether it accepts clients. The identity is zero if there is none.
func Claims(state tls.ConnectionState) (id Identity, serving bool) {
	if len(state.PeerCertificates) == 0 {
		return Identity{}, false
	}
	leaf := state.PeerCertificates[0]
	id, err := identityOf(leaf)
	return id, err == nil && !slices.Contains(leaf.Subject.OrganizationalUnit, starting)
}

// KeyID returns the id of the key that a connection uses, or "" if the key is no longer accepted.
func (r *Keyring) KeyID(state tls.ConnectionState) string {
	if len(state.PeerCertificates) == 0 {
		return ""
	}
	if e := r.current().issuer(state.PeerCertificates[0].RawIssuer); e != nil {
		return e.id
	}
	return ""
}
