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

// QueryHit is a point that a query found.
type QueryHit struct {
	Hit
	// Group is the value of the key GroupBy.
	Group any `json:"group,omitempty"`
}

// QueryResult has the hits, best first.
type QueryResult struct {
	Hits []QueryHit `json:"hits"`
	// StalenessMs is how old the data can be, if a replica served the read.
	StalenessMs *int64 `json:"staleness_ms"`
}

type queryReply struct{ Results []QueryHit }

func (r queryReply) complete() bool { return r.Results != nil }

// Query searches by words, by meaning or by both.
func (c *Client) Query(ctx context.Context, collection string, options QueryOptions) (QueryResult, error) {
	path, err := collectionPath(collection)
	if err != nil {
		return QueryResult{}, err
	}
	response, err := c.send(ctx, post(path+"/query", options))
	body, err := read[queryReply](response, err)
	if err != nil {
		return QueryResult{}, err
	}
	for n := range body.Results {
		if len(body.Results[n].Vector) == 0 {
			body.Results[n].Vector = nil
		}
	}
	return QueryResult{body.Results, response.stalenessMs()}, nil
}
