// Package compat tests what docs/upgrades.md promises:
//
//   - A program that follows the manual of the latest release keeps working.
//   - The data of all releases opens whole.
//   - Gateways of the latest release can be upgraded and rolled back, and its clients work with
//     today's gateways.
//
// Tests that compile or run programs only run with `make check-compat`. It runs a fixed sample of
// the release's own tests and pages, and with ALL=1, all of them.
//
// The releases have written their data to testdata, so only the latest one's gateway is built. The
// flag -update lets them write it again.
package compat
