// Package front is a TCP proxy that distributes connections over gateways on this machine, as a
// Service does in Kubernetes. It does not inspect the data, so it works with every protocol.
//
// A new connection goes to the ready gateway with the fewest connections, in turn if several have
// equally few. A gateway that is not ready gets no new connections but keeps its existing ones. If
// no gateway is available, the client gets a 503 response.
//
// The proxy is meant for development: it does not pass on client addresses, terminate TLS or
// authenticate clients.
package front
