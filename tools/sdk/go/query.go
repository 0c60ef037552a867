package waggle

import "context"

// Rerank reorders the best candidates with a reranking model. An empty one takes the node's defaults.
type Rerank struct {
	Provider   string `json:"provider,omitempty"`
	Candidates int    `json:"candidates,omitempty"`
	Field      string `json:"field,omitempty"`
	Query      string `json:"query,omitempty"`
}

// QueryOptions have a Text, a Vector or both. A zero field takes the node's default.
type QueryOptions struct {
	Text        string  `json:"text,omitempty"`
	Vector      Vector  `json:"vector,omitempty"`
	Using       string  `json:"using,omitempty"`
	Sparse      *Sparse `json:"sparse,omitempty"`
	SparseUsing string  `json:"sparse_using,omitempty"`
	// Mode is "keyword", "semantic" or "hybrid".
	Mode      string   `json:"mode,omitempty"`
	Alpha     *float64 `json:"alpha,omitempty"`
	Filter    Filter   `json:"filter,omitempty"`
	Limit     int      `json:"limit,omitempty"`
	Offset    int      `json:"offset,omitempty"`
	Threshold *float64 `json:"threshold,omitempty"`
	Rerank    *Rerank  `json:"rerank,omitempty"`
	Diversity float64  `json:"diversity,omitempty"`
	GroupBy   string   `json:"group_by,omitempty"`
	GroupSize int      `json:"group_size,omitempty"`
	// WithPayload is a bool, or a []string of the keys to return.
	WithPayload any  `json:"with_payload,omitempty"`
	WithVector  bool `json:"with_vector,omitempty"`
	Ef          int  `json:"ef,omitempty"`
	Exact       bool `json:"exact,omitempty"`
}

// Query searches by words, by meaning or by both.
func (c *Client) Query(ctx context.Context, collection string, options QueryOptions) (SearchResult, error) {
	return c.search(ctx, collection, "/query", options)
}
