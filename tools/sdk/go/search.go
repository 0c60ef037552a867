package waggle

import "context"

const maxBatchQueries = 100

// SearchParams tune the graph search, or replace it with an exact one.
type SearchParams struct {
	Ef    int  `json:"ef,omitempty"`
	Exact bool `json:"exact,omitempty"`
}

// SearchOptions are common to all searches. A zero field takes the node's default, except that vectors are omitted.
type SearchOptions struct {
	// Using names the vector to search, instead of the default vector.
	Using          string        `json:"using,omitempty"`
	Limit          int           `json:"limit,omitempty"`
	Offset         int           `json:"offset,omitempty"`
	Filter         Filter        `json:"filter,omitempty"`
	Threshold      *float64      `json:"threshold,omitempty"`
	Params         *SearchParams `json:"params,omitempty"`
	IncludeVectors bool          `json:"include_vectors"`
	IncludePayload *bool         `json:"include_payload,omitempty"`
}

// Query has a Text or a Vector.
type Query struct {
	Text   string `json:"query,omitempty"`
	Vector Vector `json:"vector,omitempty"`
	SearchOptions
}

// HybridQuery has a Vector or a Text for the dense search, and a Text or a Sparse for the other.
type HybridQuery struct {
	Text        string  `json:"query,omitempty"`
	Vector      Vector  `json:"vector,omitempty"`
	Sparse      *Sparse `json:"query_sparse,omitempty"`
	SparseUsing string  `json:"sparse_using,omitempty"`
	// Algorithm is "rrf" or "weighted".
	Algorithm string   `json:"algorithm,omitempty"`
	Alpha     *float64 `json:"alpha,omitempty"`
	DenseK    int      `json:"dense_k,omitempty"`
	SparseK   int      `json:"sparse_k,omitempty"`
	SearchOptions
}

// Hit is a point that a search found.
type Hit struct {
	ID           string       `json:"id"`
	Score        float64      `json:"score"`
	Vector       Dense        `json:"vector"`
	Payload      Payload      `json:"payload"`
	NamedVectors NamedVectors `json:"named_vectors"`
	Distance     *float64     `json:"distance"`
}

// SearchResult has the hits, best first.
type SearchResult struct {
	Hits []Hit `json:"hits"`
	// StalenessMs is how old the data can be, if a replica served the read.
	StalenessMs *int64 `json:"staleness_ms"`
}

// A compact response does not repeat fields under the names that other clients expect.
type compactQuery struct {
	HybridQuery
	Compact bool `json:"compact"`
}

func (q Query) compact() compactQuery {
	return compactQuery{HybridQuery{Text: q.Text, Vector: q.Vector, SearchOptions: q.SearchOptions}, true}
}

type searchReply struct{ Results []Hit }

func (r searchReply) complete() bool { return r.Results != nil }

func searchResult(hits []Hit, response *Response) SearchResult {
	for n := range hits {
		if len(hits[n].Vector) == 0 {
			hits[n].Vector = nil
		}
	}
	return SearchResult{hits, response.stalenessMs()}
}

func (c *Client) search(ctx context.Context, collection, route string, query compactQuery) (SearchResult, error) {
	path, err := collectionPath(collection)
	if err != nil {
		return SearchResult{}, err
	}
	response, err := c.send(ctx, post(path+route, query))
	body, err := read[searchReply](response, err)
	if err != nil {
		return SearchResult{}, err
	}
	return searchResult(body.Results, response), nil
}

// Search finds the nearest points.
func (c *Client) Search(ctx context.Context, collection string, vector Vector, options SearchOptions) (SearchResult, error) {
	return c.search(ctx, collection, "/search", Query{Vector: vector, SearchOptions: options}.compact())
}

// SearchText searches by BM25, or by the text's embedding if the collection has an embedding endpoint.
func (c *Client) SearchText(ctx context.Context, collection, text string, options SearchOptions) (SearchResult, error) {
	return c.search(ctx, collection, "/search/text", Query{Text: text, SearchOptions: options}.compact())
}

// SearchHybrid fuses a dense search with a text or sparse search.
func (c *Client) SearchHybrid(ctx context.Context, collection string, query HybridQuery) (SearchResult, error) {
	return c.search(ctx, collection, "/hybrid_search", compactQuery{query, true})
}

// SearchBatch runs any number of queries. If some fail, it returns [ErrBatch] and the results, which are nil for those.
func (c *Client) SearchBatch(ctx context.Context, collection string, queries []Query) ([]*SearchResult, error) {
	results := make([]*SearchResult, len(queries))
	var failures []ItemFailure
	for start := 0; start < len(queries); start += maxBatchQueries {
		var batch []compactQuery
		for n := start; n < len(queries) && len(batch) < maxBatchQueries; n++ {
			batch = append(batch, queries[n].compact())
		}
		next := post("/batch_search", map[string]any{"collection": exactString(collection), "queries": batch})
		rows, response, err := c.sendBatch(ctx, next, len(batch))
		if err != nil {
			return nil, err
		}
		for n, row := range rows {
			if row.Status == "ok" {
				results[start+n] = Ptr(searchResult(row.Results, response))
			} else {
				failures = append(failures, ItemFailure{Index: start + n, Message: row.Error})
			}
		}
	}
	if len(failures) > 0 {
		return results, batchError(failures, len(queries))
	}
	return results, nil
}
