package backend

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/edge/httpapi"
	"github.com/starling-realtime/starling/hub"
)

// continuing begins the key of a turn that continues an answer, and may run a tool. The mid of the
// earlier turn follows.
const continuing = "after-"

// rowTime is how long a contested opening waits for its row after a partial answer. A gateway that
// lacks the others writes it about a second late.
const rowTime = 2 * time.Second

// An opening is a request for an open message with a key, which only one request may get. Most
// gateways decide that with a lock. If exactly half of them answer, the others are no majority
// either, so the table decides.
type opening struct {
	apiPublish

	b      *Backend
	caller httpapi.Caller
	// continued are the IDs of the turn that it continues, which has several if it has copies.
	continued []string
	// keys are the forms that its key can have in earlier openings. It is published with one of them.
	keys []string
	// isUnchecked is set if the database cannot confirm that no turn has the key.
	isUnchecked bool
	// isContested is set while other gateways may accept the key, too.
	isContested bool
	// isTie is set if exactly half of the gateways have answered.
	isTie bool
}

// openOnce publishes an opening with a key, unless another request does, and waits until it is
// stored.
func (b *Backend) openOnce(ctx context.Context, caller httpapi.Caller, p apiPublish) (httpapi.Published, error) {
	stored := make(chan bool, 1)
	p.onStored = func(_ string, isPartial bool) { stored <- isPartial }
	o := opening{apiPublish: p, b: b, caller: caller}
	err := o.admit(ctx)
	if err != nil {
		if problem, ok := errors.AsType[*httpapi.Problem](err); ok {
			p.span.Refuse(string(problem.Code), false)
		}
		return httpapi.Published{}, err
	}
	result, err := b.publishOne(ctx, o.apiPublish)
	if err != nil {
		return result, err
	}
	result.Partial = awaitStored(ctx, stored)
	if b.opts.Actions.IsKept(o.Channel) && (!result.Partial || o.needsTable()) {
		err = o.confirm(ctx, &result)
	}
	if err == nil && o.isContested && o.mustBeAlone() {
		err = undecided("neither most gateways nor the database confirm that this key is unused")
	}
	result.Partial = result.Partial || o.isUnchecked || o.isContested
	return result, err
}

// mustBeAlone reports whether a contested opening is refused instead of partial, because the caller
// relies on being the only writer.
func (o *opening) mustBeAlone() bool { return o.caller.Writer != "" }

// needsTable reports whether the table can and must choose the writer.
func (o *opening) needsTable() bool {
	return o.isContested && o.isTie && o.mustBeAlone() && !o.isUnchecked && o.b.opts.Actions.IsKept(o.Channel)
}

// admit chooses the key to publish with, or returns why the opening must not be published.
func (o *opening) admit(ctx context.Context) error {
	mid, continues := strings.CutPrefix(o.caller.IdempotencyKey, continuing)
	if continues && o.Type == hub.TypeTurn {
		o.continued, o.isUnchecked = o.b.opts.Actions.IDsOf(ctx, o.Channel, mid)
	}
	if err := o.findKeys(); err != nil {
		return err
	}
	if err := o.checkTable(ctx); err != nil { // before the lock, which only lasts for a moment
		return err
	}
	if o.isUnchecked && o.mayRepeatTools() {
		return undecided("the database cannot confirm whether this answer was already continued")
	}
	heard, err := o.b.lockKeys(ctx, o.Message, o.keys)
	if err != nil {
		return err
	}
	if err := o.findKeys(); err != nil { // another opening may have just arrived
		return err
	}
	used := slices.IndexFunc(o.keys, o.isUsed)
	o.key = o.keys[max(used, 0)]
	// The mesh soon forgets gateways that it cannot reach, but the history does not.
	all := max(heard.asked, o.b.opts.Actions.GatewayCount())
	o.isTie = 2*heard.answered == all
	// Only the table can have left the first attempt of a retry undecided.
	o.isContested = 2*heard.answered <= all && (used < 0 || o.b.opts.Actions.IsKept(o.Channel))
	if o.isContested && o.mustBeAlone() && !o.needsTable() {
		return undecided("most gateways do not answer whether this key is unused")
	}
	return nil
}

// findKeys sets keys, and returns an error if memory has another opening with one of them.
func (o *opening) findKeys() error {
	o.keys = nil
	for _, caller := range o.callers() {
		keys, err := o.b.publishKeys(caller, []httpapi.Message{o.Message})
		if err != nil {
			return err
		}
		o.keys = append(o.keys, keys...)
	}
	return nil
}

// callers returns a caller for each form of the key, the preferred one first. All API keys share
// the key of a turn, but those that earlier releases have stored include the API key's name.
func (o *opening) callers() (list []httpapi.Caller) {
	if o.Type != hub.TypeTurn {
		return []httpapi.Caller{o.caller}
	}
	add := func(key string) {
		named := o.caller
		named.IdempotencyKey = key
		shared := named
		shared.Key = ""
		list = append(list, shared, named)
	}
	if len(o.continued) == 0 {
		add(o.caller.IdempotencyKey)
	}
	for _, mid := range o.continued {
		add(continuing + mid)
	}
	return list
}

func (o *opening) isUsed(key string) bool { return o.b.opts.Keys.Has(o.From, o.Channel, key) }

// checkTable returns an error if the table has another turn with the key.
func (o *opening) checkTable(ctx context.Context) error {
	if o.Type != hub.TypeTurn || o.isUnchecked {
		return nil
	}
	repeats, isUnchecked := o.b.opts.Actions.RepeatsStoredTurn(ctx, o.Channel, o.From, o.keys)
	if repeats {
		return keyReused("the turn or its writer")
	}
	o.isUnchecked = isUnchecked
	return nil
}

// mayRepeatTools reports whether a turn continues an answer, and only the table can know if another
// has done that.
func (o *opening) mayRepeatTools() bool {
	hasAllSince := func(mid string) bool { return o.b.opts.Actions.HasAllSince(o.Channel, mid) }
	isOld := len(o.continued) > 0 && !slices.ContainsFunc(o.continued, hasAllSince)
	return isOld && !slices.ContainsFunc(o.keys, o.isUsed)
}

// confirm asks the table whether an opening was the first with its key. An instance outside
// the mesh takes no part in the lock, so it also does that after a majority has answered.
func (o *opening) confirm(ctx context.Context, result *httpapi.Published) error {
	waiting, cancel := context.WithTimeout(ctx, rowTime)
	defer cancel()
	owner, ownersKey, err := o.b.opts.Actions.KeyOwner(ctx, o.Channel, result.MID)
	for err != nil && o.needsTable() && sleep.For(waiting, lastPause) {
		owner, ownersKey, err = o.b.opts.Actions.KeyOwner(waiting, o.Channel, result.MID)
	}
	switch {
	case err != nil:
		result.Partial = true
		return nil // the message is published
	case owner == result.MID:
	case ownersKey != o.key:
		return keyReused("what was sent")
	default:
		result.Duplicate = true
	}
	if o.isContested {
		// The turns of two members each get a row. At least one of them finds the other's.
		err = o.checkTable(ctx)
		o.isContested = o.isUnchecked
	}
	return err
}

// undecided refuses an opening for now.
func undecided(reason string) *httpapi.Problem {
	return &httpapi.Problem{Code: httpapi.CodeUnavailable, Detail: reason + ": try again later", RetryAfter: roundTime}
}
