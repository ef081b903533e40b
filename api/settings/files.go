package settings

import "cmp"

// Files configures the files of channels with history.rules[].files.
type Files struct {
	// maxBytes limits each file. Defaults to 25000000.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=2000000000
	MaxBytes *int64 `json:"maxBytes,omitempty"`

	// bytesPerDay limits what a member uploads in 24 hours. Defaults to ten times maxBytes, and at
	// least 250000000.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000000000000
	BytesPerDay *int64 `json:"bytesPerDay,omitempty"`

	// postgresBytes limits all files in the database together, so that they cannot fill its disk.
	// Defaults to 5000000000.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000000000000
	PostgresBytes *int64 `json:"postgresBytes,omitempty"`

	// s3 is a bucket for new files. Those in the database stay there. Defaults to the database.
	// +optional
	S3 *S3 `json:"s3,omitempty"`
}

// Complete returns the settings with their defaults. f may be nil.
func (f *Files) Complete() Files {
	out := *cmp.Or(f, new(Files))
	out.MaxBytes = cmp.Or(out.MaxBytes, new(int64(25_000_000)))
	out.BytesPerDay = cmp.Or(out.BytesPerDay, new(max(250_000_000, 10**out.MaxBytes)))
	out.PostgresBytes = cmp.Or(out.PostgresBytes, new(int64(5_000_000_000)))
	return out
}

// check repeats the schema's rule. f may be nil.
func (f *Files) check(require func(ok bool, path, message string)) {
	if f == nil || f.S3 == nil {
		return
	}
	lacksID, lacksSecret := f.S3.AccessKeyIDSecretRef.Name == "", f.S3.SecretAccessKeySecretRef.Name == ""
	require(lacksID == f.S3.PodIdentity && lacksSecret == f.S3.PodIdentity, "storage.files.s3",
		"must have either accessKeyIDSecretRef and secretAccessKeySecretRef, or podIdentity: true")
}

// S3 configures a bucket in Amazon S3, or in a server that speaks its protocol.
//
// +kubebuilder:validation:XValidation:rule="self.?podIdentity.orValue(false) ? !has(self.accessKeyIDSecretRef) && !has(self.secretAccessKeySecretRef) : has(self.accessKeyIDSecretRef) && has(self.secretAccessKeySecretRef)",message="must have either accessKeyIDSecretRef and secretAccessKeySecretRef, or podIdentity: true"
type S3 struct {
	// endpoint is the server without the bucket, such as https://s3.eu-central-1.amazonaws.com.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=300
	// +kubebuilder:validation:Pattern=`^https?://([a-zA-Z0-9._-]+|\[[0-9a-fA-F:.]+\])(:[0-9]{1,5})?/?$`
	Endpoint string `json:"endpoint,omitempty"`

	// bucket is the name of a private bucket, which must exist.
	// +required
	// +kubebuilder:validation:MinLength=3
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9][a-z0-9._-]*[a-z0-9]$`
	Bucket string `json:"bucket,omitempty"`

	// region is the bucket's region, such as eu-central-1. Defaults to what the server says.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[A-Za-z0-9_-]+$`
	Region string `json:"region,omitempty"`

	// prefix begins the key of each object, such as chat/. Defaults to none.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=200
	// +kubebuilder:validation:Pattern=`^[A-Za-z0-9_-][A-Za-z0-9._/-]*$`
	Prefix string `json:"prefix,omitempty"`

	// podIdentity uses the cloud identity of the pod instead of a key, as on EKS. The node's is never
	// used.
	// +optional
	PodIdentity bool `json:"podIdentity,omitempty"`

	// accessKeyIDSecretRef refers to the ID of a key that may put, get and delete objects. It can
	// change while gateways run. Required without podIdentity.
	// +optional
	AccessKeyIDSecretRef SecretKeyReference `json:"accessKeyIDSecretRef,omitzero"`

	// secretAccessKeySecretRef refers to that key's secret. It can change while gateways run.
	// Required without podIdentity.
	// +optional
	SecretAccessKeySecretRef SecretKeyReference `json:"secretAccessKeySecretRef,omitzero"`
}
