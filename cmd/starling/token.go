package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/base/manifest"
	"github.com/starling-realtime/starling/hub"
)

// podSecrets is the folder of the Secrets in the gateway pods of a RealtimeCluster.
const podSecrets = "/etc/starling/secrets"

// maxTokenTTL keeps the command from replacing a backend.
const maxTokenTTL = 24 * time.Hour

// tokenFlags are the flags of `starling token`.
type tokenFlags struct {
	file, name string
	ttl        time.Duration
	cfg        gateway.Config
}

func newToken(std streams) *cobra.Command {
	f := tokenFlags{ttl: time.Hour}
	cmd := &cobra.Command{
		Use:   "token MEMBER",
		Short: "Sign a short-lived token, to try a chat before you have a backend",
		Long: "Print a token with which a client connects as MEMBER. It allows what auth.rules allow that member.\n" +
			"In a gateway's pod, the command finds the settings and the key. Elsewhere, it reads cluster.yaml, and\n" +
			"the file .env or the folder secrets beside it.",
		Example: "  starling token ada --name Ada\n" +
			"  kubectl exec deploy/chat-gateway -- starling token ada",
		Args: usage(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := gateway.ReadEnvironment(publicFlags(cmd.Flags()), os.LookupEnv); err != nil {
				return usageError{err}
			}
			token, err := f.sign(std, args[0], time.Now())
			if err != nil {
				return err
			}
			_, err = fmt.Fprintln(std.out, token)
			return err
		},
	}
	fs := cmd.Flags()
	fs.StringVarP(&f.file, "file", "f", "", "RealtimeCluster manifest (default cluster.yaml, or a gateway's settings)")
	fs.StringVar(&f.name, "name", "", "the name that others see (default MEMBER)")
	fs.DurationVar(&f.ttl, "ttl", f.ttl, "how long the token is valid, at most 24h")
	f.cfg.BindSecretFlags(fs)
	return cmd
}

func (f *tokenFlags) sign(std streams, member string, now time.Time) (string, error) {
	if err := hub.CheckName("MEMBER", member); err != nil {
		return "", usageError{err}
	}
	if f.ttl < time.Second || f.ttl > maxTokenTTL {
		return "", usageError{fmt.Errorf("--ttl is %s: must be 1s to 24h", f.ttl)}
	}
	cluster, err := f.read(std)
	if err != nil {
		return "", err
	}
	jwt := cluster.Settings.Auth.JWT
	if jwt == nil {
		return "", errors.New("spec.auth.type must be JWT: with Anonymous, clients need no token")
	}
	files := make([]auth.KeyFile, len(jwt.Keys))
	for i, key := range jwt.Keys {
		files[i].Algorithm = string(key.Algorithm)
		if files[i].Path, err = f.cfg.SecretFile(key.SecretRef); err != nil {
			return "", err
		}
	}
	claims := map[string]any{
		"sub": member, "exp": now.Add(f.ttl).Unix(), "info": map[string]any{"name": cmp.Or(f.name, member)},
	}
	if jwt.Issuer != "" {
		claims["iss"] = jwt.Issuer
	}
	if len(jwt.Audiences) > 0 {
		claims["aud"] = jwt.Audiences[0]
	}
	token, err := auth.SignToken(files, claims)
	if err != nil {
		return "", fmt.Errorf("spec.auth.jwt.keys: %w", err)
	}
	return token, nil
}

// read returns the cluster, and looks for its secrets unless a flag says where they are.
func (f *tokenFlags) read(std streams) (*manifest.Cluster, error) {
	spec, file := os.Getenv(specVariable), cmp.Or(f.file, "cluster.yaml")
	isGateway := f.file == "" && spec != ""
	places := []string{filepath.Join(filepath.Dir(file), ".env"), filepath.Join(filepath.Dir(file), "secrets")}
	if isGateway {
		places = []string{podSecrets}
	}
	for _, place := range places {
		if _, err := os.Stat(place); err == nil && f.cfg.Secrets == "" {
			f.cfg.Secrets = place
		}
	}
	if isGateway {
		return new(manifestFlags).read(std)
	}
	return manifest.ReadFile(file, std.in)
}
