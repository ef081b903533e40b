// Package compat tests what docs/upgrades.md promises:
//
//   - A program that follows the manual of the latest release keeps working.
//   - The data of all releases opens whole.
//   - Gateways of the latest release can be upgraded and rolled back, and its clients work with
//     today's gateways.
//
// Tests that compile or run programs only run with `make check-compat`. RELEASES=all adds those
// that let earlier releases write their data, and runs the example chats in a browser.
package compat
