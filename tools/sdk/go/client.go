// Package waggle is a client of Waggle's REST API. It fails over between nodes, retries without writing twice, and
// splits large writes into batches.
package waggle

import (
	"context"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"time"
)

const connectTimeout = 5 * time.Second

// Client calls one node, or several nodes of one cluster. Goroutines can share it.
type Client struct {
	// A pointer, so that printing a Client does not print the key.
	settings  *settings
	endpoints *endpoints
	transport *http.Transport
}

// New returns a client of these http or https URLs. It does not connect yet.
func New(urls []string, options ...Option) (*Client, error) {
	endpoints, err := newEndpoints(urls)
	if err != nil {
		return nil, err
	}
	settings, err := defaults.with(options)
	if err != nil {
		return nil, err
	}
	// A bare transport follows no redirect and uses no proxy. Either would take the key to a host that is not listed.
	transport := &http.Transport{
		DialContext:         (&net.Dialer{Timeout: connectTimeout}).DialContext,
		TLSClientConfig:     settings.tls.Clone(),
		TLSHandshakeTimeout: connectTimeout,
		MaxIdleConnsPerHost: 64,
		IdleConnTimeout:     30 * time.Second,
	}
	return &Client{settings, endpoints, transport}, nil
}

// With returns a client with another key or other options. It shares this one's connections.
func (c *Client) With(options ...Option) (*Client, error) {
	settings, err := c.settings.with(options)
	if err != nil {
		return nil, err
	}
	if settings.tls != c.settings.tls {
		return nil, refuse("WithTLSConfig works only in New, because derived clients share connections")
	}
	return &Client{settings, c.endpoints, c.transport}, nil
}

// CloseIdleConnections closes the connections that no call uses. The client can still be used.
func (c *Client) CloseIdleConnections() {
	c.transport.CloseIdleConnections()
}

// RequestOptions are the optional parts of a call to [Client.Request].
type RequestOptions struct {
	// Body is sent as it is if it is a []byte, a string or an io.Reader, and otherwise as JSON.
	Body   any
	Params url.Values
	Header http.Header
	// Idempotent allows a retry after an unknown outcome. GET and HEAD always allow it.
	Idempotent bool
}

var (
	methodPattern = regexp.MustCompile(`^[A-Z]+$`)
	// With any other character in it, net/url would decode the whole path, and with it %2F and %2E.
	pathPattern        = regexp.MustCompile(`^/([\w\-.~!$&'()*+,;=:@/?]|%[[:xdigit:]]{2})*$`)
	dotSegmentPattern  = regexp.MustCompile(`^[^?]*/\.\.?(/|\?|$)`)
	headerNamePattern  = regexp.MustCompile(`^[\w-]+$`)
	headerValuePattern = regexp.MustCompile(`^[ -~]*$`)
)

// Request calls any route. Encode the names and ids in path with [PathSegment].
func (c *Client) Request(ctx context.Context, method, path string, request RequestOptions, options ...WriteOption) (*Response, error) {
	method = strings.ToUpper(method)
	if !methodPattern.MatchString(method) {
		return nil, refuse("%q is not an HTTP method", method)
	}
	if !pathPattern.MatchString(path) || dotSegmentPattern.MatchString(path) {
		return nil, refuse("the path must start with '/', and its names and ids must be encoded with PathSegment")
	}
	for name, values := range request.Header {
		if !headerNamePattern.MatchString(name) || !headerValuePattern.MatchString(strings.Join(values, "")) {
			return nil, refuse("the header %q has a character that cannot be sent", name)
		}
	}
	next := call{method: method, target: withParams(path, request.Params), body: request.Body, header: request.Header}
	if method == http.MethodGet || method == http.MethodHead {
		return c.send(ctx, next)
	}
	next.unrepeatable = !request.Idempotent
	return c.write(ctx, next, options)
}
