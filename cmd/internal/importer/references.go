package importer

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/starling-realtime/starling/gateway/portable"
)

// checkReferences finds the lines that have another's id, or name a message that does not exist.
func (j *job) checkReferences(ctx context.Context, ids *ledger) error {
	var twins twins
	var orphans positions
	err := ids.each(func(u, first use) {
		switch {
		case u.role() == defines && u == first, u.role() != defines && first.role() == defines:
		case u.role() == defines && u.content == first.content:
			j.settled.add(u.position())
			j.report.leaveOut("lines that repeat another", 1)
		case u.role() == defines:
			twins.add(u.position(), first.position())
		case u.role() == isAbout:
			orphans.add(u.position())
		case u.role() == quotes:
			j.report.unknownQuotes++
		default:
			j.report.unknownReads++
		}
	})
	if err != nil {
		return err
	}
	if twins.all.len() > 0 {
		if err := j.refuseTwins(ctx, &twins); err != nil {
			return err
		}
	}
	if orphans.len() == 0 {
		return nil
	}
	isOrphan := func(e *entry) bool { return orphans.has(e.position) && !j.settled.has(e.position) }
	return j.inBatches(ctx, isOrphan, j.refuseOrphans)
}

// twins are lines that differ from an earlier one with the same id.
type twins struct {
	all positions
	// originals has the earlier position for the first twins, which are all that the report shows.
	originals map[int]int
}

func (t *twins) add(position, original int) {
	t.all.add(position)
	if t.originals == nil {
		t.originals = map[int]int{}
	}
	if t.originals[position] = original; len(t.originals) > maxExamples {
		delete(t.originals, slices.Max(slices.Collect(maps.Keys(t.originals))))
	}
}

func (j *job) refuseTwins(ctx context.Context, t *twins) error {
	wheres := map[int]string{}
	for _, original := range t.originals {
		wheres[original] = ""
	}
	return j.spool.each(ctx, func(e *entry) error {
		if _, isOriginal := wheres[e.position]; isOriginal {
			wheres[e.position] = e.where
		}
		if !t.all.has(e.position) {
			return nil
		}
		line, err := portable.Parse(e.line)
		what := fmt.Sprintf("%s %.80q", line.Kind, cmp.Or(line.ID, line.Member, line.Channel))
		if line.Kind != portable.Room {
			what += fmt.Sprintf(" of %.80q", line.Channel)
		}
		j.settled.add(e.position)
		j.report.refuseAs("twin", e, fmt.Sprintf("%s is already in the input (%s), with other content: "+
			"each id must be unique in its room", what, wheres[t.originals[e.position]]))
		return err
	})
}

// refuseOrphans refuses the messages whose about was not imported earlier either, because no page
// would show them. It asks by a dry run, which needs no other permission.
func (j *job) refuseOrphans(ctx context.Context, orphans batch) error {
	type name struct{ channel, id string }
	var parents batch
	indexes, names, isReply := map[name]int{}, make([]name, len(orphans)), make([]bool, len(orphans))
	for i, orphan := range orphans {
		line, err := portable.Parse(orphan.line)
		if err != nil {
			return err
		}
		names[i], isReply[i] = name{line.Channel, line.About}, line.Type != "reaction" && !line.Deleted
		if _, isAsked := indexes[names[i]]; isAsked {
			continue
		}
		parent, err := encodeLine(&portable.Line{
			Kind: portable.Message, Channel: line.Channel, ID: line.About, At: line.At, Deleted: true,
		})
		if err != nil {
			return err
		}
		indexes[names[i]] = len(parents)
		parents = append(parents, item{line: parent})
	}
	if err := j.send(ctx, parents, true); err != nil {
		return err
	}
	for i := range orphans {
		detail := fmt.Sprintf("about is %.80q: must be a message of %.80q, in the input or imported before",
			names[i].id, names[i].channel)
		switch {
		case parents[indexes[names[i]]].exists:
			continue
		case isReply[i] && j.DetachReplies:
			j.detached.add(orphans[i].position)
			continue
		case isReply[i]:
			detail += ". Import the older messages first, or add --detach-replies"
		}
		j.settled.add(orphans[i].position)
		j.report.refuse(&orphans[i].entry, detail)
	}
	return nil
}

// detach turns the replies without a thread into ordinary messages.
func (j *job) detach(b batch) {
	for i := range b {
		if b[i].isDetached = j.detached.has(b[i].position); b[i].isDetached {
			b[i].line = objectOf(b[i].line).without("about").encode()
		}
	}
}
