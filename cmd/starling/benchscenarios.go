package main

import (
	"fmt"
	"time"

	"github.com/spf13/pflag"

	"github.com/starling-realtime/starling/bench"
	"github.com/starling-realtime/starling/bench/dialect"
)

// A benchScenario is a subcommand of `starling bench`.
type benchScenario struct {
	name, short string
	// define defines the flags. Its result is called once their values are in range.
	define func(f *scenarioFlags) scenarioFunc
}

// A scenarioFunc returns a scenario, or an error if its flags do not fit together.
type scenarioFunc func() (bench.Scenario, error)

func benchScenarios() []benchScenario {
	return []benchScenario{
		{"fanout", "One channel with many subscribers", benchFanout},
		{"rooms", "Many small channels whose members publish", benchRooms},
		{"chat", "Rooms of two with history, spread over a cluster, without and with traffic", benchChat},
		{"keep", "Publishes that are kept in a database, whose gateway flags must follow --", benchKeep},
		{"app", "A whole chat with inboxes and read positions, in a temporary schema of a database as for keep", benchApp},
		{"idle", "Idle connections that only receive presence events", benchIdle},
		{"join-storm", "Many clients that connect at once", benchJoinStorm},
		{"reconnect-storm", "Many clients that lose their connection at once and reconnect", benchReconnectStorm},
		{"recovery", "Subscribers that reconnect at once and receive what they missed", benchRecovery},
		{"answers", "AI answers as open messages, beside a publish per token", benchAnswers},
		{"presence", "Many presence entries on one gateway, and their cost for the others", benchPresence},
		{"mesh", "Publishes or joins on one gateway, received on the others", benchMesh},
		{"checks", "A reconnect storm and messages that a backend must approve", benchChecks},
	}
}

// bind adds the scenario's flags to fs. Its result validates them.
func (s benchScenario) bind(fs *pflag.FlagSet) scenarioFunc {
	f := &scenarioFlags{FlagSet: fs}
	build := s.define(f)
	return func() (bench.Scenario, error) {
		for _, check := range f.checks {
			if err := check(); err != nil {
				return bench.Scenario{}, err
			}
		}
		return build()
	}
}

// scenarioFlags define numbers together with their ranges.
type scenarioFlags struct {
	*pflag.FlagSet
	checks []func() error
}

// most is the largest count and rate.
const most = 10_000_000

func (f *scenarioFlags) between(name string, value, least, most int, usage string) *int {
	n := f.Int(name, value, usage)
	f.checks = append(f.checks, func() error { return between(name, *n, least, most) })
	return n
}

func (f *scenarioFlags) count(name string, value int, usage string) *int {
	return f.between(name, value, 1, most, usage)
}

func (f *scenarioFlags) rate(name string, value float64, usage string) *float64 {
	n := f.Float64(name, value, usage)
	f.checks = append(f.checks, func() error { return between(name, *n, 0, most) })
	return n
}

func (f *scenarioFlags) payload() *int {
	return f.between("payload", 200, dialect.LeastPayload, 1<<20, "payload size in bytes")
}

func (f *scenarioFlags) traffic(perSecond float64) (rate *float64, payload *int) {
	return f.rate("rate", perSecond, "total number of publishes per second; 0 means as fast as possible"), f.payload()
}

// spread defines connections that join one channel each.
func (f *scenarioFlags) spread(n int) (connections, channels *int) {
	return f.count("connections", n, "number of connections"),
		f.count("channels", n/10, "number of channels; each connection joins one")
}

func between[N int | float64](flag string, n N, least, most int) error {
	if n < N(least) || n > N(most) {
		return fmt.Errorf("--%s is %v, must be %d to %d", flag, n, least, most)
	}
	return nil
}

func benchFanout(f *scenarioFlags) scenarioFunc {
	subscribers := f.count("subscribers", 1000, "number of subscribers")
	publishers := f.count("publishers", 1, "number of publishers")
	stalled := f.Int("stalled", 0, "number of subscribers that stop reading")
	rate, payload := f.traffic(30)
	return func() (bench.Scenario, error) {
		return bench.Fanout(*subscribers, *publishers, *stalled, *rate, *payload),
			between("stalled", *stalled, 0, *subscribers-1)
	}
}

func benchRooms(f *scenarioFlags) scenarioFunc {
	channels := f.count("channels", 10_000, "number of channels")
	members := f.count("members", 10, "number of connections per channel")
	connections := f.Int("connections", 10_000,
		"number of connections; each joins channels x members / connections channels")
	rate, payload := f.traffic(5000)
	return func() (bench.Scenario, error) {
		if err := between("connections", *connections, *members, most); err != nil {
			return bench.Scenario{}, err
		}
		if seats := *channels * *members; seats%*connections != 0 {
			return bench.Scenario{}, fmt.Errorf("--channels x --members is %d, must be a multiple of --connections (%d)",
				seats, *connections)
		}
		return bench.Rooms(*channels, *members, *connections, *rate, *payload), nil
	}
}

