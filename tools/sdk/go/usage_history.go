package waggle

import (
	"context"
	"encoding/json"
	"net/url"
)

// Period has days in UTC, as YYYY-MM-DD. LastDay is today by default, and FirstDay 30 days before it.
type Period struct {
	FirstDay, LastDay string
}

func (p Period) target(path string) string {
	params := url.Values{}
	for name, day := range map[string]string{"from": p.FirstDay, "to": p.LastDay} {
		if day != "" {
			params.Set(name, day)
		}
	}
	return withParams(path, params)
}

// UsageCounters are what a tenant used in some time.
type UsageCounters struct {
	APIRequests          uint64 `json:"api_requests"`
	SearchCount          uint64 `json:"search_count"`
	VectorsInserted      uint64 `json:"vectors_inserted"`
	VectorsDeleted       uint64 `json:"vectors_deleted"`
	CollectionsCreated   uint64 `json:"collections_created"`
	CollectionsDeleted   uint64 `json:"collections_deleted"`
	StorageAdded         uint64 `json:"storage_added"`
	StorageFreed         uint64 `json:"storage_freed"`
	BytesIn              uint64 `json:"bytes_in"`
	BytesOut             uint64 `json:"bytes_out"`
	CPUMicroseconds      uint64 `json:"cpu_us"`
	TotalCPUMicroseconds uint64 `json:"total_cpu_us"`
	EmbeddedTexts        uint64 `json:"embedded_texts"`
	EmbeddedBytes        uint64 `json:"embedded_bytes"`
	RerankedTexts        uint64 `json:"reranked_texts"`
	RerankedBytes        uint64 `json:"reranked_bytes"`
}

// UsageDay is what a tenant used on a day in UTC, and what it held at the end of that day.
type UsageDay struct {
	Day string `json:"day"`
	UsageCounters
	CollectionCount   uint64 `json:"collection_count"`
	VectorCount       uint64 `json:"vector_count"`
	StorageBytes      uint64 `json:"storage_bytes"`
	NodeCount         uint64 `json:"node_count"`
	RelationshipCount uint64 `json:"relationship_count"`
	GraphStorageBytes uint64 `json:"graph_storage_bytes"`
}

// UsageHistory has a tenant's days, oldest first. Earlier and the days add up to Total.
type UsageHistory struct {
	TenantID string        `json:"tenant_id"`
	Earlier  UsageCounters `json:"earlier"`
	Days     []UsageDay    `json:"days"`
	Total    UsageCounters `json:"total"`
}

func (h UsageHistory) complete() bool { return h.Days != nil }

// UnreadableUsage says why a tenant's usage cannot be read.
type UnreadableUsage struct {
	TenantID string `json:"tenant_id"`
	Error    string `json:"error"`
}

// ClusterUsage has each tenant in one of its lists.
type ClusterUsage struct {
	Tenants    []UsageHistory    `json:"tenants"`
	Unreadable []UnreadableUsage `json:"unreadable"`
}

// HubCall is a request of the node to HiveHub. Status is zero if HiveHub did not respond.
type HubCall struct {
	Method string          `json:"method"`
	Path   string          `json:"path"`
	Body   json.RawMessage `json:"body"`
	Status int             `json:"status"`
}

// UsageReport is a report as it was sent to HiveHub.
type UsageReport struct {
	TenantID  string `json:"tenant_id"`
	PeriodEnd string `json:"period_end"`
	SentAt    string `json:"sent_at"`
	Protocol  string `json:"protocol"`
	// Outcome is acknowledged, rejected or unanswered.
	Outcome string          `json:"outcome"`
	Error   string          `json:"error"`
	Body    json.RawMessage `json:"body"`
	Calls   []HubCall       `json:"calls"`
}

// ClusterReports are the reports of all tenants.
type ClusterReports struct {
	Reports []UsageReport `json:"reports"`
	// Unreadable has the ids of the tenants whose reports are missing.
	Unreadable []string `json:"unreadable"`
}

// UsageByDay returns the tenant's usage.
func (c *Client) UsageByDay(ctx context.Context, period Period) (UsageHistory, error) {
	return read[UsageHistory](c.get(ctx, period.target("/hub/usage/days")))
}

// ClusterUsageByDay is [Client.UsageByDay] of every tenant, for an operator.
func (c *Client) ClusterUsageByDay(ctx context.Context, period Period) (ClusterUsage, error) {
	rows, err := allPages[struct {
		UsageHistory
		Error *string
	}](ctx, c, period.target("/cluster/usage/days"), "tenants")
	usage := ClusterUsage{[]UsageHistory{}, []UnreadableUsage{}}
	for _, row := range rows {
		if row.Error != nil {
			usage.Unreadable = append(usage.Unreadable, UnreadableUsage{row.TenantID, *row.Error})
		} else {
			usage.Tenants = append(usage.Tenants, row.UsageHistory)
		}
	}
	return usage, err
}

// UsageReports returns the tenant's reports to HiveHub, newest first.
func (c *Client) UsageReports(ctx context.Context, period Period) ([]UsageReport, error) {
	return allPages[UsageReport](ctx, c, period.target("/hub/usage/reports"), "reports")
}

// ClusterUsageReports is [Client.UsageReports] of every tenant, for an operator.
func (c *Client) ClusterUsageReports(ctx context.Context, period Period) (ClusterReports, error) {
	reports, unreadable, err := readPages[UsageReport](ctx, c, period.target("/cluster/usage/reports"), "reports")
	return ClusterReports{reports, unreadable}, err
}
