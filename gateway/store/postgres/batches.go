package postgres

import "context"

// MaxTogether limits the memberships of [DB.SetMembers] and [DB.RemoveMembers], so that their
// transaction does not hold up other changes.
const MaxTogether = 100

// A MemberSetting is a membership with the fields to set.
type MemberSetting struct {
	Membership
	MemberFields
}

// SetMembers is [DB.SetMember] for 1 to [MaxTogether] memberships, in one transaction.
func (db *DB) SetMembers(ctx context.Context, list []MemberSetting) (added []bool, err error) {
	requests := make([]changeRequest, len(list))
	for i, m := range list {
		requests[i] = setting(m.Membership, m.MemberFields)
	}
	return db.decideAll(ctx, list[0].Channel, requests)
}

// RemoveMembers is [DB.RemoveMember] for 1 to [MaxTogether] memberships, in one transaction.
func (db *DB) RemoveMembers(ctx context.Context, list []Membership) error {
	requests := make([]changeRequest, len(list))
	for i, m := range list {
		requests[i] = removing(m)
	}
	_, err := db.decideAll(ctx, list[0].Member, requests)
	return err
}

// decideAll makes some results of [decision] as one change, which takes two round trips.
func (db *DB) decideAll(ctx context.Context, owner string, list []changeRequest) (changed []bool, err error) {
	n := len(list) - 1
	all, changed, outcomes := list[n], make([]bool, n+1), make([]Change, n)
	for i, r := range list[:n] {
		change := statement{sql: r.sql, args: r.args, into: []any{&changed[i]}}
		all.first = append(all.first, r.lock(), change, r.readOutcome(&outcomes[i]))
	}
	last, err := db.change(ctx, owner, all)
	if err != nil {
		return nil, err
	}
	for _, o := range outcomes {
		if o.At != 0 && db.OnOutcome != nil {
			db.OnOutcome(o)
		}
	}
	changed[n] = last
	return changed, nil
}
