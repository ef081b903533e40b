// Package kubestatus implements `kubectl starling status`. It reads a RealtimeCluster, lists its
// pods and gets each pod's /status through the API server's pods/proxy subresource. This needs
// permission for these three requests, but no direct network access and no Starling key.
//
// The API server connects to the pods from its own address, which the cluster's NetworkPolicy must
// allow.
package kubestatus
