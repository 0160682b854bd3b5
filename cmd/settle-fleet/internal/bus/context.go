// Package bus speaks NATS. It is the only package that knows the library. What
// comes over the bus is trusted with nothing: releases and rollouts are signed,
// and everything else is a machine's account of itself.
package bus

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nkeys"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/source"
	"github.com/settle-cm/settle/providers/bounded"
)

// Context is a NATS context file (ADR-21), as the nats command keeps them.
type Context struct {
	Description string `json:"description,omitempty"`
	URL         string `json:"url,omitempty"`
	User        string `json:"user,omitempty"`
	Password    string `json:"password,omitempty"`
	Token       string `json:"token,omitempty"`
	Creds       string `json:"creds,omitempty"`
	NKey        string `json:"nkey,omitempty"`
	UserJWT     string `json:"user_jwt,omitempty"`
	Cert        string `json:"cert,omitempty"`
	Key         string `json:"key,omitempty"`
	CA          string `json:"ca,omitempty"`
	TLSFirst    bool   `json:"tls_first,omitempty"`
	InboxPrefix string `json:"inbox_prefix,omitempty"`
	Domain      string `json:"jetstream_domain,omitempty"`

	file string // relative paths are below its directory
}

// ignored are keys of a context that do not change how settle-fleet connects.
// Keys that are in neither list would, so they are refused unless empty.
var ignored = map[string]bool{"color_scheme": true, "description": true, "jetstream_event_prefix": true}

// LoadContext reads a context from a file, or by its name from the directory of
// the nats command.
func LoadContext(name string) (*Context, error) {
	path := findContext(name)
	text, err := bounded.ReadFile(path, bounded.Text)
	if err != nil {
		return nil, fmt.Errorf("read NATS context: %w", err)
	}
	c := &Context{file: path}
	var keys map[string]any
	if err := json.Unmarshal(text, &keys); err != nil {
		return nil, fmt.Errorf("read NATS context %s: %w", path, err)
	}
	for key, value := range keys {
		if ignored[key] || value == "" || value == false || value == nil {
			delete(keys, key)
		}
	}
	rest, err := json.Marshal(keys)
	if err != nil {
		return nil, fmt.Errorf("read NATS context %s: %w", path, err)
	}
	decoder := json.NewDecoder(bytes.NewReader(rest))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(c); err != nil {
		return nil, fmt.Errorf("read NATS context %s: %s is not supported", path, strings.TrimPrefix(err.Error(), "json: "))
	}
	if c.URL == "" {
		return nil, fmt.Errorf("read NATS context %s: it has no url", path)
	}
	return c, nil
}

