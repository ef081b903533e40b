package settings

import (
	"fmt"
	"net/url"
)

// Checks lets your backend decide what members may do, and refuse their messages and data.
type Checks struct {
	// url is the endpoint that answers checks, such as https://app.example.com/starling. Redirects are
	// not followed.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=2048
	// +kubebuilder:validation:Pattern=`^https?://([a-zA-Z0-9._-]+|\[[0-9a-fA-F:.]+\])(:[0-9]{1,5})?([/?][^\s#]*)?$`
	// +kubebuilder:validation:XValidation:rule="isURL(self) || oldSelf.hasValue() && self == oldSelf.value()",optionalOldSelf=true,message="must be a valid URL"
	URL string `json:"url,omitempty"`

	// secretRef refers to the key that signs the requests, as for webhooks: whsec_ followed by 24 to
	// 64 random bytes in base64. Changes to the Secret apply without a restart.
	// +required
	SecretRef *SecretKeyReference `json:"secretRef,omitempty"`

	// allowPrivateNetworks also permits private, loopback and link-local addresses, such as those of
	// services in the same Kubernetes cluster.
	// +optional
	AllowPrivateNetworks bool `json:"allowPrivateNetworks,omitempty"`

	// messages are patterns for the channels in which the endpoint approves what clients publish and
	// edit: 1 to 200 characters without braces and with at most four *, which must not be adjacent.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=200
	// +kubebuilder:validation:items:Pattern=`^[^*{}\x00-\x1f\x7f-\x9f]*((\*[^*{}\x00-\x1f\x7f-\x9f]+){0,3}\*?|(\*[^*{}\x00-\x1f\x7f-\x9f]+){4})$`
	Messages []string `json:"messages,omitempty"`

	// data are patterns for the channels in which the endpoint approves the data that members show in
	// presence. They have the same form as those of messages.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=200
	// +kubebuilder:validation:items:Pattern=`^[^*{}\x00-\x1f\x7f-\x9f]*((\*[^*{}\x00-\x1f\x7f-\x9f]+){0,3}\*?|(\*[^*{}\x00-\x1f\x7f-\x9f]+){4})$`
	Data []string `json:"data,omitempty"`

	// deletions are patterns for the channels in which the endpoint approves what clients delete. They
	// have the same form as those of messages.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=200
	// +kubebuilder:validation:items:Pattern=`^[^*{}\x00-\x1f\x7f-\x9f]*((\*[^*{}\x00-\x1f\x7f-\x9f]+){0,3}\*?|(\*[^*{}\x00-\x1f\x7f-\x9f]+){4})$`
	Deletions []string `json:"deletions,omitempty"`
}

// checkChecks calls require with every rule about checks.
func (s *Settings) checkChecks(require func(ok bool, path, message string)) {
	_, err := url.Parse(s.Checks.URL)
	require(err == nil, "checks.url", "must be a valid URL")
	for i, rule := range s.Auth.Rules {
		if rule.To != nil && rule.To.Type == AudienceBackend {
			path := fmt.Sprintf("auth.rules[%d].to", i)
			require(s.Auth.Type == JWT, path, "type Backend requires auth.type JWT, which proves who a member is")
			require(s.Checks.URL != "", path, "type Backend requires checks.url, the endpoint that decides")
		}
	}
}
