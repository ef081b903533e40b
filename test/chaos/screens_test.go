package chaos

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
)

// pageSize is the limit of the lists. A reader keeps their place unless missedPages have followed.
const pageSize, missedPages = 25, 20

// A person looks at a MessageList of client/js, which runs in screens.mjs.
type person struct {
	name    string
	network habit
	// related is the list's option. inThread and atLink give it the options thread and around.
	related          int
	inThread, atLink bool
	// scrolledUp is set for a reader, who writes nothing, and never returns to the latest message.
	scrolledUp bool

	wakesAt     moment // 0 while awake
	hasScrolled bool
	place       string // the mid at the top of a reader's screen, at the last look
}

// A habit is what happens to a person's connection.
type habit int

const (
	stays      habit = iota
	reconnects       // about once a second
	naps             // for seconds, which is longer than the room's memory lasts
	sleeps           // from one look until the next
)

var people = []person{
	{name: "desktop"},
	{name: "desktop-with-reactions", related: 20},
	{name: "commuter", network: reconnects},
	{name: "commuter-with-reactions", network: reconnects, related: 2},
	{name: "commuter-in-thread", network: reconnects, related: 20, inThread: true},
	{name: "phone", network: naps},
	{name: "phone-with-reactions", network: naps, related: 20},
	{name: "phone-in-thread", network: naps, inThread: true},
	{name: "laptop", network: sleeps},
	{name: "reader", network: naps, scrolledUp: true},
	{name: "reader-with-reactions", network: sleeps, related: 2, scrolledUp: true},
	{name: "reader-at-link", network: naps, related: 20, scrolledUp: true, atLink: true},
}

// A gesture is a method of the devices in screens.mjs.
type gesture struct {
	verb   string
	weight int
}

var gestures = []gesture{{"send", 40}, {"react", 25}, {"edit", 40}, {"delete", 15}, {"markRead", 20}, {"scroll", 5}}

// screens are the people of an episode. They share a room with a backend, and reach all instances,
// also one outside the mesh. The model knows nothing about this room: only its rows count.
type screens struct {
	*episode
	room    *room
	backend *member
	rand    *rand.Rand
	people  []person
	// rowsBefore is how many rows the room had at the last look.
	rowsBefore int

	// looking keeps the people and the backend from acting while their screens are compared.
	looking sync.RWMutex

	mu       sync.Mutex // for one command at a time
	commands *json.Encoder
	answers  *json.Decoder
	exit     func()
}

func newScreens(e *episode, n int) *screens {
	s := &screens{episode: e, rand: rand.New(rand.NewPCG(e.rand.Uint64(), 0)), backend: e.newMember("backend")}
	s.room = &room{roomKind: smallRoom, channel: fmt.Sprint(smallRoom.name, ":screens-", n)}
	s.backend.gateways = e.net.nodes
	// Numbers 41 to 90 are the thread of number 40.
	e.db.SQL(fmt.Sprintf(`INSERT INTO starling.messages (mid, channel, at, boot, number, type, sender, payload, rev, about)
		SELECT '%s' || n, '%s', now() - interval '1 day' + n * interval '1 s', 3, n, 'm', 'old', to_json('old ' || n), 0,
			CASE WHEN n BETWEEN 41 AND 90 THEN '%[1]s40' END
		FROM generate_series(1, 150) n`, s.oldMID(""), s.room.channel))
	s.startNode()
	s.people = append(s.people, people...)
	for i := range s.people {
		s.open(&s.people[i])
	}
	return s
}

func (s *screens) oldMID(number string) string { return s.room.channel + "." + number }

