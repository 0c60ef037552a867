package waggle

import (
	"fmt"
	"math"
	"net/http"
	"strconv"
	"time"
)

// Kind is the class of an [Error]. Test for one with errors.Is(err, waggle.ErrNotFound).
type Kind string

func (k Kind) Error() string { return "waggle: " + string(k) }

// The kinds of errors.
const (
	ErrArgument         Kind = "Argument"         // The client refused the call.
	ErrTransport        Kind = "Transport"        // No endpoint responded, or the context ended.
	ErrProtocol         Kind = "Protocol"         // A redirect, or a body that is not Waggle's.
	ErrInvalidRequest   Kind = "InvalidRequest"   // A 4xx status that has no kind of its own.
	ErrAuthentication   Kind = "Authentication"   // 401.
	ErrPermissionDenied Kind = "PermissionDenied" // 403.
	ErrNotFound         Kind = "NotFound"         // 404.
	ErrConflict         Kind = "Conflict"         // 409 or 412.
	ErrRateLimit        Kind = "RateLimit"        // 429 that ends by itself.
	ErrQuotaExceeded    Kind = "QuotaExceeded"    // 429 that lasts until the tenant frees space or gets a higher quota.
	ErrUnavailable      Kind = "Unavailable"      // 408, 502, 503 or 504.
	ErrServer           Kind = "Server"           // Any other 5xx status.
	ErrBatch            Kind = "Batch"            // Some items failed, and all others succeeded.
)

// Error is a failed call. Get it with errors.As.
type Error struct {
	Kind    Kind
	Message string
	// Code is the node's stable error code, if it gave one.
	Code string
	// Status is 0 if there was no response.
	Status  int
	Details map[string]any
	// RetryAfter is how long the node asked to wait.
	RetryAfter time.Duration
	// CorrelationID identifies the last attempt in the node's log.
	CorrelationID string
	// OutcomeUnknown means that the write may have been applied. Repeat it with WithRequestID(RequestID).
	OutcomeUnknown bool
	RequestID      string
	// Failures are the failed items of an ErrBatch.
	Failures []ItemFailure
	// Position says where a Cypher statement failed.
	Position *Position

	cause error
}

func (e *Error) Error() string { return e.Kind.Error() + ": " + e.Message }

// Is reports whether target is the error's [Kind].
func (e *Error) Is(target error) bool { return target == e.Kind }

// Unwrap returns the error of the network, the context or the JSON codec, if there is one.
func (e *Error) Unwrap() error { return e.cause }

func refuse(format string, arguments ...any) *Error {
	return &Error{Kind: ErrArgument, Message: fmt.Sprintf(format, arguments...)}
}

func batchError(failures []ItemFailure, count int) *Error {
	first := failures[0]
	message := fmt.Sprintf("%d of %d items failed; item %d: %s", len(failures), count, first.Index, first.Message)
	return &Error{Kind: ErrBatch, Message: message, Failures: failures}
}

func kindOf(status int, code string) Kind {
	switch {
	case status < 400:
		return ErrProtocol
	case code == "QUOTA_EXCEEDED":
		return ErrQuotaExceeded
	case status == 401:
		return ErrAuthentication
	case status == 403:
		return ErrPermissionDenied
	case status == 404:
		return ErrNotFound
	case status == 409, status == 412:
		return ErrConflict
	case status == 429:
		return ErrRateLimit
	case status == 408, status == 502, status == 503, status == 504:
		return ErrUnavailable
	case status < 500:
		return ErrInvalidRequest
	}
	return ErrServer
}

func retryAfter(text string) time.Duration {
	if seconds, err := strconv.ParseFloat(text, 64); err == nil && seconds > 0 {
		return time.Duration(math.Min(seconds, math.MaxInt32) * float64(time.Second))
	}
	if date, err := http.ParseTime(text); err == nil && date.After(time.Now()) {
		return time.Until(date)
	}
	return 0
}

func errorOf(response *Response) *Error {
	// A proxy's error page leaves the members empty.
	var members map[string]any
	_ = decode(response.Body, &members)
	e := &Error{Status: response.Status, RetryAfter: retryAfter(response.Header.Get("Retry-After"))}
	e.Code, _ = members["code"].(string)
	e.Message, _ = members["message"].(string)
	e.Details, _ = members["details"].(map[string]any)
	e.CorrelationID, _ = members["request_id"].(string)
	e.Position = positionOf(response)
	e.Kind = kindOf(e.Status, e.Code)
	if e.Kind == ErrProtocol {
		e.Message = fmt.Sprintf("HTTP %d: redirects are not followed; list the node itself as an endpoint", e.Status)
	} else if e.Message == "" {
		e.Message = fmt.Sprintf("HTTP %d: %.200q", e.Status, response.Body)
	}
	return e
}
