// Package controllers is the operator: it applies the objects of each RealtimeCluster, which
// package resources builds, and maintains its status.
//
// A reconcile runs a list of phases and always patches the status. A failed phase does not stop
// the next ones, and the shortest requested requeue interval wins. Objects are written with
// server-side apply under one field owner; objects from a backup are adopted, and those of others
// are left alone.
// The operator can restart at any point and continue, because it keeps no important state.
// Gateways serve without it.
//
// Package hold decides whether a rollout goes on, and which gateways must have no clients. The
// operator only writes the Secrets that it has created. Of the others, it uses the mesh key, and
// the names of their keys.
package controllers
