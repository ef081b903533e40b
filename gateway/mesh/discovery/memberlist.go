package discovery

import (
	"encoding/binary"
	"fmt"
	"log"
	"strings"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/starling-realtime/starling/gateway/base/codec"
	"github.com/starling-realtime/starling/gateway/mesh/roster"
	"github.com/starling-realtime/starling/hub"
)

// maxVersionBytes limits the release in a node's metadata. Memberlist limits the metadata to 512
// bytes.
const maxVersionBytes = 64

// memberlistConfig returns memberlist's configuration. It is tuned to detect a crash within 2.5 to
// 3.5 s. With the default SuspicionMaxTimeoutMult of 6 it took 10 to 11 s when two of three
// gateways crashed.
func (d *Discovery) memberlistConfig() *memberlist.Config {
	advertise := d.cfg.Advertise
	c := memberlist.DefaultLANConfig()
	c.Name = fmt.Sprintf("%s-%s", d.cfg.Node, d.cfg.Boot)
	c.Transport = d.cfg.Wrap(d.cfg.Transport)
	c.AdvertiseAddr, c.AdvertisePort = advertise.Addr().String(), int(advertise.Port())
	c.Label = d.cfg.Cluster
	c.Keyring, c.SecretKey = d.gossipKeys, d.gossipKeys.GetPrimaryKey()
	c.GossipVerifyIncoming, c.GossipVerifyOutgoing = true, true
	c.EnableCompression = false
	c.ProbeInterval, c.ProbeTimeout = 500*time.Millisecond, 200*time.Millisecond
	c.SuspicionMult, c.SuspicionMaxTimeoutMult = 3, 1
	// Each round wakes the process, even without news. So rounds are few, and reach many nodes.
	c.GossipInterval, c.GossipNodes = c.ProbeInterval/2, 8
	c.PushPullInterval = d.cfg.PushPull
	c.TCPTimeout = 2 * time.Second
	c.Delegate, c.Events = &delegate{d}, &delegate{d}
	c.Logger = log.New((*memberlistLog)(d), "", 0)
	return c
}

// delegate receives memberlist's callbacks. Memberlist holds locks during these calls, so they must
// not call memberlist.
type delegate struct{ *Discovery }

var (
	_ memberlist.Delegate      = (*delegate)(nil)
	_ memberlist.EventDelegate = (*delegate)(nil)
)

// Flags in a node's metadata. They are part of the wire format.
const (
	metaDraining = 1 << iota
	metaHistory
)

// NodeMeta implements [memberlist.Delegate]. It returns the boot, the flags and the release.
func (d *delegate) NodeMeta(int) []byte {
	version := d.cfg.Version
	if len(version) > maxVersionBytes {
		version = version[:maxVersionBytes]
	}
	flags := codec.Flag(d.draining.Load(), metaDraining) | codec.Flag(d.cfg.History, metaHistory)
	return codec.AppendText(append(binary.BigEndian.AppendUint64(nil, uint64(d.cfg.Boot)), flags), version)
}

func parseMeta(meta []byte) (boot hub.Boot, flags byte, err error) {
	r := codec.NewReader(meta)
	boot = hub.Boot(r.Uint64())
	flags = r.Byte()
	if r.Err != nil || boot == 0 {
		return 0, 0, fmt.Errorf("reading a node's metadata of %d bytes: no boot and flags", len(meta))
	}
	return boot, flags, nil
}

// NotifyJoin implements [memberlist.EventDelegate].
func (d *delegate) NotifyJoin(n *memberlist.Node) {
	boot, flags, err := parseMeta(n.Meta)
	if err != nil {
		d.cfg.Logger.Error("invalid node metadata", "name", n.Name, "address", n.Address(), "error", err)
		return
	}
	if boot == d.cfg.Boot {
		return
	}
	d.cfg.Host.Found(boot, roster.Sighting{
		Node: strings.TrimSuffix(n.Name, "-"+boot.String()), Address: n.Address(),
		Draining: flags&metaDraining != 0, History: flags&metaHistory != 0,
	})
}

// NotifyUpdate implements [memberlist.EventDelegate].
func (d *delegate) NotifyUpdate(n *memberlist.Node) { d.NotifyJoin(n) }

// NotifyLeave implements [memberlist.EventDelegate]. It is called when a node has died or left.
func (d *delegate) NotifyLeave(n *memberlist.Node) {
	if boot, _, err := parseMeta(n.Meta); err == nil {
		d.cfg.Host.Died(boot)
	}
}

// NotifyMsg implements [memberlist.Delegate]. It is unused: no data is sent over gossip.
func (d *delegate) NotifyMsg([]byte) {}

// GetBroadcasts implements [memberlist.Delegate]. It is unused: no data is sent over gossip.
func (d *delegate) GetBroadcasts(_, _ int) [][]byte { return nil }
