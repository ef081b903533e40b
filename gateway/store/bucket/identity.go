package bucket

import (
	"errors"
	"os"

	"github.com/minio/minio-go/v7/pkg/credentials"
)

var errNoIdentity = errors.New("podIdentity: this process has no identity of its own, and never uses its node's: " +
	"give the pod's service account a role, so that AWS_WEB_IDENTITY_TOKEN_FILE or " +
	"AWS_CONTAINER_CREDENTIALS_FULL_URI is set")

// provider returns the source of a bucket's credentials.
func provider(cfg Config) (credentials.Provider, error) { //nolint:ireturn // minio-go has several
	switch {
	case cfg.Keys != nil:
		return keys(cfg.Keys), nil
	case os.Getenv("AWS_WEB_IDENTITY_TOKEN_FILE") != "":
		return &credentials.IAM{Region: cfg.Region, Endpoint: os.Getenv("AWS_ENDPOINT_URL_STS")}, nil
	case os.Getenv("AWS_CONTAINER_CREDENTIALS_FULL_URI") != "", os.Getenv("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI") != "":
		return &credentials.IAM{}, nil
	}
	// Without these variables, the provider would ask the node's metadata service.
	return nil, errNoIdentity
}
