// Package slack converts the export of a Slack workspace: lists of users and rooms, and beside them
// a folder for each room, with a file for each day.
package slack

import (
	"cmp"
	"fmt"
	"io/fs"
	"iter"
	"path"
	"slices"
	"strings"
	"time"

	"golang.org/x/text/unicode/norm"

	"github.com/starling-realtime/starling/cmd/internal/importer/source"
)

// Read returns the records of the export in the folder name. The addresses of its files have
// access tokens, so they must not be stored or shown.
func Read(files fs.FS, name string, ids *source.IDs) iter.Seq2[source.Record, error] {
	return source.Convert("Slack", ids, func(chat *source.Chat) error {
		w := &workspace{
			chat: chat, ids: ids,
			users: map[string]user{}, publicNames: map[string]string{}, folders: map[string][]string{},
		}
		for _, pass := range []func(source.Document) error{w.readUsers, w.readRooms} {
			if err := source.Documents(files, name, pass); err != nil {
				return err
			}
		}
		return chat.Messages(func() error { return source.Documents(files, name, w.readDay) })
	})
}

type workspace struct {
	chat  *source.Chat
	ids   *source.IDs
	users map[string]user
	// publicNames has the name of each public channel. Those of the others are secret.
	publicNames map[string]string
	// folders has the ids of the rooms whose messages would be in a folder.
	folders map[string][]string
}

type user struct {
	ID       string  `json:"id"`
	Name     string  `json:"name"`
	RealName string  `json:"real_name"`
	Profile  profile `json:"profile"`
	Deleted  bool    `json:"deleted"`
	IsAdmin  bool    `json:"is_admin"`
	IsOwner  bool    `json:"is_owner"`
}

type profile struct {
	DisplayName string `json:"display_name"`
	RealName    string `json:"real_name"`
	Image       string `json:"image_72"`
}

func (u user) person() source.Person {
	name := cmp.Or(u.Profile.DisplayName, u.Profile.RealName, u.RealName, u.Name)
	return source.Person{ID: u.ID, Name: name, Avatar: withoutTokens(u.Profile.Image)}
}

func (w *workspace) readUsers(file source.Document) error {
	if name := path.Base(file.Path); name != "users.json" && name != "org_users.json" {
		return nil
	}
	return w.chat.Read(file, func(d *source.Decoder) error {
		return source.Each(d, "user", func(_ string, u user) error {
			w.users[u.ID] = u
			return nil
		})
	})
}

type room struct {
	ID         string   `json:"id"`
	Name       string   `json:"name"`
	Created    int64    `json:"created"`
	Members    []string `json:"members"`
	IsArchived bool     `json:"is_archived"`
	IsPrivate  bool     `json:"is_private"`
}

func (w *workspace) readRooms(file source.Document) error {
	folder, list := path.Split(file.Path)
	if !slices.Contains([]string{"channels.json", "groups.json", "mpims.json", "dms.json"}, list) {
		return nil
	}
	return w.chat.Read(file, func(d *source.Decoder) error {
		return source.Each(d, "room", func(where string, r room) error {
			if r.Name != r.ID && w.ids.HasRoom(r.Name) {
				return fmt.Errorf("--ids must have the room %q under its id %q, because names can change", r.Name, r.ID)
			}
			key := folderKey(folder + cmp.Or(r.Name, r.ID))
			if !slices.Contains(w.folders[key], r.ID) {
				w.folders[key] = append(w.folders[key], r.ID)
			}
			if list == "channels.json" && !r.IsPrivate {
				w.publicNames[r.ID] = r.Name
			}
			w.chat.Room(where, w.describe(r, list))
			return nil
		})
	})
}

// folderKey is the same for names that a file system may take for one.
func folderKey(folder string) string { return strings.ToLower(norm.NFC.String(folder)) }

func (w *workspace) describe(r room, list string) source.Room {
	isChannel := list == "channels.json" || list == "groups.json"
	described := source.Room{ID: r.ID, Direct: list == "dms.json", ReadOnly: r.IsArchived, Complete: true}
	if r.Created > 0 {
		described.Created = time.Unix(r.Created, 0).UTC()
	}
	if isChannel {
		described.Title = r.Name
	}
	for _, id := range r.Members {
		u := w.users[id]
		u.ID = id
		member := source.Member{Person: u.person(), Hidden: r.IsArchived}
		if isChannel && (u.IsAdmin || u.IsOwner) {
			member.Role = source.RoleModerator
		}
		if u.Deleted {
			member.LeftOut = "memberships of deactivated users"
		}
		described.Members = append(described.Members, member)
	}
	return described
}

func (w *workspace) readDay(file source.Document) error {
	if _, err := time.Parse(time.DateOnly+".json", path.Base(file.Path)); err != nil {
		return nil //nolint:nilerr // it has no messages
	}
	folder := path.Dir(file.Path)
	switch rooms := w.folders[folderKey(folder)]; {
	case len(rooms) == 1:
		return w.chat.Read(file, func(d *source.Decoder) error {
			return source.Each(d, "message", func(where string, m message) error { return w.add(where, rooms[0], m) })
		})
	case len(rooms) > 1:
		// A guess could show the messages of a private room in a public one.
		w.chat.Refuse(file.Path, fmt.Errorf("the rooms %s have the same name, so their messages can't be told apart: "+
			"rename one in Slack, and export again", strings.Join(rooms, " and ")))
	case strings.HasPrefix(path.Base(folder), "FC:"), strings.HasPrefix(path.Base(folder), "FC_"):
		w.chat.LeaveOut(file.Path, "days of comments on canvases")
	default:
		w.chat.Refuse(file.Path, fmt.Errorf("not found: the room %q in channels.json, groups.json, mpims.json or dms.json",
			path.Base(folder)))
	}
	return nil
}
