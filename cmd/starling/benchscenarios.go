package main

import (
	"fmt"
	"time"

	"github.com/spf13/pflag"

	"github.com/starling-realtime/starling/internal/bench"
	"github.com/starling-realtime/starling/internal/bench/dialect"
)

// A benchScenario is a subcommand of `starling bench`. make validates its flags.
type benchScenario struct {
	name, short string
	bind        func(*pflag.FlagSet)
	make        func() (bench.Scenario, error)
}

func benchScenarios() []benchScenario {
	return []benchScenario{
		benchFanout(), benchRooms(), benchChat(), benchKeep(), benchIdle(), benchJoinStorm(), benchReconnectStorm(),
		benchRecovery(), benchAnswers(), benchPresence(), benchMesh(), benchChecks(),
	}
}

const (
	rateUsage    = "total number of publishes per second; 0 means as fast as possible"
	payloadUsage = "payload size in bytes"
)

func benchFanout() benchScenario {
	subscribers, publishers, stalled, rate, payload := 1000, 1, 0, 30.0, 200
	return benchScenario{
		name: "fanout", short: "One channel with many subscribers",
		bind: func(fs *pflag.FlagSet) {
			fs.IntVar(&subscribers, "subscribers", subscribers, "number of subscribers")
			fs.IntVar(&publishers, "publishers", publishers, "number of publishers")
			fs.IntVar(&stalled, "stalled", stalled, "number of subscribers that stop reading")
			fs.Float64Var(&rate, "rate", rate, rateUsage)
			fs.IntVar(&payload, "payload", payload, payloadUsage)
		},
		make: func() (bench.Scenario, error) {
			return bench.Fanout(subscribers, publishers, stalled, rate, payload), first(
				atLeast("subscribers", subscribers, 1), atLeast("publishers", publishers, 1),
				between("stalled", stalled, 0, subscribers-1), traffic(rate, payload))
		},
	}
}

func benchRooms() benchScenario {
	channels, members, connections, rate, payload := 10_000, 10, 10_000, 5000.0, 200
	return benchScenario{
		name: "rooms", short: "Many small channels whose members publish",
		bind: func(fs *pflag.FlagSet) {
			fs.IntVar(&channels, "channels", channels, "number of channels")
			fs.IntVar(&members, "members", members, "number of connections per channel")
			fs.IntVar(&connections, "connections", connections,
				"number of connections; each joins channels x members / connections channels")
			fs.Float64Var(&rate, "rate", rate, rateUsage)
			fs.IntVar(&payload, "payload", payload, payloadUsage)
		},
		make: func() (bench.Scenario, error) {
			err := first(
				atLeast("channels", channels, 1), atLeast("members", members, 1),
				atLeast("connections", connections, members), traffic(rate, payload))
			if err == nil && (channels*members%connections != 0 || channels*members < connections) {
				err = fmt.Errorf("--channels x --members is %d, must be a multiple of --connections (%d)",
					channels*members, connections)
			}
			if err != nil {
				return bench.Scenario{}, err
			}
			return bench.Rooms(channels, members, connections, rate, payload), nil
		},
	}
}

func benchChat() benchScenario {
	rooms, rate, payload := 1000, 1000.0, 200
	return benchScenario{
		name: "chat", short: "Rooms of two with history, spread over a cluster, without and with traffic",
		bind: func(fs *pflag.FlagSet) {
			fs.IntVar(&rooms, "rooms", rooms, "number of rooms")
			fs.Float64Var(&rate, "rate", rate, rateUsage)
			fs.IntVar(&payload, "payload", payload, payloadUsage)
		},
		make: func() (bench.Scenario, error) {
			if err := first(atLeast("rooms", rooms, 1), traffic(rate, payload)); err != nil {
				return bench.Scenario{}, err
			}
			return bench.Chat(rooms, rate, payload), nil
		},
	}
}

