// Package view displays a local cluster in the terminal: as a table that is updated in place
// ([Table]), or as plain lines ([Lines]) when the output is not a terminal.
//
// Output is never wider than the terminal, control characters from gateway logs are replaced, and
// NO_COLOR is respected.
package view
