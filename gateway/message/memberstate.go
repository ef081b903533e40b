package message

// A MemberState is what a member has chosen for one of their rooms. Other members never see it. It
// passes through all layers as one value: docs/contributing/code.md says where a new field goes.
type MemberState struct {
	Muted, Hidden, MarkedUnread bool
}

// AppendFields appends the fields that are set to a JSON object that already has others.
func (s MemberState) AppendFields(b []byte) []byte {
	if s.Muted {
		b = append(b, `,"muted":true`...)
	}
	if s.Hidden {
		b = append(b, `,"hidden":true`...)
	}
	if s.MarkedUnread {
		b = append(b, `,"markedUnread":true`...)
	}
	return b
}

// A StateChange sets fields of a [MemberState]. Nil leaves a field as it is.
type StateChange struct {
	Muted, Hidden, MarkedUnread *bool
}

// A StateField points to a field of a [StateChange], and has its name in requests.
type StateField struct {
	Name  string
	Value **bool
}

// Fields returns all fields of the change.
func (c *StateChange) Fields() []StateField {
	return []StateField{{"muted", &c.Muted}, {"hidden", &c.Hidden}, {"markedUnread", &c.MarkedUnread}}
}
