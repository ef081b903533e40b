package loadtest

import (
	"context"
	"log/slog"
	"time"
)

// logHandler stores the log messages of a client for the report.
type logHandler struct{ connections *connections }

func (j logHandler) Enabled(_ context.Context, level slog.Level) bool { return level >= slog.LevelInfo }
func (j logHandler) WithAttrs([]slog.Attr) slog.Handler               { return j }
func (j logHandler) WithGroup(string) slog.Handler                    { return j }

// Handle implements [slog.Handler].
func (j logHandler) Handle(_ context.Context, r slog.Record) error {
	text := time.Now().Format(clock) + " " + r.Message
	r.Attrs(func(a slog.Attr) bool {
		text += " " + a.String()
		return true
	})
	j.connections.mu.Lock()
	defer j.connections.mu.Unlock()
	j.connections.reasons = append(j.connections.reasons, text)
	return nil
}
