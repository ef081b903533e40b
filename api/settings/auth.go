package settings

// AuthType is how clients are identified.
//
// +kubebuilder:validation:Enum=Anonymous;JWT
type AuthType string

const (
	// Anonymous accepts any member ID that a client claims. Use it only for trials and on trusted
	// networks.
	Anonymous AuthType = "Anonymous"
	// JWT takes the member ID from the sub claim of a signed token.
	JWT AuthType = "JWT"
)

// Auth configures who may connect and what they may do. The jwt field belongs to type JWT.
//
// +union
// +kubebuilder:validation:XValidation:rule="(self.type == 'JWT') == has(self.jwt)",message="jwt is required when type is JWT and forbidden otherwise"
// +kubebuilder:validation:XValidation:rule="self.type == 'JWT' || !has(self.rules) || !self.rules.exists(r, has(r.to) && r.to.type in ['Backend', 'Membership']) || oldSelf.?type.orValue('JWT') != 'JWT' && self.rules == oldSelf.?rules.orValue([])",optionalOldSelf=true,message="the types Backend and Membership require auth.type JWT, which proves who a member is",fieldPath=".rules"
type Auth struct {
	// type is Anonymous (clients choose their own member ID) or JWT (a signed token contains it).
	// +required
	// +unionDiscriminator
	Type AuthType `json:"type,omitempty"`

	// allowedOrigins are the origins of websites and apps that may connect, besides the gateways'
	// own address, or * for any. Examples are https://app.example.com, https://*.example.com (all
	// subdomains), capacitor://localhost, moz-extension://* (all apps with that scheme) and null
	// (sandboxed frames and local files). Clients that send no Origin header are not checked;
	// browsers always send one.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=300
	// +kubebuilder:validation:items:Pattern=`^(\*|null|https?://(\*\.)?([a-z0-9]([a-z0-9.-]*[a-z0-9])?|\[[0-9a-f:]+\])(:[0-9]{1,5})?|([a-gi-vx-z]|h[a-su-z]|w[a-rt-z])[a-z0-9+.-]*://(\*|[A-Za-z0-9._-]*(:[0-9]{1,5})?))$`
	AllowedOrigins []string `json:"allowedOrigins,omitempty"`

	// rules define what members may do in which channels. With rules, everything that neither a
	// rule nor a token allows is forbidden, so [] forbids everything. Defaults to what tokens list, or
	// everything with type Anonymous. Don't leave the field empty: Kubernetes then ignores it.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	Rules []ChannelRule `json:"rules,omitzero"`

	// apiKeysSecretRef enables the HTTP API for backends and refers to its key, or to one "NAME KEY"
	// per line. Changes to the Secret apply without a restart.
	// +optional
	APIKeysSecretRef *SecretKeyReference `json:"apiKeysSecretRef,omitempty"`

	// jwt configures how tokens are verified. Required when type is JWT, forbidden otherwise.
	// +optional
	// +unionMember
	JWT *Tokens `json:"jwt,omitempty"`
}

// ChannelRule allows some members to do something in some channels.
type ChannelRule struct {
	// channels are patterns for channel names: 1 to 200 characters with at most four *, which must
	// not be adjacent. Use * for any characters, {sub} for the member ID and {name} for the value of
	// another claim or path, such as {custom:tenant} or {/org/id}.
	// +required
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=200
	// +kubebuilder:validation:items:Pattern=`^([^*{}\x00-\x1f\x7f-\x9f]|\{[A-Za-z0-9_:./~-]+\})*((\*([^*{}\x00-\x1f\x7f-\x9f]|\{[A-Za-z0-9_:./~-]+\})+){0,3}\*?|(\*([^*{}\x00-\x1f\x7f-\x9f]|\{[A-Za-z0-9_:./~-]+\})+){4})$`
	Channels []string `json:"channels,omitempty"`

	// allow lists the permissions that the rule gives, as described in docs/authentication.md. They
	// are join, publish, stop (end open messages, which publish includes), presence (see who is
	// present and who is typing), typing (show others that you are typing), history (read earlier
	// messages), delete (delete the messages of others) and edit (edit and delete them).
	// +required
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=8
	// +kubebuilder:validation:items:Enum=join;publish;presence;typing;history;edit;stop;delete
	Allow []string `json:"allow,omitempty"`

	// to selects the members that the rule applies to. Defaults to everyone who may connect.
	// +optional
	To *RuleAudience `json:"to,omitempty"`
}

// AudienceType is the kind of members that a rule applies to.
//
// +kubebuilder:validation:Enum=Everyone;Member;Claim;Backend;Membership
type AudienceType string

const (
	// AudienceEveryone selects everyone who may connect.
	AudienceEveryone AudienceType = "Everyone"
	// AudienceMember selects members identified by a token.
	AudienceMember AudienceType = "Member"
	// AudienceClaim selects members whose token has one of the values in a claim.
	AudienceClaim AudienceType = "Claim"
	// AudienceBackend lets the endpoint of Checks decide for each member and channel.
	AudienceBackend AudienceType = "Backend"
	// AudienceMembership selects the members that belong to the channel in the database.
	AudienceMembership AudienceType = "Membership"
)

