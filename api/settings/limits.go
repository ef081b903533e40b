package settings

// Capacity limits the load on one gateway. The defaults suit 1 GiB of memory.
type Capacity struct {
	// connections is the maximum number of client connections.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000
	Connections *int `json:"connections,omitempty"`

	// connectionsPerAddress is the maximum number of client connections from one IP address. Defaults
	// to unlimited. Behind a proxy, also set trustedProxies.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000
	ConnectionsPerAddress *int `json:"connectionsPerAddress,omitempty"`

	// connectionsPerMember is the maximum number of client connections of one member. Defaults to a
	// tenth of connections, but at least 10.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000
	ConnectionsPerMember *int `json:"connectionsPerMember,omitempty"`

	// channels is the maximum number of channels with connections on the gateway.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=10000000
	Channels *int `json:"channels,omitempty"`

	// channelsPerConnection is the maximum number of channels that one connection may join.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100000
	ChannelsPerConnection *int `json:"channelsPerConnection,omitempty"`

	// presenceEntries is the maximum number of members present through this gateway, counting each
	// once for every channel that they are in.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100000000
	PresenceEntries *int `json:"presenceEntries,omitempty"`

	// snapshotMembers is the maximum number of members listed in a presence snapshot. Snapshots of
	// larger channels are truncated and include the total number.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000
	SnapshotMembers *int `json:"snapshotMembers,omitempty"`

	// joinsPerSecond is the maximum number of joins per second.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000
	JoinsPerSecond *int `json:"joinsPerSecond,omitempty"`

	// acceptPerSecond is the maximum number of new connections per second. It also determines how
	// fast other gateways can drain: see drain.window.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000
	AcceptPerSecond *int `json:"acceptPerSecond,omitempty"`

	// acceptQueue is the maximum number of new connections that wait when there are more than
	// acceptPerSecond. They wait for at most a quarter of connection.handshakeTimeout.
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=1000000
	AcceptQueue *int `json:"acceptQueue,omitempty"`

	// messageBytes is the maximum size of a message, in bytes. For clients, it applies to the whole
	// frame.
	// +optional
	// +kubebuilder:validation:Minimum=1024
	// +kubebuilder:validation:Maximum=1048576
	MessageBytes *int `json:"messageBytes,omitempty"`

	// sendQueueBytes is the maximum amount of data queued for one client, in bytes. Clients that
	// fall further behind are disconnected (4008).
	// +optional
	// +kubebuilder:validation:Minimum=1024
	// +kubebuilder:validation:Maximum=1073741824
	SendQueueBytes *int `json:"sendQueueBytes,omitempty"`

	// linkQueueBytes is the maximum amount of data queued for one other gateway, in bytes.
	// +optional
	// +kubebuilder:validation:Minimum=65536
	// +kubebuilder:validation:Maximum=1073741824
	LinkQueueBytes *int `json:"linkQueueBytes,omitempty"`

	// historyBytes is the maximum size of the history of all channels, in bytes. Every gateway stores
	// the history of the whole cluster. When it is full, the oldest messages are removed.
	// +optional
	// +kubebuilder:validation:Minimum=1048576
	// +kubebuilder:validation:Maximum=68719476736
	HistoryBytes *int `json:"historyBytes,omitempty"`

	// unfinishedBytes is the maximum memory for messages that clients have only partly sent, in
	// bytes. Below 1 MiB, clients cannot compress.
	// +optional
	// +kubebuilder:validation:Minimum=1024
	// +kubebuilder:validation:Maximum=1073741824
	UnfinishedBytes *int `json:"unfinishedBytes,omitempty"`

	// rateLimiters is how many members the gateway tracks for rate limits, and also how many channels
	// and addresses. Above it, the one that was idle longest starts with a full burst again.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=10000000
	RateLimiters *int `json:"rateLimiters,omitempty"`

	// apiRequestBytes is the maximum size of an HTTP API request, in bytes.
	// +optional
	// +kubebuilder:validation:Minimum=1024
	// +kubebuilder:validation:Maximum=67108864
	APIRequestBytes *int `json:"apiRequestBytes,omitempty"`

	// apiBatch is the maximum number of messages in an HTTP API request.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=10000
	APIBatch *int `json:"apiBatch,omitempty"`
}

// RateLimits limit how fast clients may act. Each gateway enforces the limits on its own.
type RateLimits struct {
	// perConnection limits each client connection.
	// +optional
	PerConnection ConnectionRates `json:"perConnection,omitzero"`

	// perMember limits each member, across all of its connections to one gateway.
	// +optional
	PerMember MessageRate `json:"perMember,omitzero"`

	// perChannel limits the messages sent to each channel through one gateway.
	// +optional
	PerChannel MessageRate `json:"perChannel,omitzero"`

	// perAddress limits new connections from each IP address. Behind a proxy, also set
	// trustedProxies.
	// +optional
	PerAddress AddressRate `json:"perAddress,omitzero"`

	// perAPIKey limits HTTP API requests with each API key.
	// +optional
	PerAPIKey RequestRate `json:"perAPIKey,omitzero"`
}

// ConnectionRates limits a single connection.
//
// +kubebuilder:validation:XValidation:rule="!has(self.messageBurst) || has(self.messagesPerSecond)",message="messageBurst requires messagesPerSecond"
type ConnectionRates struct {
	// messagesPerSecond is the maximum number of messages per second. Publishes, edits, deletions,
	// stops, typing and updates count as messages. Defaults to unlimited.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000
	MessagesPerSecond *int `json:"messagesPerSecond,omitempty"`

	// messageBurst is how many messages may come in a burst. Defaults to messagesPerSecond.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000
	MessageBurst *int `json:"messageBurst,omitempty"`

	// joinsPerSecond is the maximum number of joins per second, after an initial burst of
	// capacity.channelsPerConnection.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000
	JoinsPerSecond *int `json:"joinsPerSecond,omitempty"`

	// earlyRetries is how many times in a burst a client may ignore retryAfterMs before it is
	// disconnected. A tenth as many are allowed per second.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000
	EarlyRetries *int `json:"earlyRetries,omitempty"`

	// badFrames is how many malformed frames a connection may send in a burst before it is closed.
	// One per second is allowed.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000
	BadFrames *int `json:"badFrames,omitempty"`
}

// MessageRate limits publish, edit, delete, typing and update requests.
type MessageRate struct {
	// messagesPerSecond is the maximum number of messages per second. Publishes, edits, deletions,
	// stops, typing and updates count as messages.
	// +required
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000
	MessagesPerSecond *int `json:"messagesPerSecond,omitempty"`

	// messageBurst is how many messages may come in a burst. Defaults to messagesPerSecond.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000
	MessageBurst *int `json:"messageBurst,omitempty"`
}

// AddressRate limits new connections.
type AddressRate struct {
	// connectionsPerSecond is the maximum number of new connections per second.
	// +required
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000
	ConnectionsPerSecond *int `json:"connectionsPerSecond,omitempty"`

	// connectionBurst is how many new connections may come in a burst. Defaults to
	// connectionsPerSecond.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000
	ConnectionBurst *int `json:"connectionBurst,omitempty"`
}

// RequestRate limits HTTP API requests.
type RequestRate struct {
	// requestsPerSecond is the maximum number of requests per second, which may all come at once.
	// Each message in a batch counts as a request.
	// +required
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000
	RequestsPerSecond *int `json:"requestsPerSecond,omitempty"`
}
