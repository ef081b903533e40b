// Package auth decides who may connect and what they may do.
//
//   - An [Authenticator] returns the [Identity] behind an upgrade request. [Anonymous] trusts the
//     query string, [JWT] verifies a signed token with the keys of a [KeyStore].
//   - [OriginPolicy] decides which web pages may connect.
//   - [Rules] and the token's channels claim decide what a member may do in which channel: its
//     [Permissions].
//   - [APIKeys] authenticate backends that use the HTTP API.
//
// Tokens are only accepted if their algorithm, signature, subject and times are all valid. Errors,
// logs and metrics never contain any part of a token or key.
//
// The package doesn't track connections: the gateway closes those that outlive [Identity.Expires]
// or [Identity.Key].
package auth
