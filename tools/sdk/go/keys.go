package waggle

import (
	"context"
	"errors"
	"net/http"
	"time"
)

// Scope gives a key permissions on one collection. Without any, the key reads it.
type Scope struct {
	Collection  string   `json:"collection"`
	Permissions []string `json:"permissions,omitempty"`
}

// KeyRateLimits limit one key. Zero sets no limit.
type KeyRateLimits struct {
	RequestsPerMinute uint64 `json:"requests_per_minute,omitempty"`
	RequestsPerHour   uint64 `json:"requests_per_hour,omitempty"`
}

// KeyOptions are the optional parts of a new key. Only a nil list means the default; an empty one is sent.
type KeyOptions struct {
	// Permissions are words such as READ_WRITE. By default the key only reads.
	Permissions []string
	// ExpiresIn is cut to whole seconds. By default the key does not expire.
	ExpiresIn time.Duration
	// Scopes limit the key to these collections.
	Scopes           []Scope
	AllowedFunctions []string
	RateLimits       KeyRateLimits
	// Operator makes a key that belongs to no tenant, and can act for all.
	Operator bool
}

// With omitempty, an empty list of collections or functions would make a key for all of them.
func (o KeyOptions) body(name string) map[string]any {
	body := map[string]any{"name": exactString(name)}
	if o.Permissions != nil {
		body["permissions"] = o.Permissions
	}
	if o.ExpiresIn != 0 {
		body["expires_in"] = int64(o.ExpiresIn / time.Second)
	}
	if o.Scopes != nil {
		body["scopes"] = o.Scopes
	}
	if o.AllowedFunctions != nil {
		body["allowed_functions"] = o.AllowedFunctions
	}
	if o.RateLimits != (KeyRateLimits{}) {
		body["rate_limits"] = o.RateLimits
	}
	if o.Operator {
		body["operator"] = true
	}
	return body
}

// IssuedKey is a new key.
type IssuedKey struct {
	// APIKey is the secret, which the node shows only once.
	APIKey      string   `json:"api_key"`
	ID          string   `json:"id"`
	Name        string   `json:"name"`
	TenantID    string   `json:"tenant_id"`
	Permissions []string `json:"permissions"`
	// ExpiresAt is in Unix seconds, or zero for never.
	ExpiresAt int64 `json:"expires_at"`
}

func (k IssuedKey) complete() bool { return k.APIKey != "" }

// String leaves out the secret.
func (k IssuedKey) String() string { return "key " + k.ID }

// Key describes a key. Times are in Unix seconds, or zero for never.
type Key struct {
	ID               string   `json:"id"`
	Name             string   `json:"name"`
	TenantID         string   `json:"tenant_id"`
	Operator         bool     `json:"operator"`
	Permissions      []string `json:"permissions"`
	Scopes           []Scope  `json:"scopes"`
	AllowedFunctions []string `json:"allowed_functions"`
	Active           bool     `json:"active"`
	CreatedAt        int64    `json:"created_at"`
	LastUsed         int64    `json:"last_used"`
	ExpiresAt        int64    `json:"expires_at"`
}

// CreateKey issues a key of the client's tenant. Each request makes a key, so none is repeated after an unknown
// outcome: look for the name in [Client.ListKeys] then.
func (c *Client) CreateKey(ctx context.Context, name string, key KeyOptions) (IssuedKey, error) {
	next := post("/auth/keys", key.body(name))
	next.unrepeatable = true
	return read[IssuedKey](c.write(ctx, next, nil))
}

// ListKeys returns the keys of the client's tenant, or all for an operator who acts for nobody.
func (c *Client) ListKeys(ctx context.Context) ([]Key, error) {
	return allPages[Key](ctx, c, "/auth/keys", "keys")
}

// RevokeKey also revokes the keys that this one created. It fails with [ErrNotFound] if there is none.
func (c *Client) RevokeKey(ctx context.Context, keyID string) error {
	segment, err := PathSegment(keyID)
	if err == nil {
		_, err = c.write(ctx, call{method: http.MethodDelete, target: "/auth/keys/" + segment}, nil)
	}
	// An attempt whose response was lost has revoked it.
	if failure, ok := errors.AsType[*Error](err); ok && failure.OutcomeUnknown && failure.Code == "KEY_NOT_FOUND" {
		return nil
	}
	return err
}
