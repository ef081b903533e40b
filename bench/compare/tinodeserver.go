package main

import (
	"context"
	"crypto/hmac"
	"crypto/md5" //nolint:gosec // the format of Tinode's API keys
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/gorilla/websocket"

	"github.com/starling-realtime/starling/bench"
	"github.com/starling-realtime/starling/bench/dialect"
	"github.com/starling-realtime/starling/bench/load"
	"github.com/starling-realtime/starling/internal/freeport"
)

const (
	tinodeName   = "tinode"
	tinodeSource = "https://github.com/tinode/chat"
	// tinodeSalt signs the API key. Neither is secret: Tinode's apps contain their key.
	tinodeSalt = "starling-compare-starling-compare"
)

// tinodeAPIKey returns the key for clients: a header and its signature.
func tinodeAPIKey() string {
	const version, sequence = 1, 1
	header := []byte{0: version, 5: sequence, 7: 0} // app 0, without root rights
	signature := hmac.New(md5.New, []byte(tinodeSalt))
	signature.Write(header)
	return base64.URLEncoding.EncodeToString(signature.Sum(header))
}

// findTinode returns an error if one of Tinode's programs is missing.
func (o *options) findTinode() error {
	path, err := exec.LookPath(o.tinode)
	if err == nil {
		o.tinode, err = filepath.Abs(path) // it runs in another folder
	}
	if err == nil {
		_, err = exec.LookPath(o.tinodeDB())
	}
	if err != nil {
		return fmt.Errorf("--tinode: must be the path of the server from %s, with tinode-db beside it: %w",
			tinodeSource, err)
	}
	return nil
}

// tinodeDB returns the path of the program that creates Tinode's tables.
func (o *options) tinodeDB() string { return filepath.Join(filepath.Dir(o.tinode), "tinode-db") }

// startTinode creates Tinode's tables and starts its nodes.
func (o *options) startTinode(ctx context.Context, name string, group *processes, db *database) (bench.Server, error) {
	server := bench.Server{Name: name, Dialect: name, Prepare: prepareTinode}
	addresses, err := freeport.Pick(2 * o.nodes)
	if err != nil {
		return server, err
	}
	forClients, forNodes := addresses[:o.nodes], addresses[o.nodes:]
	file := filepath.Join(group.dir, "tinode.json")
	text, err := json.Marshal(tinodeConfig(db, forNodes))
	if err = errors.Join(err, os.WriteFile(file, text, 0o600)); err != nil {
		return server, err
	}
	out, err := exec.CommandContext(ctx, o.tinodeDB(), "-config", file).CombinedOutput()
	if err != nil {
		return server, fmt.Errorf("tinode-db, which must be built with the tag postgres: %w: %s", err, out)
	}
	for i, address := range forClients {
		argv := []string{o.tinode, "-config", file, "-listen", address, "-static_data", "-", "-expvar", "/vars"}
		if o.nodes > 1 {
			argv = append(argv, "-cluster_self", forNodes[i])
		}
		if err := group.start(ctx, address, nil, argv...); err != nil {
			return server, err
		}
		server.Addresses, server.PIDs = append(server.Addresses, "ws://"+address), append(server.PIDs, group.pid())
	}
	return server, await(ctx, "Tinode", func(ctx context.Context) error { return checkTinodeCluster(ctx, forClients) })
}

// tinodeConfig returns the settings of all nodes. Their names are their addresses in the cluster.
func tinodeConfig(db *database, nodes []string) map[string]any {
	type object = map[string]any
	config := object{
		"api_key_salt": []byte(tinodeSalt), "max_subscriber_count": 1_000_000, "push": []object{},
		"auth_config": object{
			"anonymous": object{},
			"token":     object{"key": []byte(rand.Text() + rand.Text()), "serial_num": 1, "expire_in": 24 * 60 * 60},
		},
		"store_config": object{
			"uid_key": []byte(rand.Text()[:16]), "use_adapter": "postgres",
			"adapters": object{"postgres": object{
				"Host": "127.0.0.1", "Port": db.port, "User": "postgres", "Passwd": db.password,
				"DBName": "tinode", "SSLMode": "disable", "sql_timeout": 10, "conn_max_lifetime": 600,
				"max_open_conns": connectionsPerNode, "max_idle_conns": connectionsPerNode,
			}},
		},
	}
	if len(nodes) > 1 {
		var list []object
		for _, address := range nodes {
			list = append(list, object{"name": address, "addr": address})
		}
		config["cluster_config"] = object{"nodes": list}
	}
	return config
}

// checkTinodeCluster returns an error until every node has connected to all others.
func checkTinodeCluster(ctx context.Context, addresses []string) error {
	for _, address := range addresses {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+"/vars", nil)
		if err != nil {
			return err
		}
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			return err
		}
		var vars struct{ LiveClusterNodes int }
		if err := errors.Join(json.NewDecoder(response.Body).Decode(&vars), response.Body.Close()); err != nil {
			return err
		}
		if vars.LiveClusterNodes < len(addresses)-1 {
			return fmt.Errorf("%s has reached %d other nodes", address, vars.LiveClusterNodes)
		}
	}
	return nil
}

// prepareTinode creates the accounts and topics of a plan, and adds their tokens and names to it.
func prepareTinode(ctx context.Context, plan *load.Plan) error {
	plan.Tokens, plan.Names = map[string]string{}, make([]string, plan.Channels)
	for _, m := range plan.Members() {
		if err := signUp(ctx, plan, m); err != nil {
			return fmt.Errorf("signing %s up with Tinode: %w", m.ID, err)
		}
	}
	return nil
}

// signUp creates a member's account, and those of its topics that don't exist yet. It uses the
// member's own node, because Tinode keeps a topic on the node where it was created.
func signUp(ctx context.Context, plan *load.Plan, m load.Member) error {
	// Everybody may join, read, write, see presence and share.
	const open = `"desc":{"defacs":{"auth":"JRWPS","anon":"JRWPS"}}`
	uri, _ := tinode{}.Request(dialect.Member{})
	conn, response, err := websocket.DefaultDialer.DialContext(ctx, m.Target+uri, nil)
	if err != nil {
		return err
	}
	_ = response.Body.Close()
	defer func() { _ = conn.Close() }()
	if _, err := askTinode(conn, string(tinode{}.Greeting())); err != nil {
		return err
	}
	account, err := askTinode(conn, `{"acc":{"id":"acc","user":"new","scheme":"anonymous","login":true,`+open+`}}`)
	if err != nil {
		return err
	}
	plan.Tokens[m.ID] = account.Params.Token
	for _, n := range m.Channels {
		if plan.Names[n] != "" {
			continue
		}
		topic, err := askTinode(conn, fmt.Sprintf(`{"sub":{"id":"new","topic":"new%d","set":{%s}}}`, n, open))
		if err != nil {
			return err
		}
		plan.Names[n] = topic.Topic
	}
	return nil
}

// askTinode sends a request and waits for its reply.
func askTinode(conn *websocket.Conn, request string) (*tinodeReply, error) {
	err := errors.Join(
		conn.SetReadDeadline(time.Now().Add(time.Minute)), conn.WriteMessage(websocket.TextMessage, []byte(request)))
	var m tinodeMessage
	for err == nil && m.Ctrl == nil {
		err = conn.ReadJSON(&m)
	}
	if err == nil && m.Ctrl.Code >= http.StatusMultipleChoices {
		err = fmt.Errorf("%s: %d %s", request, m.Ctrl.Code, m.Ctrl.Text)
	}
	return m.Ctrl, err
}
