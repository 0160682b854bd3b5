package fetch

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"sync"
	"time"

	"github.com/settle-cm/settle/model"
)

// maxRetryAfter is the longest Retry-After delay that settle honours.
const maxRetryAfter = 5 * time.Minute

// pauses stores the Retry-After deadline for each URL. The wait happens before the next attempt, not after the failed one,
// because there may be no retry.
type pauses struct {
	mu    sync.Mutex
	until map[string]pause
}

// pause is a Retry-After deadline.
type pause struct {
	end     time.Time
	tooLong error // for an attempt that would have to wait longer than maxRetryAfter
}

// note records a response's Retry-After, and returns err with the delay added to its message.
func (p *pauses) note(address string, r *http.Response, err error) error {
	wait := retryAfter(r.Header, time.Now())
	if wait <= 0 {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.until == nil {
		p.until = map[string]pause{}
	}
	tooLong := fmt.Errorf("%w; the server asks to wait %s, and settle waits at most %s", err, wait, maxRetryAfter)
	p.until[address] = pause{end: time.Now().Add(wait), tooLong: tooLong}
	if wait > maxRetryAfter {
		return tooLong
	}
	return fmt.Errorf("%w; the server asks to wait %s: with tries, settle waits and tries again", err, wait)
}

// wait waits until a URL may be requested again. If that would take longer than maxRetryAfter, it fails at once.
func (p *pauses) wait(ctx context.Context, address string) error {
	p.mu.Lock()
	asked := p.until[address]
	p.mu.Unlock()
	left := time.Until(asked.end)
	switch {
	case left <= 0:
		return nil
	case left > maxRetryAfter:
		return asked.tooLong
	}
	return model.Sleep(ctx, left)
}

// retryAfter parses the Retry-After header, which is seconds or a date (RFC 9110, 10.2.3). A date is compared with the
// server's Date header, because the clocks may differ.
func retryAfter(h http.Header, now time.Time) time.Duration {
	text := h.Get("Retry-After")
	if seconds, err := strconv.ParseUint(text, 10, 32); err == nil {
		return time.Duration(seconds) * time.Second
	}
	until, err := http.ParseTime(text)
	if err != nil {
		return 0
	}
	if date, err := http.ParseTime(h.Get("Date")); err == nil {
		now = date
	}
	return until.Sub(now.Truncate(time.Second))
}