func benchChat(f *scenarioFlags) scenarioFunc {
	rooms := f.count("rooms", 1000, "number of rooms")
	rate, payload := f.traffic(1000)
	return func() (bench.Scenario, error) { return bench.Chat(*rooms, *rate, *payload), nil }
}

func benchKeep(f *scenarioFlags) scenarioFunc {
	channels := f.count("channels", 1000, "number of channels, with one member each")
	rate, payload := f.traffic(1000)
	return func() (bench.Scenario, error) { return bench.Keep(*channels, *rate, *payload), nil }
}

func benchIdle(f *scenarioFlags) scenarioFunc {
	connections, channels := f.spread(20_000)
	settle := f.Duration("settle", 10*time.Second, "delay before measuring memory")
	afterGC := f.Bool("after-gc", false, "also measure memory after a garbage collection, which takes up to 150 s")
	return func() (bench.Scenario, error) { return bench.Idle(*connections, *channels, *settle, *afterGC), nil }
}

func benchJoinStorm(f *scenarioFlags) scenarioFunc {
	connections, channels := f.spread(10_000)
	rate := f.rate("rate", 0, "connections per second; 0 means as fast as --at-once allows")
	atOnce := f.count("at-once", 128, "maximum number of concurrent attempts; ignored with --rate")
	return func() (bench.Scenario, error) { return bench.JoinStorm(*connections, *channels, *atOnce, *rate), nil }
}

func benchReconnectStorm(f *scenarioFlags) scenarioFunc {
	connections, channels := f.spread(5000)
	spread := f.Duration("spread", 2*time.Second, "time within which the clients reconnect")
	return func() (_ bench.Scenario, err error) {
		if *spread <= 0 || *spread > time.Minute {
			err = fmt.Errorf("--spread is %s, must be more than 0s and at most %s", *spread, time.Minute)
		}
		return bench.ReconnectStorm(*connections, *channels, *spread), err
	}
}

func benchRecovery(f *scenarioFlags) scenarioFunc {
	subscribers := f.count("subscribers", 1000, "number of subscribers")
	messages := f.between("messages", 100, 1, 100_000, "number of messages published while they are disconnected")
	payload := f.payload()
	cold := f.Bool("cold", false,
		"restart all gateways before the subscribers reconnect; the gateway flags must name a database")
	return func() (bench.Scenario, error) {
		s := bench.Recovery(*subscribers, *messages, *payload)
		s.Cold = *cold
		return s, nil
	}
}

func benchAnswers(f *scenarioFlags) scenarioFunc {
	answers := f.between("answers", 50, 1, 1000, "number of answers at the same time")
	tokens := f.between("tokens", 1000, 1, 10_000, "number of tokens per answer")
	rate := f.Float64("rate", 100, "tokens per second of each answer")
	return func() (bench.Scenario, error) {
		return bench.Streaming(bench.Answers{Count: *answers, Tokens: *tokens, Rate: *rate}),
			between("rate", *rate, 1, 10_000)
	}
}

func benchPresence(f *scenarioFlags) scenarioFunc {
	entries := f.count("entries", 200_000, "number of presence entries: one per member and channel")
	channels := f.count("channels", 20_000, "number of channels")
	connections := f.count("connections", 4000, "number of connections; each joins entries / connections channels")
	return func() (s bench.Scenario, err error) {
		switch each := *entries / *connections; {
		case *entries%*connections != 0:
			return s, fmt.Errorf("--entries is %d, must be a multiple of --connections (%d)", *entries, *connections)
		case each > *channels:
			return s, fmt.Errorf("--channels is %d, must be at least --entries / --connections (%d)", *channels, each)
		}
		return bench.Presence(*entries, *channels, *connections), nil
	}
}

func benchMesh(f *scenarioFlags) scenarioFunc {
	channels := f.count("channels", 100, "number of channels")
	subscribers := f.count("subscribers", 10, "number of subscribers per channel, on the other gateways")
	rate, payload := f.traffic(1000)
	joins := f.rate("joins", 0,
		"joins per second, measured instead of publishes; each channel has one member and one observer")
	return func() (bench.Scenario, error) {
		if *joins > 0 {
			return bench.Joins(*channels, *joins), nil
		}
		return bench.Mesh(*channels, *subscribers, *rate, *payload), nil
	}
}