// RuleAudience selects the members that a rule applies to. The claim and values fields belong to
// type Claim, and roles to type Membership.
//
// +union
// +kubebuilder:validation:XValidation:rule="self.type == 'Claim' ? has(self.claim) && has(self.values) : !has(self.claim) && !has(self.values)",message="claim and values are required when type is Claim and forbidden otherwise"
// +kubebuilder:validation:XValidation:rule="self.type == 'Membership' || !has(self.roles)",message="roles requires type Membership"
type RuleAudience struct {
	// type is Everyone (everyone who may connect), Member (members identified by a token), Claim
	// (members whose token has one of the values in the claim), Backend (checks.url says which of the
	// rule's actions a member gets) or Membership (members that belong to the channel in
	// storage.postgres).
	// +required
	// +unionDiscriminator
	Type AudienceType `json:"type,omitempty"`

	// claim is the name of the token's claim for the type Claim, or a path such as
	// /realm_access/roles. If the claim is a list, one matching entry is enough.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=200
	// +kubebuilder:validation:Pattern=`^[A-Za-z0-9/][^\x00-\x1f\x7f]*$`
	Claim string `json:"claim,omitempty"`

	// values are the accepted values of the claim, as text that starts with a letter or digit.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=128
	// +kubebuilder:validation:items:Pattern=`^[A-Za-z0-9][^\x00-\x1f\x7f]*$`
	Values []string `json:"values,omitempty"`

	// roles limits a rule of type Membership to the members with one of these roles in the channel. A
	// role has 1 to 64 letters, digits, - or _. New members have the role member.
	// Defaults to all roles.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=64
	// +kubebuilder:validation:items:Pattern=`^[A-Za-z0-9_-]+$`
	Roles []string `json:"roles,omitzero"`
}

// Tokens configures how tokens are verified. The keys come from Secrets, from a URL, or both.
//
// +kubebuilder:validation:XValidation:rule="has(self.keys) || has(self.jwksURL)",message="must have keys, a jwksURL or both"
// +kubebuilder:validation:XValidation:rule="duration(self.?leeway.orValue('0s')) <= duration('5m')",message="leeway must be at most 5m"
type Tokens struct {
	// keys are the keys that verify tokens. A token must match one of them, so you can rotate keys
	// by adding the new one first. Changes to the Secrets apply without a restart.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=8
	Keys []TokenKey `json:"keys,omitempty"`

	// jwksURL is the https:// URL of a JWK Set with public keys, such as your identity provider's.
	// http:// works for localhost only. Gateways fetch it every few minutes and when a token names an
	// unknown key. If that fails, they keep using the last keys.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=2048
	// +kubebuilder:validation:Pattern=`^(https://[^/?#@\s,]+|http://(localhost|127\.0\.0\.1|\[::1\])(:[0-9]+)?)(/[^\s#,]*)?$`
	// +kubebuilder:validation:XValidation:rule="isURL(self) || oldSelf.hasValue() && self == oldSelf.value()",optionalOldSelf=true,message="must be a valid URL"
	JWKSURL string `json:"jwksURL,omitempty"`

	// issuer is the required iss claim of tokens. Defaults to any.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	// +kubebuilder:validation:Pattern=`^[a-zA-Z0-9][^\s,"]*$`
	Issuer string `json:"issuer,omitempty"`

	// audiences are the accepted values of a token's aud claim. Defaults to any, which accepts tokens
	// issued for other services too.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=512
	// +kubebuilder:validation:items:Pattern=`^[a-zA-Z0-9][^\s,"]*$`
	Audiences []string `json:"audiences,omitzero"`

	// leeway is the clock difference tolerated when checking a token's times.
	// +optional
	Leeway Duration `json:"leeway,omitempty"`

	// tokenInQuery also accepts tokens in the URL (?token=), for clients that cannot set headers,
	// such as EventSource in browsers. Proxies may log these URLs.
	// +optional
	TokenInQuery bool `json:"tokenInQuery,omitempty"`
}

// TokenAlgorithm is the signature algorithm of a token.
//
// +kubebuilder:validation:Enum=HS256;HS384;HS512;RS256;RS384;RS512;PS256;PS384;PS512;ES256;ES384;ES512;EdDSA
type TokenAlgorithm string

// TokenKey is a key that verifies tokens: a public key in PEM format, a JWK or a JWK Set. Anything
// else is used as a shared secret.
type TokenKey struct {
	// name identifies the key: 1 to 63 characters of a-z, 0-9 and '-', starting and ending with a
	// letter or digit.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	Name string `json:"name,omitempty"`

	// algorithm is the key's signature algorithm, if it does not follow from the key. By default,
	// it is the JWK's own algorithm, that of an elliptic curve, RS256 for RSA, or HS256 for a shared
	// secret.
	// +optional
	Algorithm TokenAlgorithm `json:"algorithm,omitempty"`

	// secretRef refers to the key: a shared secret, public keys as PEM, or a JWK Set.
	// +required
	SecretRef SecretKeyReference `json:"secretRef,omitzero"`
}

// SecretKeyReference refers to a key of a Secret in the cluster's namespace. Outside Kubernetes, it
// is the file NAME/KEY in the folder that --secrets names.
type SecretKeyReference struct {
	// name is the Secret's name.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$`
	Name string `json:"name,omitempty"`

	// key is the key in the Secret's data.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[-._a-zA-Z0-9]+$`
	Key string `json:"key,omitempty"`
}
