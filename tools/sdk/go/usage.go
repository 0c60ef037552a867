package waggle

import "context"

// Usage is a tenant's metered usage.
type Usage struct {
	UserID           string `json:"user_id"`
	TotalCollections uint64 `json:"total_collections"`
	TotalVectors     uint64 `json:"total_vectors"`
	TotalStorage     uint64 `json:"total_storage"`
	APIRequests      uint64 `json:"api_requests"`
	SearchCount      uint64 `json:"search_count"`
	VectorsInserted  uint64 `json:"vectors_inserted"`
	VectorsDeleted   uint64 `json:"vectors_deleted"`
	BytesIn          uint64 `json:"bytes_in"`
	BytesOut         uint64 `json:"bytes_out"`
	CPUMicroseconds  uint64 `json:"cpu_us"`
}

// Limit is one quota. Nil means unlimited.
type Limit struct {
	Limit     *uint64 `json:"limit"`
	Used      uint64  `json:"used"`
	Remaining *uint64 `json:"remaining"`
}

// GraphQuota has the limits of a tenant's property graph.
type GraphQuota struct {
	Nodes         Limit `json:"nodes"`
	Relationships Limit `json:"relationships"`
	Storage       Limit `json:"storage"`
}

// Quota has a tenant's limits.
type Quota struct {
	TenantID    string             `json:"tenant_id"`
	Plan        string             `json:"plan"`
	Collections Limit              `json:"collections"`
	Vectors     Limit              `json:"vectors"`
	Storage     Limit              `json:"storage"`
	Graph       *GraphQuota        `json:"graph"`
	Monthly     Limit              `json:"monthly"`
	RateLimits  map[string]*uint64 `json:"rate_limits"`
}

func (q Quota) complete() bool { return q.TenantID != "" }

type usageReply struct{ Stats *Usage }

func (r usageReply) complete() bool { return r.Stats != nil }

// Usage returns the tenant's metered usage.
func (c *Client) Usage(ctx context.Context) (Usage, error) {
	body, err := read[usageReply](c.get(ctx, "/hub/usage/statistics"))
	if err != nil {
		return Usage{}, err
	}
	return *body.Stats, nil
}

type quotaReply struct{ Quota Quota }

func (r quotaReply) complete() bool { return r.Quota.complete() }

// Quota returns the tenant's limits, and how much of each is used.
func (c *Client) Quota(ctx context.Context) (Quota, error) {
	body, err := read[quotaReply](c.get(ctx, "/hub/usage/quota"))
	return body.Quota, err
}
