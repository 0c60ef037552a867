package waggle

import (
	"context"
	"net/http"
	"net/url"
)

// LimitName names one of a tenant's limits.
type LimitName string

// The limits that a tenant can have.
const (
	CollectionCount   LimitName = "collection_count"
	VectorCount       LimitName = "vector_count"
	StorageBytes      LimitName = "storage_bytes"
	NodeCount         LimitName = "node_count"
	RelationshipCount LimitName = "relationship_count"
	GraphStorageBytes LimitName = "graph_storage_bytes"
	RequestsPerMonth  LimitName = "requests_per_month"
	RequestsPerMinute LimitName = "requests_per_minute"
	RequestsPerHour   LimitName = "requests_per_hour"
	RequestsPerDay    LimitName = "requests_per_day"
)

// Limits are a tenant's own. One that is left out stays as it is, and nil returns it to the plan or the default.
type Limits map[LimitName]*uint64

// TenantOptions are the optional parts of a new tenant.
type TenantOptions struct {
	Limits Limits `json:"limits,omitempty"`
	// TenantID is a UUID. By default the node chooses one.
	TenantID string `json:"tenant_id,omitempty"`
}

// TenantSummary is a row of the list of tenants. Name and CreatedAt are empty if its first request created the tenant.
type TenantSummary struct {
	TenantID  string `json:"tenant_id"`
	Name      string `json:"name"`
	CreatedAt string `json:"created_at"`
	// State is active, hibernated, suspended, quarantined, deleting or deleted.
	State            string `json:"state"`
	Collections      uint64 `json:"collections"`
	Vectors          uint64 `json:"vectors"`
	StorageUsedBytes uint64 `json:"storage_used_bytes"`
}

// Tenant is a tenant with the limits in force.
type Tenant struct {
	TenantSummary
	Quota Quota `json:"quota"`
}

func (t Tenant) complete() bool { return t.TenantID != "" }

// ErasureOptions are the optional parts of a call to [Client.DeleteTenant].
type ErasureOptions struct {
	KeepBackups bool `json:"keep_backups"`
}

// Erasure says what was deleted with a tenant.
type Erasure struct {
	TenantID           string `json:"tenant_id"`
	CollectionsDeleted uint64 `json:"collections_deleted"`
	VectorsDeleted     uint64 `json:"vectors_deleted"`
	BytesFreed         uint64 `json:"bytes_freed"`
	BackupsDeleted     uint64 `json:"backups_deleted"`
	Receipt            string `json:"receipt"`
	Certificate        string `json:"certificate"`
	// Signature signs Certificate, if the node has a signing key.
	Signature string `json:"signature"`
}

func (e Erasure) complete() bool { return e.TenantID != "" }

// CreateTenant fails with [ErrConflict] if the name or the id is taken. Like all methods on a tenant, it needs an
// operator's client that acts for nobody.
func (c *Client) CreateTenant(ctx context.Context, name string, tenant TenantOptions, options ...WriteOption) (Tenant, error) {
	body := struct {
		Name exactString `json:"name"`
		TenantOptions
	}{exactString(name), tenant}
	return read[Tenant](c.write(ctx, post("/cluster/tenants", body), options))
}

// GetTenant fails with [ErrNotFound] if there is none.
func (c *Client) GetTenant(ctx context.Context, tenantID string) (Tenant, error) {
	segment, err := PathSegment(tenantID)
	if err != nil {
		return Tenant{}, err
	}
	return read[Tenant](c.get(ctx, "/cluster/tenants/"+segment))
}

// FindTenant returns the tenant with exactly this name, or nil.
func (c *Client) FindTenant(ctx context.Context, name string) (*TenantSummary, error) {
	if name == "" {
		return nil, refuse("the name must not be empty")
	}
	found, err := allPages[TenantSummary](ctx, c, withParams("/cluster/tenants", url.Values{"name": {name}}), "tenants")
	if len(found) == 0 {
		return nil, err
	}
	return &found[0], nil
}

// ListTenants returns all tenants.
func (c *Client) ListTenants(ctx context.Context) ([]TenantSummary, error) {
	return allPages[TenantSummary](ctx, c, "/cluster/tenants", "tenants")
}

// RenameTenant fails with [ErrConflict] if the name is taken.
func (c *Client) RenameTenant(ctx context.Context, tenantID, name string, options ...WriteOption) (Tenant, error) {
	segment, err := PathSegment(tenantID)
	if err != nil {
		return Tenant{}, err
	}
	body := map[string]any{"name": exactString(name)}
	return read[Tenant](c.write(ctx, call{method: http.MethodPatch, target: "/cluster/tenants/" + segment, body: body}, options))
}

// SetTenantLimits raises or lowers the given limits, and keeps the others.
func (c *Client) SetTenantLimits(ctx context.Context, tenantID string, limits Limits, options ...WriteOption) (Quota, error) {
	// To the node, null would remove all of the tenant's limits.
	if limits == nil {
		limits = Limits{}
	}
	return read[Quota](c.changeTenant(ctx, http.MethodPut, tenantID, "quota", map[string]any{"limits": limits}, options))
}

// SuspendTenant refuses the tenant's requests until it is resumed. Its data stays.
func (c *Client) SuspendTenant(ctx context.Context, tenantID string, options ...WriteOption) error {
	_, err := c.changeTenant(ctx, http.MethodPost, tenantID, "suspend", nil, options)
	return err
}

// ResumeTenant ends a suspension by an operator.
func (c *Client) ResumeTenant(ctx context.Context, tenantID string, options ...WriteOption) error {
	_, err := c.changeTenant(ctx, http.MethodPost, tenantID, "resume", nil, options)
	return err
}

// DeleteTenant erases the tenant's data, backups and exports. This cannot be undone.
func (c *Client) DeleteTenant(ctx context.Context, tenantID string, erasure ErasureOptions, options ...WriteOption) (Erasure, error) {
	body := map[string]any{"tenant_id": tenantID, "confirm": true, "delete_backups": !erasure.KeepBackups}
	return read[Erasure](c.write(ctx, post("/hub/tenant/cleanup", body), options))
}

func (c *Client) changeTenant(ctx context.Context, method, tenantID, action string, body any, options []WriteOption) (*Response, error) {
	segment, err := PathSegment(tenantID)
	if err != nil {
		return nil, err
	}
	return c.write(ctx, call{method: method, target: "/hub/tenant/" + segment + "/" + action, body: body}, options)
}
