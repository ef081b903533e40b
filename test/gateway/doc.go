// Package gateway tests whole gateways and clusters from outside: with real sockets, the HTTP API
// and PostgreSQL. The gateways run in the process of the test.
package gateway
