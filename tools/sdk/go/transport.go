package waggle

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

const (
	firstBackoff = 100 * time.Millisecond
	maxBackoff   = 2 * time.Second
)

// These share a status with transient errors, but waiting does not fix their cause.
var permanentCodes = map[string]bool{"AUTH_RATE_LIMIT": true, "BACKUP_DISABLED": true, "HUB_DISABLED": true}

// endpoints are the nodes that the user listed. Calls stay with one until it fails.
type endpoints struct {
	urls    []string
	current atomic.Int32
}

func newEndpoints(urls []string) (*endpoints, error) {
	if len(urls) == 0 {
		return nil, refuse("give at least one endpoint")
	}
	result := &endpoints{}
	for _, text := range urls {
		parsed, err := url.Parse(text)
		if err != nil || parsed.Scheme != "http" && parsed.Scheme != "https" || parsed.Hostname() == "" ||
			parsed.User != nil || strings.ContainsAny(text, "?# ") {
			return nil, refuse("an endpoint must be an http or https URL without credentials, query or fragment")
		}
		result.urls = append(result.urls, strings.TrimRight(parsed.String(), "/"))
	}
	return result, nil
}

// A call with a requestID may write. An unrepeatable one is retried only if it had no effect.
type call struct {
	method, target string
	body           any
	header         http.Header
	requestID      string
	unrepeatable   bool
	// Work that ran out of time would do so again, so DEADLINE_EXCEEDED is not retried.
	deadlineIsFinal bool
	// The response reports on each item, also with the status 422, which says that none has succeeded.
	reportsItems bool
}

func (c *Client) get(ctx context.Context, target string) (*Response, error) {
	return c.send(ctx, call{method: http.MethodGet, target: target})
}

func post(target string, body any) call {
	return call{method: http.MethodPost, target: target, body: body}
}

func (c *Client) write(ctx context.Context, next call, options []WriteOption) (*Response, error) {
	var err error
	if next.requestID, err = requestIDOf(options); err != nil {
		return nil, err
	}
	return c.send(ctx, next)
}

// send makes the attempts of one call. All have the same body and request id, so the node applies a write once.
func (c *Client) send(ctx context.Context, next call) (*Response, error) {
	content, err := contentOf(next.body)
	if err != nil {
		return nil, err
	}
	endpoint := int(c.endpoints.current.Load())
	outcomeUnknown := false
	for retried := 0; ; retried++ {
		base := c.endpoints.urls[endpoint]
		response, mayHaveRun, err := c.attempt(ctx, base, next, content)
		var failure *Error
		switch {
		case err != nil:
			failure = &Error{Kind: ErrTransport, Message: fmt.Sprintf("no response from %s: %v", base, err), cause: err}
		case response.Status < 300, next.reportsItems && response.Status == http.StatusUnprocessableEntity:
			return response, nil
		default:
			failure = errorOf(response)
			mayHaveRun = response.Status >= 500 && response.Status != http.StatusNotImplemented
		}
		// A later refusal says nothing about an earlier attempt.
		outcomeUnknown = outcomeUnknown || mayHaveRun && next.requestID != ""
		failure.OutcomeUnknown, failure.RequestID = outcomeUnknown, next.requestID

		nodeFailed := failure.Kind == ErrTransport || failure.Kind == ErrUnavailable
		if !nodeFailed && failure.Kind != ErrRateLimit || permanentCodes[failure.Code] {
			return nil, failure
		}
		if ctx.Err() != nil {
			return nil, interrupted(ctx, failure)
		}
		if nodeFailed {
			endpoint = (endpoint + 1) % len(c.endpoints.urls)
			c.endpoints.current.Store(int32(endpoint))
		}
		if next.deadlineIsFinal && failure.Code == "DEADLINE_EXCEEDED" {
			return nil, failure
		}
		if mayHaveRun && next.unrepeatable || retried >= c.settings.retries || failure.RetryAfter > c.settings.maxRetryAfter {
			return nil, failure
		}
		wait := time.NewTimer(failure.RetryAfter + backoff(retried))
		select {
		case <-wait.C:
		case <-ctx.Done():
			wait.Stop()
			return nil, interrupted(ctx, failure)
		}
	}
}

func backoff(retried int) time.Duration {
	full := math.Min(float64(maxBackoff), math.Ldexp(float64(firstBackoff), retried))
	return time.Duration(full * (1 + rand.Float64()) / 2)
}

// interrupted wraps the context's error, and keeps what the caller needs to repeat a write.
func interrupted(ctx context.Context, last *Error) *Error {
	return &Error{
		Kind:           ErrTransport,
		Message:        fmt.Sprintf("%v; the last attempt: %s", ctx.Err(), last.Message),
		OutcomeUnknown: last.OutcomeUnknown,
		RequestID:      last.RequestID,
		cause:          ctx.Err(),
	}
}

func (c *Client) attempt(ctx context.Context, base string, next call, content []byte) (_ *Response, connected bool, _ error) {
	ctx, cancel := context.WithTimeout(ctx, c.settings.timeout)
	defer cancel()
	var gotConnection atomic.Bool
	trace := &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { gotConnection.Store(true) }}
	request, err := http.NewRequestWithContext(httptrace.WithClientTrace(ctx, trace), next.method, base+next.target, bytes.NewReader(content))
	if err != nil {
		return nil, false, err
	}
	c.setHeaders(request.Header, next)
	answer, err := c.transport.RoundTrip(request)
	if err != nil {
		return nil, gotConnection.Load(), err
	}
	defer answer.Body.Close()
	body, err := io.ReadAll(answer.Body)
	return &Response{Status: answer.StatusCode, Header: answer.Header, Body: body, requestID: next.requestID}, true, err
}

func (c *Client) setHeaders(header http.Header, next call) {
	s := c.settings
	header.Set("Content-Type", "application/json")
	header.Set("X-Request-Timeout-Ms", strconv.FormatInt((s.timeout-1).Milliseconds()+1, 10))
	header.Set("X-Waggle-Consistency", string(s.consistency))
	if s.apiKey != "" {
		header.Set("Authorization", "Bearer "+s.apiKey)
	}
	if s.tenant != nil {
		header.Set("X-Hivehub-User-Id", *s.tenant)
	}
	if next.requestID != "" {
		header.Set("X-Waggle-Request-Id", next.requestID)
		if s.writeConcern != "" {
			header.Set("X-Waggle-Write-Concern", string(s.writeConcern))
		}
	}
	for name, values := range next.header {
		header[http.CanonicalHeaderKey(name)] = values
	}
}
