package check

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/download"
	"github.com/settle-cm/settle/model/secret"
	"github.com/settle-cm/settle/providers/fetch"
)

// urlTimeout is the default `timeout` of a URL check.
const urlTimeout = 10 * time.Second

func (o *Options) decodeURL(b *model.Body) *spec {
	p := fetch.Probe{
		URL: b.Text("url"), Header: decodeHeader(b), Address: b.Text("address"), Statuses: decodeStatuses(b),
		Contains: b.Text("contains"), Timeout: cmp.Or(b.Duration("timeout"), urlTimeout),
	}
	refuseInvalid(b, "url", fetch.CheckProbeURL)
	refuseInvalid(b, "address", fetch.CheckAddress)
	if b.Has("contains") && p.Contains == "" {
		b.Refuse("contains", "the text is empty, so every answer contains it", "leave it out")
	}
	b.Secrets = append(b.Secrets, secret.ListCredentials(p.URL)...)
	s := &spec{}
	stored := p
	if b.Has("ca") {
		p.CA, _ = b.ResolvePath("ca", b.Values["ca"]) // ResolvePath reports an invalid path itself
		stored.CA = o.Settled(p.CA)
		s.inputs = []string{p.CA}
	}
	s.ask = o.newProbe(p, b.Bool("sensitive"))
	s.form = listProbeFields(stored).encode()
	if b.Bool("sensitive") && p.URL != "" {
		b.Secrets = append(b.Secrets, p.URL)
	}
	return s
}

func (o *Options) newProbe(p fetch.Probe, isSensitive bool) Ask {
	return func(ctx context.Context) model.Reading {
		err := o.Probe(ctx, p)
		if isSensitive {
			err = download.Request{URL: secretless(p.URL)}.HideURL(err)
		}
		return model.Reading{Err: err}
	}
}

// secretless strips the user and password from a URL, because HideURL would mistake them for the host.
func secretless(url string) string {
	return strings.Replace(secret.HideCredentials(url), "***@", "", 1)
}

func refuseInvalid(b *model.Body, property string, check func(string) error) {
	if !b.Has(property) {
		return
	}
	if err := check(b.Text(property)); err != nil {
		b.Refuse(property, err.Error(), model.SuggestionOf(err))
	}
}

func decodeStatuses(b *model.Body) (statuses []int) {
	const suggestion = "write a number such as 200, or a list such as [200, 401]"
	if v := b.Values["status"]; v.Shape == model.List && len(v.Items) == 0 {
		b.Refuse("status", "the list is empty", suggestion)
	}
	for _, v := range b.Each("status") {
		status, err := strconv.Atoi(v.Text)
		if err != nil || status < 200 || status > 599 {
			b.RefuseAt(v.Pos, "status", "want an HTTP status from 200 to 599", suggestion)
		}
		statuses = append(statuses, status)
	}
	return statuses
}

var headerName = model.Pattern("^[A-Za-z0-9!#$%&'*+.^_`|~-]+$")

// minSecret is the minimum length of a secret that can be redacted.
const minSecret = 4

func decodeHeader(b *model.Body) http.Header {
	header := http.Header{}
	for _, h := range b.Values["header"].Pairs {
		text := strings.TrimSpace(h.Value.Text) // a token from a file ends with a newline
		switch {
		case !headerName().MatchString(h.Key):
			b.RefuseAt(h.Pos, "header", fmt.Sprintf("%q is no name of a header", h.Key), "write letters, digits and -")
		case strings.ContainsFunc(text, func(r rune) bool { return r != '\t' && unicode.IsControl(r) }):
			b.RefuseAt(h.Pos, "header", "the value of "+h.Key+" has a line break or a control character", "write it on one line")
		case len(header.Values(h.Key)) > 0:
			b.RefuseAt(h.Pos, "header", h.Key+" is given twice", "drop one of them")
		}
		header.Set(h.Key, text)
		isSwitch := text == "true" || text == "false" // as for X-Bypass-Cache; it would be redacted throughout the report
		if secret.Mentions(h.Key) && len(text) >= minSecret && !isSwitch {
			b.Secrets = append(b.Secrets, text)
		}
	}
	return header
}

// headerField is the name prefix of the serialized fields that store HTTP headers.
const headerField = "header:"

func listProbeFields(p fetch.Probe) fields {
	f := fields{
		"url":      {p.URL},
		"address":  {p.Address},
		"ca":       {p.CA},
		"status":   formatSet(p.Statuses),
		"contains": {p.Contains},
		"timeout":  {p.Timeout.String()},
	}
	for name, values := range p.Header {
		f[headerField+name] = values
	}
	return f
}

func readProbe(f fields) (fetch.Probe, error) {
	statuses, err := f.numbers("status")
	if err != nil {
		return fetch.Probe{}, err
	}
	timeout, err := time.ParseDuration(f.text("timeout"))
	if err != nil {
		return fetch.Probe{}, errUnreadable
	}
	p := fetch.Probe{
		URL: f.text("url"), Header: http.Header{}, Address: f.text("address"), CA: f.text("ca"),
		Statuses: statuses, Contains: f.text("contains"), Timeout: timeout,
	}
	for field, values := range f {
		if name, ok := strings.CutPrefix(field, headerField); ok {
			p.Header[name] = values
		}
	}
	return p, nil
}