// findContext returns the file of a context. A name with a dot is a file if that exists. The nats
// command keeps its contexts below ~/.config on every system.
func findContext(name string) string {
	kept := filepath.Join(cmp.Or(os.Getenv("XDG_CONFIG_HOME"), filepath.Join(os.Getenv("HOME"), ".config")), "nats", "context", name+".json")
	if strings.Contains(name, "/") || strings.Contains(name, ".") && (exists(name) || !exists(kept)) {
		return name
	}
	return kept
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// MachineInbox returns the prefix under which a machine gets answers. It is a
// hash, so that no machine's prefix covers another's.
func MachineInbox(machine string) string {
	sum := sha256.Sum256([]byte(machine))
	return "_INBOX_" + hex.EncodeToString(sum[:16])
}

// path returns the file that a key of the context names. Variables are expanded, as by the nats
// command, unless a file has the name as it is written.
func (c *Context) path(name string) string {
	if literal := c.resolve(name); exists(literal) {
		return literal
	}
	return c.resolve(os.ExpandEnv(name))
}

func (c *Context) resolve(name string) string {
	if rest, ok := strings.CutPrefix(name, "~/"); ok {
		return filepath.Join(os.Getenv("HOME"), rest)
	}
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(filepath.Dir(c.file), name)
}

// Credentials returns the files with which the context proves who connects.
func (c *Context) Credentials() (files []string) {
	for _, name := range []string{c.Creds, c.NKey, c.Key} {
		if name != "" {
			files = append(files, c.path(name))
		}
	}
	if c.Password != "" || c.Token != "" || source.Redact(c.URL) != c.URL {
		files = append(files, c.file)
	}
	return files
}

// options returns the options of the library.
func (c *Context) options() (options []nats.Option, err error) {
	add := func(o nats.Option) { options = append(options, o) }
	if c.User != "" {
		add(nats.UserInfo(c.User, c.Password))
	}
	if c.Token != "" {
		add(nats.Token(c.Token))
	}
	if c.Creds != "" {
		add(nats.UserCredentials(c.path(c.Creds)))
	}
	if c.NKey != "" {
		o, err := nats.NkeyOptionFromSeed(c.path(c.NKey))
		if err != nil {
			return nil, fmt.Errorf("read nkey: %w", err)
		}
		add(o)
	}
	if c.UserJWT != "" {
		return nil, errors.New("user_jwt is not supported: use creds")
	}
	if c.Cert != "" {
		add(nats.ClientCert(c.path(c.Cert), c.path(c.Key)))
	}
	if c.CA != "" {
		add(nats.RootCAs(c.path(c.CA)))
	}
	if c.TLSFirst {
		add(nats.TLSHandshakeFirst())
	}
	if c.InboxPrefix != "" {
		add(nats.CustomInboxPrefix(c.InboxPrefix))
	}
	return options, nil
}

// NewKey makes a key for a user and returns its seed and its public part.
func NewKey() (seed []byte, public string, err error) {
	pair, err := nkeys.CreateUser(nkeys.AlgEd25519)
	if err != nil {
		return nil, "", err
	}
	if public, err = pair.PublicKey(); err == nil {
		seed, err = pair.Seed()
	}
	return seed, public, err
}

// PublicKey returns the public part of a seed.
func PublicKey(seed []byte) (string, error) {
	pair, err := nkeys.FromSeed(bytes.TrimSpace(seed))
	if err != nil {
		return "", err
	}
	return pair.PublicKey()
}

// IsPublicKey reports whether a text is the public key of a user.
func IsPublicKey(text string) bool { return nkeys.IsValidPublicUserKey(text) }

// Options say how to connect.
type Options struct {
	Name string // shown by the server
	Keep bool   // connect again for ever, also when the first attempt fails or the key is not known yet
	Once bool   // a lost connection stays lost
	Warn func(err error)
}

// ErrKey is returned for a key that the server does not know, or knows for another machine.
var ErrKey = errors.New("compare the entry of this key in the server's configuration with settle-fleet permissions, and reload the server")

// connectLimit bounds how long connecting takes.
const connectLimit = 3 * time.Second

// Connect connects to the server of a context, for a fleet.
func Connect(c *Context, fleet string, o Options) (*Conn, error) {
	options, err := c.options()
	if err != nil {
		return nil, fmt.Errorf("connect to NATS: %w", err)
	}
	var refused atomic.Bool
	options = append(options, nats.Name(o.Name), nats.Timeout(connectLimit),
		nats.ErrorHandler(func(_ *nats.Conn, _ *nats.Subscription, err error) {
			if errors.Is(err, nats.ErrPermissionViolation) || errors.Is(err, nats.ErrAuthorization) {
				if refused.Swap(true) {
					return // one key that lacks its rights has many such errors
				}
				err = fmt.Errorf("%w: %w", err, ErrKey)
			}
			if o.Warn != nil {
				o.Warn(err)
			}
		}))
	reconnected := make(chan struct{}, 1)
	ring := func(nc *nats.Conn) {
		if nc.Stats().Reconnects > 0 { // the first attempt has missed nothing
			select {
			case reconnected <- struct{}{}:
			default:
			}
		}
	}
	closed := make(chan struct{})
	switch {
	case o.Keep:
		options = append(options, nats.RetryOnFailedConnect(true), nats.MaxReconnects(-1), nats.IgnoreAuthErrorAbort(),
			nats.ReconnectWait(2*time.Second), nats.ReconnectJitter(5*time.Second, 5*time.Second),
			nats.ConnectHandler(ring), nats.ReconnectHandler(ring), nats.ReconnectErrHandler(warnOfNewCause(c.URL, o.Warn)),
			nats.ClosedHandler(func(*nats.Conn) { close(closed) }))
	case o.Once:
		options = append(options, nats.NoReconnect())
	default:
		// Without a buffer a write fails at once, and cannot arrive after its command has given up.
		options = append(options, nats.MaxReconnects(-1), nats.ReconnectWait(time.Second), nats.ReconnectBufSize(-1))
	}
	nc, err := nats.Connect(c.URL, options...)
	if errors.Is(err, nats.ErrAuthorization) {
		err = fmt.Errorf("%w: %w", err, ErrKey)
	}
	if errors.Is(err, nats.ErrNoServers) {
		err = errors.New("no server answers: check that nats-server runs, and the url of the context")
	}
	if _, malformed := errors.AsType[*url.Error](err); malformed { // its text has the password
		err = errors.New("the URL is not valid: write special characters of a password as %XX")
	}
	if err != nil {
		return nil, fmt.Errorf("connect to NATS at %s: %w", source.Redact(c.URL), err)
	}
	conn := &Conn{nc: nc, Fleet: fleet, api: "$JS.API", domain: c.Domain, Reconnected: reconnected, Closed: closed}
	if c.Domain != "" {
		conn.api = "$JS." + c.Domain + ".API"
	}
	return conn, nil
}

// warnOfNewCause returns a handler for failed attempts to connect. They come every few seconds, so
// it warns once for each cause of an outage.
func warnOfNewCause(address string, warn func(error)) nats.ConnErrHandler {
	said := map[string]bool{} // the library calls its handlers one at a time
	var outage uint64
	return func(nc *nats.Conn, err error) {
		if received := nc.Stats().InMsgs; received != outage {
			outage = received
			clear(said)
		}
		if warn != nil && !said[err.Error()] && !errors.Is(err, nats.ErrAuthorization) {
			said[err.Error()] = true
			warn(fmt.Errorf("connect to NATS at %s: %w", source.Redact(address), err))
		}
	}
}
