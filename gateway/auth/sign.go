package auth

import (
	"errors"
	"fmt"

	"github.com/golang-jwt/jwt/v5"

	"github.com/starling-realtime/starling/gateway/base/reload"
)

// SignToken returns a token with the claims, signed with the first shared secret in the files.
func SignToken(files []KeyFile, claims map[string]any) (string, error) {
	for _, file := range files {
		content, err := reload.Read(file.Path)
		if err != nil {
			return "", err
		}
		keys, err := parseKeys(content, file.Algorithm)
		if err != nil {
			return "", fmt.Errorf("%s: %w", file.Path, err)
		}
		for _, key := range keys {
			if secret, isShared := key.material.([]byte); isShared {
				token := jwt.NewWithClaims(jwt.GetSigningMethod(key.algorithm), jwt.MapClaims(claims))
				if key.id != "" {
					token.Header["kid"] = key.id
				}
				return token.SignedString(secret)
			}
		}
	}
	return "", errors.New("must have a shared secret: public keys cannot sign, so get a token from your identity provider")
}
