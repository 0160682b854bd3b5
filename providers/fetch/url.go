package fetch

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
)

const schemeFile = "file"

// Check returns an error when a text is no URL that Get accepts. The error never
// holds the text, which may contain a password.
func Check(text string) error {
	_, err := parse(text)
	return err
}

func parse(text string) (*url.URL, error) {
	u, err := url.Parse(escape(text))
	switch {
	case err != nil:
		return nil, model.NewAdvice("it is no URL", "write https://HOST/PATH")
	case u.User != nil:
		return nil, model.NewAdvice("a user and a password in a URL are shown by every program", "set username and password")
	case u.Scheme == schemeFile && (u.Host != "" && u.Host != "localhost" || !strings.HasPrefix(u.Path, "/")):
		return nil, model.NewAdvice("a file URL names an absolute path of this machine", "write file:///PATH")
	case u.Scheme == schemeFile:
		return u, nil
	case u.Scheme != "http" && u.Scheme != "https":
		return nil, model.NewAdvice(fmt.Sprintf("the scheme %q is not supported", u.Scheme), "write https://, http:// or file:///")
	case u.Hostname() == "":
		return nil, model.NewAdvice("the host is missing", "write "+u.Scheme+"://HOST/PATH")
	}
	u.Fragment = ""
	return u, nil
}

var (
	// notInURL matches the characters that a URL must escape, except control characters.
	notInURL = model.Pattern("[^\\x00-\\x7f]|[ \"<>\\\\^`{|}]")
	percent  = model.Pattern(`%([0-9A-Fa-f]{2})?`)
)

// escape escapes what people and servers leave unescaped in a URL, and keeps the escapes that
// it has. net/http sends a query as it stands, and turns the %2F of a path into a slash when
// another character needs an escape.
func escape(text string) string {
	end := strings.IndexAny(text+"?", "?#")
	path := percent().ReplaceAllStringFunc(text[:end], func(found string) string {
		if found == "%" {
			return "%25"
		}
		return found
	})
	return notInURL().ReplaceAllStringFunc(path+text[end:], url.PathEscape)
}

// escapingLocations is a transport that escapes the targets of redirects.
type escapingLocations struct{ http.RoundTripper }

func (t escapingLocations) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := t.RoundTripper.RoundTrip(request)
	if err != nil || response.Header.Get("Location") == "" {
		return response, err
	}
	location := escape(response.Header.Get("Location"))
	if _, err := url.Parse(location); err != nil { // net/http quotes it in its error, and the query may have a signature
		location = cutSecrets(location)
	}
	response.Header.Set("Location", location)
	return response, nil
}

// cutSecrets returns an invalid URL without its query, its fragment and its credentials. The result is invalid too.
func cutSecrets(invalid string) string {
	shown := secret.HideCredentials(invalid[:strings.IndexAny(invalid+"?", "?#")])
	if _, err := url.Parse(shown); err == nil { // the mistake was in a removed part
		return shown + "#%"
	}
	return shown
}

// isSameServer reports whether two URLs have one host and one port. The default ports count as
// one, so that a server may lead from http to https.
func isSameServer(a, b *url.URL) bool {
	defaults := map[string]string{"http": "80", "https": "443"}
	portA, portB := cmp.Or(a.Port(), defaults[a.Scheme]), cmp.Or(b.Port(), defaults[b.Scheme])
	return strings.EqualFold(a.Hostname(), b.Hostname()) && (portA == portB || portA == defaults[a.Scheme] && portB == defaults[b.Scheme])
}

// show returns a URL for messages. A query may hold a token, so it is left out.
func show(u *url.URL) string {
	shown := url.URL{Scheme: u.Scheme, Host: u.Host, Path: u.Path, RawPath: u.RawPath}
	return shown.String()
}

// errRedirects reports a chain of redirects without an end.
var errRedirects = fmt.Errorf("more than %d redirects", maxRedirects)

// checkRedirect decides whether a redirect is followed. Headers and credentials
// of the request go to the first host only, and neither does the URL of the first
// host, which may hold a token.
func checkRedirect(next *http.Request, before []*http.Request) error {
	first, last := before[0], before[len(before)-1]
	switch {
	case len(before) > maxRedirects:
		return errRedirects
	case last.URL.Scheme == "https" && next.URL.Scheme != "https":
		return fmt.Errorf("%s leads from https to %s, which is not followed", show(last.URL), next.URL.Scheme)
	case next.URL.Scheme != "http" && next.URL.Scheme != "https":
		return fmt.Errorf("%s leads to the scheme %q, which is not followed", show(last.URL), next.URL.Scheme)
	case next.URL.User != nil:
		return errors.New("a redirect holds a user and a password, which is not followed")
	}
	foreign := !isSameServer(next.URL, first.URL)
	for _, r := range before {
		foreign = foreign || !isSameServer(r.URL, first.URL)
	}
	next.Header.Del("Referer")
	if foreign {
		next.Header = http.Header{"User-Agent": first.Header["User-Agent"], "Accept-Encoding": first.Header["Accept-Encoding"]}
		next.Host = ""
	}
	return nil
}