func benchKeep() benchScenario {
	channels, rate, payload := 1000, 1000.0, 200
	return benchScenario{
		name: "keep", short: "Publishes that are kept in a database, whose gateway flags must follow --",
		bind: func(fs *pflag.FlagSet) {
			fs.IntVar(&channels, "channels", channels, "number of channels, with one member each")
			fs.Float64Var(&rate, "rate", rate, rateUsage)
			fs.IntVar(&payload, "payload", payload, payloadUsage)
		},
		make: func() (bench.Scenario, error) {
			return bench.Keep(channels, rate, payload), first(atLeast("channels", channels, 1), traffic(rate, payload))
		},
	}
}

func benchAnswers() benchScenario {
	a := bench.Answers{Count: 50, Tokens: 1000, Rate: 100}
	return benchScenario{
		name: "answers", short: "AI answers as open messages, beside a publish per token",
		bind: func(fs *pflag.FlagSet) {
			fs.IntVar(&a.Count, "answers", a.Count, "number of answers at the same time")
			fs.IntVar(&a.Tokens, "tokens", a.Tokens, "number of tokens per answer")
			fs.Float64Var(&a.Rate, "rate", a.Rate, "tokens per second of each answer")
		},
		make: func() (bench.Scenario, error) {
			return bench.Streaming(a), first(
				between("answers", a.Count, 1, 1000), between("tokens", a.Tokens, 1, 10_000), between("rate", int(a.Rate), 1, 10_000))
		},
	}
}

func benchIdle() benchScenario {
	connections, channels, settle, afterGC := 20_000, 2000, 10*time.Second, false
	return benchScenario{
		name: "idle", short: "Idle connections that only receive presence events",
		bind: func(fs *pflag.FlagSet) {
			fs.IntVar(&connections, "connections", connections, "number of connections")
			fs.IntVar(&channels, "channels", channels, "number of channels; each connection joins one")
			fs.DurationVar(&settle, "settle", settle, "delay before measuring memory")
			fs.BoolVar(&afterGC, "after-gc", afterGC, "also measure memory after a garbage collection, which takes up to 150 s")
		},
		make: func() (bench.Scenario, error) {
			return bench.Idle(connections, channels, settle, afterGC), first(
				atLeast("connections", connections, 1), atLeast("channels", channels, 1))
		},
	}
}

func benchJoinStorm() benchScenario {
	connections, channels, atOnce, rate := 10_000, 1000, 128, 0.0
	return benchScenario{
		name: "join-storm", short: "Many clients that connect at once",
		bind: func(fs *pflag.FlagSet) {
			fs.IntVar(&connections, "connections", connections, "number of connections")
			fs.IntVar(&channels, "channels", channels, "number of channels; each connection joins one")
			fs.Float64Var(&rate, "rate", rate, "connections per second; 0 means as fast as --at-once allows")
			fs.IntVar(&atOnce, "at-once", atOnce, "maximum number of concurrent attempts; ignored with --rate")
		},
		make: func() (bench.Scenario, error) {
			return bench.JoinStorm(connections, channels, atOnce, rate), first(
				atLeast("connections", connections, 1), atLeast("channels", channels, 1),
				atLeast("at-once", atOnce, 1), notNegative("rate", rate))
		},
	}
}

func benchReconnectStorm() benchScenario {
	connections, channels, spread := 5000, 500, 2*time.Second
	return benchScenario{
		name: "reconnect-storm", short: "Many clients that lose their connection at once and reconnect",
		bind: func(fs *pflag.FlagSet) {
			fs.IntVar(&connections, "connections", connections, "number of connections")
			fs.IntVar(&channels, "channels", channels, "number of channels; each connection joins one")
			fs.DurationVar(&spread, "spread", spread, "time within which the clients reconnect")
		},
		make: func() (bench.Scenario, error) {
			err := first(atLeast("connections", connections, 1), atLeast("channels", channels, 1))
			if err == nil && (spread <= 0 || spread > time.Minute) {
				err = fmt.Errorf("--spread is %s, must be more than 0s and at most %s", spread, time.Minute)
			}
			return bench.ReconnectStorm(connections, channels, spread), err
		},
	}
}

