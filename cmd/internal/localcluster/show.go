package localcluster

import (
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"strings"
	"time"
)

func (c *cluster) event(format string, args ...any) { c.opts.View.Event(fmt.Sprintf(format, args...)) }

// show updates the view if a gateway has changed. It announces the address once enough gateways are
// ready, which also depends on the time.
func (c *cluster) show(changed bool) {
	c.showing.Lock()
	defer c.showing.Unlock()
	gateways := make([]Gateway, len(c.slots))
	ready := 0
	for i, s := range c.slots {
		gateways[i] = s.snapshot()
		if gateways[i].State == StateReady {
			ready++
		}
	}
	if changed {
		c.opts.View.Update(gateways)
	}
	enough := ready == len(c.slots) || ready > 0 && time.Since(c.started) > latestAnnouncement
	if enough && !c.announced {
		c.announced = true
		c.announce(ready)
	}
}

func (c *cluster) announce(ready int) {
	c.event("%d of %d gateways are ready; clients connect to ws://%s/ws", ready, len(c.slots), c.address)
	c.event("the dashboard is at http://%s/ui/", c.slots[0].addresses().admin)
	if c.opts.Cluster.Settings.Demo {
		c.opts.View.Page("http://" + c.address + "/")
	}
}

// Reachable returns the address for connecting to a local listener. For listeners on all
// interfaces, it is on 127.0.0.1.
func Reachable(address string) string {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return address
	}
	if ip, err := netip.ParseAddr(host); host == "" || err == nil && ip.IsUnspecified() {
		host = "127.0.0.1"
	}
	return net.JoinHostPort(host, port)
}

// eventLogger returns a logger that displays each record as an event. It omits the time, because
// events have their own.
func eventLogger(view View) *slog.Logger {
	return slog.New(slog.NewTextHandler(eventWriter{view}, &slog.HandlerOptions{
		ReplaceAttr: func(_ []string, a slog.Attr) slog.Attr {
			if a.Key == slog.TimeKey {
				return slog.Attr{}
			}
			return a
		},
	}))
}

// An eventWriter displays each line as an event.
type eventWriter struct{ view View }

// Write expects whole lines.
func (w eventWriter) Write(p []byte) (int, error) {
	w.view.Event(strings.TrimSuffix(string(p), "\n"))
	return len(p), nil
}
