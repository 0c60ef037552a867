package waggle

import "context"

const maxBatchQueries = 100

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
	Mode   string   `json:"mode,omitempty"`
	Alpha  *float64 `json:"alpha,omitempty"`
	Filter Filter   `json:"filter,omitempty"`
	Limit  int      `json:"limit,omitempty"`
	Offset int      `json:"offset,omitempty"`
	// With Rerank, Threshold bounds the reranker's score.
	Threshold *float64 `json:"threshold,omitempty"`
	Rerank    *Rerank  `json:"rerank,omitempty"`
	Diversity float64  `json:"diversity,omitempty"`
	GroupBy   string   `json:"group_by,omitempty"`
	GroupSize int      `json:"group_size,omitempty"`
	// Window is how many chunks before and after it each hit brings, at most 5.
	Window int `json:"window,omitempty"`
	// WithPayload is a bool, or a []string of the keys to return.
	WithPayload any  `json:"with_payload,omitempty"`
	WithVector  bool `json:"with_vector,omitempty"`
	Ef          int  `json:"ef,omitempty"`
	Exact       bool `json:"exact,omitempty"`
}

// StageScores are a hit's scores in the stages that found or judged it.
type StageScores struct {
	Vector *float64 `json:"vector"`
	Text   *float64 `json:"text"`
	Rerank *float64 `json:"rerank"`
}

// Neighbour is a chunk beside a hit.
type Neighbour struct {
	ID      string  `json:"id"`
	Payload Payload `json:"payload"`
}

// Hit is a point that a search found.
type Hit struct {
	ID           string       `json:"id"`
	Score        float64      `json:"score"`
	Vector       Dense        `json:"vector"`
	Payload      Payload      `json:"payload"`
	NamedVectors NamedVectors `json:"named_vectors"`
	Distance     *float64     `json:"distance"`
	// Group is the value of the key GroupBy.
	Group any `json:"group,omitempty"`
	// Scores is set if the hit was fused or reranked.
	Scores *StageScores `json:"scores"`
	// Before and After have up to Window chunks each, in the order of their document.
	Before []Neighbour `json:"before"`
	After  []Neighbour `json:"after"`
}

// SearchResult has the hits, best first.
type SearchResult struct {
	Hits []Hit `json:"hits"`
	// StalenessMs is how old the data can be, if a replica served the read.
	StalenessMs *int64 `json:"staleness_ms"`
	// Mode is how the node searched.
	Mode string `json:"mode"`
}

type queryReply struct {
	Results []Hit
	Mode    string
}

func (r queryReply) complete() bool { return r.Results != nil }

func searchResult(hits []Hit, mode string, response *Response) SearchResult {
	for n := range hits {
		if len(hits[n].Vector) == 0 {
			hits[n].Vector = nil
		}
	}
	return SearchResult{hits, response.stalenessMs(), mode}
}

// Query searches by words, by meaning or by both.
func (c *Client) Query(ctx context.Context, collection string, options QueryOptions) (SearchResult, error) {
	path, err := collectionPath(collection)
	if err != nil {
		return SearchResult{}, err
	}
	response, err := c.send(ctx, post(path+"/query", options))
	body, err := read[queryReply](response, err)
	if err != nil {
		return SearchResult{}, err
	}
	return searchResult(body.Results, body.Mode, response), nil
}

// SearchBatch is like [Client.Query], for any number. If some fail, it returns [ErrBatch] and the results, which are nil for those.
func (c *Client) SearchBatch(ctx context.Context, collection string, queries []QueryOptions) ([]*SearchResult, error) {
	path, err := collectionPath(collection)
	if err != nil {
		return nil, err
	}
	results := make([]*SearchResult, len(queries))
	var failures []ItemFailure
	for start := 0; start < len(queries); start += maxBatchQueries {
		batch := queries[start:min(start+maxBatchQueries, len(queries))]
		response, err := c.send(ctx, postItems(path+"/query/batch", map[string]any{"queries": batch}, ""))
		body, err := readBatch(response, err, len(batch))
		if err != nil {
			return nil, err
		}
		for n, row := range body.Results {
			if row.Status == "ok" {
				results[start+n] = new(searchResult(row.Results, row.Mode, response))
			} else {
				failures = append(failures, ItemFailure{start + n, row.Code, row.Error})
			}
		}
	}
	if len(failures) > 0 {
		return results, batchError(failures, len(queries))
	}
	return results, nil
}
