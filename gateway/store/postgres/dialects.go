package postgres

import (
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"
)

// The URLs of JDBC, Prisma, SQLAlchemy and .NET are translated for pgx, which parses as libpq does.
// Nothing is repaired: a guess could lead to another host, or send another password.

var (
	scheme    = regexp.MustCompile(`^(jdbc:)?([a-z][a-z0-9+_]*)://`)
	ourScheme = regexp.MustCompile(`^postgres(?:ql)?(?:\+\w+)?$`)
	// afterUser matches what may follow the password, with an @ only in the parameters user and
	// password. Any other @ means that the password has an unencoded @ or /.
	afterUser  = regexp.MustCompile(`^[^@?]*(?:\?(?:(?:(?:user|password)=[^&]*|[^&@]*)(?:&|$))*)?$`)
	dotNetPair = regexp.MustCompile(
		`^\s*([A-Za-z][A-Za-z ]*?)\s*=\s*(?:"((?:[^"]|"")*)"|'((?:[^']|'')*)'|([^;]*?))\s*(?:;|$)`)
	keywords = regexp.MustCompile(`^(?:[a-z_]+\s*=.*\s)?(?:host|dbname|database|service)\s*=`)
)

// normalize converts a URL to one of the two forms that pgx reads. pgx would take any other text
// for unknown keywords, and connect to the default database.
func normalize(text string) (string, error) {
	m := scheme.FindStringSubmatch(text)
	switch {
	case text == "":
		return "", invalidURL("it is empty")
	case strings.ContainsRune(text, 0):
		return "", invalidURL("it is not in UTF-8")
	case strings.ContainsAny(text, "\r\n"):
		return "", invalidURL("it has several lines")
	case strings.HasPrefix(text, "psql "): // .NET's keywords can have spaces, and unknown ones are ignored
		return "", invalidURL("it is a command")
	case m != nil && !ourScheme.MatchString(m[2]):
		return "", invalidURL("it is for " + m[2])
	case m != nil:
		return fromURL(text[len(m[0]):], m[1] != "")
	}
	if pairs := dotNetPairs(text); pairs["host"] != "" {
		return fromDotNet(pairs), nil
	}
	if !keywords.MatchString(text) {
		return "", invalidURL("it does not begin with postgres://")
	}
	return text, nil
}

// cutUser splits a URL without its scheme behind the @ that ends the password, if it has one.
func cutUser(text string) (user, rest string) {
	if i := strings.IndexAny(text, "@/"); i >= 0 && text[i] == '@' {
		return text[:i+1], text[i+1:]
	}
	return "", text
}

// fromURL converts a URL without its scheme.
func fromURL(text string, isJDBC bool) (string, error) {
	user, rest := cutUser(text)
	secondUser, _ := cutUser(rest)
	switch {
	case strings.ContainsAny(text, " \t"):
		return "", invalidURL("it has a space, which must be encoded as %20")
	case secondUser != "" || !afterUser.MatchString(rest):
		return "", invalidURL("special characters in the user, the password and the database must be encoded as %XX")
	}
	place, query, _ := strings.Cut(rest, "?")
	params := translateTLS(strings.Split(query, "&"), isJDBC)
	var hosts []string
	for _, p := range params {
		host, found := strings.CutPrefix(p, "host=")
		if found && !strings.Contains(host, "/") {
			hosts = append(hosts, host)
		}
	}
	if len(hosts) > 1 && (place == "" || place[0] == '/') { // as in SQLAlchemy
		place = strings.NewReplacer("%3A", ":", "%3a", ":").Replace(strings.Join(hosts, ",")) + place
		params = slices.DeleteFunc(params, func(p string) bool { return strings.HasPrefix(p, "host=") })
	}
	return "postgres://" + user + place + toQuery(params), nil
}

// anyTLS asks for TLS without saying how to verify the server.
const anyTLS = "ssl=true"

// toQuery joins parameters. It omits anyTLS where that would turn the verification off.
func toQuery(params []string) string {
	verifies := slices.ContainsFunc(params, func(p string) bool { return strings.HasPrefix(p, "sslmode=verify-") })
	params = slices.DeleteFunc(params, func(p string) bool { return p == "" || p == anyTLS && verifies })
	if len(params) == 0 {
		return ""
	}
	return "?" + strings.Join(params, "&")
}