func (s *screens) startNode() {
	log, err := os.OpenFile(filepath.Join(s.logs, "screens.log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	require.NoError(s.t, err)
	defer log.Close()
	node := exec.CommandContext(s.t.Context(), "node", "screens.mjs")
	node.Stderr = log
	input, err := node.StdinPipe()
	require.NoError(s.t, err)
	output, err := node.StdoutPipe()
	require.NoError(s.t, err)
	require.NoError(s.t, node.Start())
	s.commands, s.answers = json.NewEncoder(input), json.NewDecoder(output)
	s.exit = func() {
		_ = input.Close()
		_ = node.Wait()
	}
}

func (s *screens) close() {
	s.backend.close()
	s.exit()
}

// tell sends a command to a person's device. Only the answer to "show" has a screen.
func (s *screens) tell(p *person, verb string, command object) (answer screen) {
	addresses := []string{}
	for _, g := range s.net.nodes {
		if g.serves() && !g.paused.Load() {
			addresses = append(addresses, g.Address())
		}
	}
	command["name"], command["verb"], command["addresses"] = p.name, verb, addresses
	s.mu.Lock()
	defer s.mu.Unlock()
	err := s.commands.Encode(command)
	if err == nil {
		err = s.answers.Decode(&answer)
	}
	s.judge(clientsRun).that(err == nil, nil, "%s: %v; see %s/screens.log", verb, err, s.logs)
	return answer
}

// open loads the page on a person's device.
func (s *screens) open(p *person) {
	options := object{"limit": pageSize}
	if p.related > 0 {
		options["related"] = p.related
	}
	if p.inThread {
		options["thread"] = s.thread(p)
	}
	if p.atLink {
		options["around"] = s.oldMID("20")
	}
	p.wakesAt, p.hasScrolled, p.place = 0, false, ""
	s.tell(p, "open", object{
		"address": s.gateways[0].Address(), "token": raw.Token(secret, p.name, allPermissions),
		"channel": s.room.channel, "options": options,
	})
}

// thread returns what the messages in a person's list are about.
func (s *screens) thread(p *person) string {
	if p.inThread {
		return s.oldMID("40")
	}
	return ""
}

// act lets networks come and go, and one person do one random thing, even while offline.
func (s *screens) act() {
	time.Sleep(100 * time.Millisecond)
	s.looking.RLock()
	defer s.looking.RUnlock()
	for i := range s.people {
		s.followHabit(&s.people[i])
	}
	p := &s.people[s.rand.IntN(len(s.people))]
	if p.scrolledUp {
		if s.rand.IntN(8) == 0 {
			s.tell(p, "scroll", object{})
		}
		return
	}
	s.gesture(p, choose(s.rand, gestures, func(g gesture) int { return g.weight }).verb, s.rand.IntN(1<<30))
}

func (s *screens) gesture(p *person, verb string, dice int) {
	s.tell(p, verb, object{"text": fmt.Sprint(verb, " ", s.ids.Add(1), " of ", p.name), "dice": dice})
	s.loaded(s.now(), writeBytes)
}

func (s *screens) followHabit(p *person) {
	switch {
	case p.wakesAt > s.now():
	case p.wakesAt > 0:
		s.wake(p)
	case p.network == reconnects && s.rand.IntN(10) == 0:
		s.tell(p, "reconnect", object{})
	case p.network == naps && s.rand.IntN(15) == 0:
		p.wakesAt = s.now() + time.Duration(1500+s.rand.IntN(2500))*time.Millisecond
		s.tell(p, "sleep", object{})
	case p.network == sleeps:
		p.wakesAt = never
		s.tell(p, "sleep", object{})
	}
}

func (s *screens) wake(p *person) {
	p.wakesAt = 0
	s.tell(p, "wake", object{})
}

// actAsBackend publishes, edits or deletes over HTTP, or publishes in SQL.
func (s *screens) actAsBackend() {
	time.Sleep(700 * time.Millisecond)
	s.looking.RLock()
	defer s.looking.RUnlock()
	switch m := s.backend; m.rand.IntN(4) {
	case 0:
		m.publishOverHTTP(s.room)
	case 1:
		m.publishInSQL(s.room)
	case 2:
		m.change(s.room, "edit")
	default:
		m.change(s.room, "delete")
	}
}

// sendNow makes sure that a message is on its way.
func (s *screens) sendNow() { s.gesture(&s.people[0], "send", 0) }

// look wakes everybody, and waits until each screen shows what is stored. With reload, people load
// the page again first.
func (s *screens) look(reload bool) {
	s.looking.Lock()
	defer s.looking.Unlock()
	for i := range s.people {
		p := &s.people[i]
		s.wake(p)
		if reload {
			s.tell(p, "close", object{})
			s.open(p)
		}
	}
	promise := screensAreRight
	if reload {
		promise = reloadIsRight
	}
	// A slow machine keeps lists busy for long, so only those tries count in which none is busy.
	// An idle list can still load a partial page again, after up to 20 s.
	const manyTries, longWait = 30, 30 * time.Second
	var table rows
	var mistakes map[*person]string
	tries, lastBusy := 0, s.now()
	eventually(patience, func() bool {
		time.Sleep(100 * time.Millisecond)
		var isBusy bool
		if table, mistakes, isBusy = s.compare(); isBusy {
			tries, lastBusy = 0, s.now()
			return false
		}
		tries++
		return len(mistakes) == 0 || tries > manyTries && s.now()-lastBusy > longWait
	})
	text := ""
	for p, mistake := range mistakes {
		text += "\n" + p.name + " " + mistake
		s.tell(p, "dump", object{"file": filepath.Join(s.logs, fmt.Sprintf("%s-%s.txt", p.name, seconds(s.now())))})
	}
	s.rowsBefore = len(table)
	s.judge(promise).that(text == "", nil, "at %s, in %s:%s", seconds(s.now()), s.room.channel, text)
	s.judge(sentOnce).that(table.repeated() == "", nil, "%s has %q twice", s.room.channel, table.repeated())
}

// compare returns the first mistake on each screen. If there is none, it notes the readers' places.
func (s *screens) compare() (table rows, mistakes map[*person]string, isBusy bool) {
	table, ok := readRows(&s.sql, s.room.channel)
	places := map[*person]string{}
	mistakes, isBusy = map[*person]string{}, !ok
	for i := range s.people {
		p := &s.people[i]
		if len(table)-s.rowsBefore > missedPages*pageSize {
			p.place = ""
		}
		shown := s.tell(p, "show", object{})
		isBusy = isBusy || shown.IsBusy
		if mistake := shown.mistake(table, s.thread(p), p.related > 0, p.place); mistake != "" {
			mistakes[p] = mistake
		}
		switch {
		case !p.scrolledUp:
		case !p.hasScrolled && !shown.IsBusy:
			s.tell(p, "scroll", object{})
			p.hasScrolled, mistakes[p], isBusy = true, "is scrolling up", true
		case len(shown.Items) > 0:
			places[p] = shown.Items[0].MID
		}
	}
	if len(mistakes) == 0 {
		for p, place := range places {
			p.place = place
		}
	}
	return table, mistakes, isBusy
}
