package config

import (
	"cmp"
	"errors"
	"net"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"
)

// databaseURL matches the hosts and the parameters of a URL whose credentials end unambiguously. The driver ends them
// at the first @, and shows whatever follows in its errors.
var databaseURL = regexp.MustCompile(
	`^postgres(?:ql)?://(?:[^@/?#]*@)?([^@/?#]*)(?:/[^@?#]*)?(?:\?((?:[^@&=]*(?:=[^&]*)?(?:&|$))*))?$`)

// CheckDatabaseURL returns an error unless a URL keeps its password apart, and says whether to use TLS with a database
// on another machine. The error doesn't repeat the URL.
func CheckDatabaseURL(text string) error {
	if !strings.HasPrefix(text, "postgres://") && !strings.HasPrefix(text, "postgresql://") {
		return errors.New("want a URL such as postgres://parley@db.example.net/parley?sslmode=verify-full")
	}

	parts := databaseURL.FindStringSubmatch(text)
	if _, err := url.Parse(text); err != nil || parts == nil {
		return errors.New("invalid URL: in a user name or password, write @ as %40, / as %2F, ? as %3F, # as %23 " +
			"and % as %25, or put the password in PGPASSWORD")
	}

	parameters, _ := url.ParseQuery(parts[2]) // the driver checks them
	hosts := strings.Split(cmp.Or(parameters.Get("host"), parts[1], os.Getenv("PGHOST")), ",")
	if cmp.Or(parameters.Get("sslmode"), os.Getenv("PGSSLMODE")) == "" && slices.ContainsFunc(hosts, isRemoteHost) {
		return errors.New("sslmode: missing for a database on another machine: add sslmode=verify-full to the URL, " +
			"or sslmode=disable to send messages unencrypted")
	}
	return nil
}

// isRemoteHost reports whether a host of a database, which may have a port, is neither loopback nor a Unix socket.
func isRemoteHost(address string) bool {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		host = strings.Trim(address, "[]")
	}

	isSocket := host == "" || host[0] == '/' || strings.HasPrefix(strings.ToUpper(host), "%2F")
	return !isSocket && !isLoopback(host)
}
