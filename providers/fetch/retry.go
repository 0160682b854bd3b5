package fetch

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"sync"
	"time"
)

// maxRetryAfter is the longest Retry-After delay that settle honours.
const maxRetryAfter = 5 * time.Minute

// pauses stores the Retry-After deadline for each URL. The wait happens before the next attempt, not after the failed one,
// because there may be no retry.
type pauses struct {
	mu    sync.Mutex
	until map[string]time.Time
}

// note records a response's Retry-After, and returns err with the delay added to its message.
func (p *pauses) note(address string, r *http.Response, err error) error {
	wait := retryAfter(r.Header, time.Now())
	switch {
	case wait <= 0:
		return err
	case wait > maxRetryAfter:
		return fmt.Errorf("%w; the server asks to wait %s, and settle waits at most %s", err, wait, maxRetryAfter)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.until == nil {
		p.until = map[string]time.Time{}
	}
	p.until[address] = time.Now().Add(wait)
	return fmt.Errorf("%w; the server asks to wait %s: with tries, settle waits and tries again", err, wait)
}

// wait waits until a URL may be requested again.
func (p *pauses) wait(ctx context.Context, address string) error {
	p.mu.Lock()
	left := time.Until(p.until[address])
	p.mu.Unlock()
	if left <= 0 {
		return nil
	}
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-time.After(left):
		return nil
	}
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
