package waggle

import (
	"crypto/rand"
	"crypto/tls"
	"fmt"
	"regexp"
	"strconv"
	"time"
)

// Consistency says which node may serve a read.
type Consistency string

const (
	// Strong reads from the leader.
	Strong Consistency = "strong"
	// Eventual lets the contacted replica serve the read.
	Eventual Consistency = "eventual"
)

// Bounded lets the contacted replica serve the read if its data is at most this old.
func Bounded(staleness time.Duration) Consistency {
	return Consistency(fmt.Sprintf("bounded:%d", staleness.Milliseconds()))
}

// WriteConcern says how many replicas must have a write before it is acknowledged.
type WriteConcern string

// The write concerns that are not a number.
const (
	Majority WriteConcern = "majority"
	All      WriteConcern = "all"
)

// Replicas waits for this many replicas.
func Replicas(count int) WriteConcern { return WriteConcern(strconv.Itoa(count)) }

type settings struct {
	apiKey        string
	tenant        *string
	consistency   Consistency
	writeConcern  WriteConcern
	timeout       time.Duration
	retries       int
	maxRetryAfter time.Duration
	batchSize     int
	tls           *tls.Config
}

var defaults = settings{
	consistency:   Strong,
	timeout:       35 * time.Second,
	retries:       10,
	maxRetryAfter: time.Minute,
	batchSize:     500,
}

// Option configures a client in [New] or [Client.With].
type Option func(*settings)

// WithAPIKey sets the key or token, which selects the tenant. An empty one is not sent.
func WithAPIKey(key string) Option { return func(s *settings) { s.apiKey = key } }

// WithTenant makes an operator's key act for the tenant with this UUID.
func WithTenant(tenantID string) Option { return func(s *settings) { s.tenant = &tenantID } }

// WithConsistency sets the consistency of reads. The default is [Strong].
func WithConsistency(level Consistency) Option { return func(s *settings) { s.consistency = level } }

// WithWriteConcern sets the write concern. The default is [Majority].
func WithWriteConcern(concern WriteConcern) Option {
	return func(s *settings) { s.writeConcern = concern }
}

// WithTimeout limits one attempt, to 35 seconds by default. The context limits the whole call.
func WithTimeout(timeout time.Duration) Option { return func(s *settings) { s.timeout = timeout } }

// WithRetries sets the number of attempts after the first. The default is 10.
func WithRetries(count int) Option { return func(s *settings) { s.retries = count } }

// WithMaxRetryAfter sets the longest Retry-After that is waited for. The default is a minute.
func WithMaxRetryAfter(wait time.Duration) Option {
	return func(s *settings) { s.maxRetryAfter = wait }
}

// WithBatchSize sets the most items in one request of a batched write. The default is 500.
func WithBatchSize(items int) Option { return func(s *settings) { s.batchSize = items } }

// WithTLSConfig sets the trusted CAs or a client certificate. It works only in [New].
func WithTLSConfig(config *tls.Config) Option { return func(s *settings) { s.tls = config } }

var (
	keyPattern          = regexp.MustCompile(`^[!-~]*$`)
	tenantPattern       = regexp.MustCompile(`^[[:xdigit:]]{8}(-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}$`)
	consistencyPattern  = regexp.MustCompile(`^(strong|eventual|bounded:\d+)$`)
	writeConcernPattern = regexp.MustCompile(`^(majority|all|[1-9]\d*)?$`)
	// The node takes 128 characters; the rest is for the number of a batch.
	requestIDPattern = regexp.MustCompile(`^[!-~]{1,100}$`)
)

func (s settings) with(options []Option) (*settings, error) {
	for _, option := range options {
		option(&s)
	}
	switch {
	case !keyPattern.MatchString(s.apiKey):
		return nil, refuse("the API key must consist of visible ASCII characters")
	case s.tenant != nil && !tenantPattern.MatchString(*s.tenant):
		return nil, refuse("the tenant must be a tenant's UUID")
	case !consistencyPattern.MatchString(string(s.consistency)):
		return nil, refuse("the consistency must be strong, eventual or bounded:<milliseconds>")
	case !writeConcernPattern.MatchString(string(s.writeConcern)):
		return nil, refuse("the write concern must be majority, all or a number of replicas")
	case s.timeout <= 0 || s.batchSize <= 0:
		return nil, refuse("the timeout and the batch size must be positive")
	case s.retries < 0 || s.maxRetryAfter < 0:
		return nil, refuse("the number of retries and the longest Retry-After must not be negative")
	}
	return &s, nil
}

type writeSettings struct{ requestID string }

// WriteOption configures one write.
type WriteOption func(*writeSettings)

// WithRequestID repeats a write whose outcome is unknown: pass [Error.RequestID] and the same arguments.
func WithRequestID(id string) WriteOption { return func(s *writeSettings) { s.requestID = id } }

func requestIDOf(options []WriteOption) (string, error) {
	s := writeSettings{rand.Text()}
	for _, option := range options {
		option(&s)
	}
	if !requestIDPattern.MatchString(s.requestID) {
		return "", refuse("a request id must be 1 to 100 visible ASCII characters")
	}
	return s.requestID, nil
}
