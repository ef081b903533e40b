package main

import (
	"fmt"
	"io"
	"log/slog"
)

const (
	logJSON    = "json"
	logConsole = "console"
)

func parseLevel(text string) (slog.Level, error) {
	var level slog.Level
	if err := level.UnmarshalText([]byte(text)); err != nil {
		return 0, fmt.Errorf("--log-level is %q, must be debug, info, warn or error", text)
	}
	return level, nil
}

// newLogHandler returns a handler for a valid config.
func newLogHandler(w io.Writer, c *config) slog.Handler {
	level, _ := parseLevel(c.logLevel)
	options := &slog.HandlerOptions{Level: level}
	if c.logFormat == logConsole {
		return slog.NewTextHandler(w, options)
	}
	return slog.NewJSONHandler(w, options)
}