// translateTLS converts other drivers' parameters for TLS to those of PostgreSQL. A URL that makes
// its own driver verify the server must make a gateway do so, too.
func translateTLS(params []string, isJDBC bool) []string {
	given := map[string]string{}
	for i, p := range params {
		name, value, _ := strings.Cut(p, "=")
		value = strings.ToLower(value)
		switch {
		case name == "sslmode" && value == "no-verify":
			value = "require"
		case name == "ssl" && (value == "require" || strings.HasPrefix(value, "verify-")):
			name = "sslmode"
		case name == "ssl" && (value == "" || value == "1" || value == "true"):
			value, params[i] = "true", anyTLS
		}
		if name == "sslmode" {
			params[i] = "sslmode=" + value
		}
		given[name] = value
	}
	// For Prisma, sslcert is the server's authority. For PostgreSQL, it is the client's certificate,
	// which is useless without a key.
	if !isJDBC && given["sslkey"] == "" && os.Getenv("PGSSLKEY") == "" {
		for i, p := range params {
			path, found := strings.CutPrefix(p, "sslcert=")
			switch {
			case !found || path == "":
			case given["sslaccept"] == "accept_invalid_certs" || given["sslrootcert"] != "":
				params[i] = ""
			default:
				params[i] = "sslrootcert=" + path
			}
		}
	}
	mode := given["sslmode"]
	forJDBC := isJDBC && given["ssl"] == "true" && mode == "" &&
		!strings.HasSuffix(given["sslfactory"], "nonvalidatingfactory")
	forPrisma := given["sslaccept"] == "strict" && mode != "disable"
	if forJDBC || forPrisma {
		params = slices.DeleteFunc(params, func(p string) bool { return strings.HasPrefix(p, "sslmode=") })
		params = append(params, "sslmode=verify-full")
	}
	return params
}

// isMisspelledTLS reports whether a parameter that pgx does not know was meant to demand TLS.
func isMisspelledTLS(name, value string) bool {
	plain := strings.NewReplacer("_", "", "-", "").Replace(strings.ToLower(name))
	value = strings.ToLower(value)
	return name != plain && slices.Contains([]string{"ssl", "sslmode", "sslaccept", "sslrootcert"}, plain) ||
		value == "verify-full" || value == "verify-ca" || value == "require" && strings.Contains(plain, "sslm")
}

// dotNetPairs parses a .NET connection string, and translates its keywords: "Server=db;Uid=app"
// becomes {"host": "db", "user": "app"}. It returns nil for any other text.
func dotNetPairs(text string) map[string]string {
	names := map[string]string{
		"host": "host", "server": "host", "port": "port", "database": "dbname", "db": "dbname", "username": "user",
		"userid": "user", "uid": "user", "user": "user", "password": "password", "pwd": "password", "psw": "password",
		"sslmode": "sslmode", "rootcertificate": "sslrootcert", "sslcertificate": "sslcert", "sslkey": "sslkey",
		"dbname": "dbname", "trustservercertificate": "trust",
	}
	pairs := map[string]string{}
	for text != "" {
		m := dotNetPair.FindStringSubmatch(text)
		if m == nil {
			return nil
		}
		name := names[strings.ToLower(strings.ReplaceAll(m[1], " ", ""))]
		value := strings.ReplaceAll(m[2], `""`, `"`) + strings.ReplaceAll(m[3], "''", "'") + m[4]
		isFreeText := name == "password" || strings.EqualFold(m[1], "options")
		if !isFreeText && (strings.Contains(value, "=") || strings.Contains(value, "://")) {
			return nil // PostgreSQL's keywords, which are separated by spaces, or a variable
		}
		pairs[name] = value
		text = text[len(m[0]):]
	}
	delete(pairs, "")
	return pairs
}

func fromDotNet(pairs map[string]string) string {
	if mode := pairs["sslmode"]; mode != "" {
		pairs["sslmode"] = strings.NewReplacer("verifyf", "verify-f", "verifyc", "verify-c").Replace(strings.ToLower(mode))
	}
	if pairs["sslmode"] == "require" && strings.EqualFold(pairs["trust"], "false") {
		pairs["sslmode"] = "verify-full"
	}
	delete(pairs, "trust")
	host, params := pairs["host"], []string{}
	if strings.Contains(host, ":") && (strings.Count(host, ":") == 1 || strings.ContainsAny(host, ",[")) {
		delete(pairs, "host") // it has ports
	} else {
		host = ""
	}
	for name, value := range pairs {
		params = append(params, name+"="+escape(value))
	}
	slices.Sort(params)
	return "postgres://" + host + "/?" + strings.Join(params, "&")
}

func escape(s string) string { return strings.ReplaceAll(url.QueryEscape(s), "+", "%20") }