func benchRecovery() benchScenario {
	subscribers, messages, payload, cold := 1000, 100, 200, false
	return benchScenario{
		name: "recovery", short: "Subscribers that reconnect at once and receive what they missed",
		bind: func(fs *pflag.FlagSet) {
			fs.IntVar(&subscribers, "subscribers", subscribers, "number of subscribers")
			fs.IntVar(&messages, "messages", messages, "number of messages published while they are disconnected")
			fs.IntVar(&payload, "payload", payload, payloadUsage)
			fs.BoolVar(&cold, "cold", cold,
				"restart all gateways before the subscribers reconnect; the gateway flags must name a database")
		},
		make: func() (bench.Scenario, error) {
			s := bench.Recovery(subscribers, messages, payload)
			s.Cold = cold
			return s, first(
				atLeast("subscribers", subscribers, 1), between("messages", messages, 1, 100_000), traffic(0, payload))
		},
	}
}

func benchPresence() benchScenario {
	entries, channels, connections := 200_000, 20_000, 4000
	return benchScenario{
		name: "presence", short: "Many presence entries on one gateway, and their cost for the others",
		bind: func(fs *pflag.FlagSet) {
			fs.IntVar(&entries, "entries", entries, "number of presence entries: one per member and channel")
			fs.IntVar(&channels, "channels", channels, "number of channels")
			fs.IntVar(&connections, "connections", connections,
				"number of connections; each joins entries / connections channels")
		},
		make: func() (bench.Scenario, error) {
			err := first(
				atLeast("entries", entries, 1), atLeast("channels", channels, 1), atLeast("connections", connections, 1))
			if err == nil && entries%connections != 0 {
				err = fmt.Errorf("--entries is %d, must be a multiple of --connections (%d)", entries, connections)
			}
			if err == nil && entries/connections > channels {
				err = fmt.Errorf("--channels is %d, must be at least --entries / --connections (%d)",
					channels, entries/connections)
			}
			if err != nil {
				return bench.Scenario{}, err
			}
			return bench.Presence(entries, channels, connections), nil
		},
	}
}

func benchMesh() benchScenario {
	channels, subscribers, rate, payload, joins := 100, 10, 1000.0, 200, 0.0
	return benchScenario{
		name: "mesh", short: "Publishes or joins on one gateway, received on the others",
		bind: func(fs *pflag.FlagSet) {
			fs.IntVar(&channels, "channels", channels, "number of channels")
			fs.IntVar(&subscribers, "subscribers", subscribers, "number of subscribers per channel, on the other gateways")
			fs.Float64Var(&rate, "rate", rate, rateUsage)
			fs.IntVar(&payload, "payload", payload, payloadUsage)
			fs.Float64Var(&joins, "joins", joins,
				"joins per second, measured instead of publishes; each channel has one member and one observer")
		},
		make: func() (bench.Scenario, error) {
			err := first(
				atLeast("channels", channels, 1), atLeast("subscribers", subscribers, 1),
				traffic(rate, payload), notNegative("joins", joins))
			if joins > 0 {
				return bench.Joins(channels, joins), err
			}
			return bench.Mesh(channels, subscribers, rate, payload), err
		},
	}
}

func atLeast(flag string, n, least int) error { return between(flag, n, least, 10_000_000) }

func between(flag string, n, least, most int) error {
	if n < least || n > most {
		return fmt.Errorf("--%s is %d, must be %d to %d", flag, n, least, most)
	}
	return nil
}

func traffic(rate float64, payload int) error {
	return first(notNegative("rate", rate), between("payload", payload, dialect.LeastPayload, 1<<20))
}

func notNegative(flag string, rate float64) error {
	if rate < 0 || rate > 10_000_000 {
		return fmt.Errorf("--%s is %g, must be 0 to 10000000", flag, rate)
	}
	return nil
}

// first returns the first error.
func first(errs ...error) error {
	for _, err := range errs {
		if err != nil {
			return err
		}
	}
	return nil
}
