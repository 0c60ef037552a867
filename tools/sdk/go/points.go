package waggle

import (
	"context"
	"iter"
	"net/url"
	"strconv"
)

// StoredPoint is a point or a text that was read.
type StoredPoint struct {
	ID string `json:"id"`
	// Vector is nil if the point has no default vector, or if vectors were not requested.
	Vector       Dense        `json:"vector"`
	Payload      Payload      `json:"payload"`
	NamedVectors NamedVectors `json:"named_vectors"`
	Sparse       *Sparse      `json:"sparse"`
	Version      uint64       `json:"version"`
	ChunkIDs     []string     `json:"chunk_ids"`
	// ExpiresAt is in Unix milliseconds, or 0.
	ExpiresAt int64 `json:"expires_at"`
	// StalenessMs is how old the data can be, if a replica served the read.
	StalenessMs *int64 `json:"staleness_ms"`
}

func (p StoredPoint) complete() bool { return p.ID != "" }

func (p *StoredPoint) finish(response *Response) {
	p.StalenessMs = response.stalenessMs()
	if len(p.Vector) == 0 {
		p.Vector = nil
	}
}

func readPoint(response *Response, err error) (StoredPoint, error) {
	point, err := read[StoredPoint](response, err)
	if err == nil {
		point.finish(response)
	}
	return point, err
}

// Get reads a point or a whole text. It fails with [ErrNotFound] if there is none.
func (c *Client) Get(ctx context.Context, collection string, id ID) (StoredPoint, error) {
	return readPoint(c.send(ctx, post("/vector", map[string]any{"collection": exactString(collection), "id": id})))
}

// Changes are the parts of a point to replace. A nil field keeps its part.
type Changes struct {
	Vector Dense `json:"vector,omitempty"`
	// NamedVectors replaces the vectors that it names. A nil vector is deleted.
	NamedVectors NamedVectors `json:"named_vectors,omitempty"`
	Sparse       *Sparse      `json:"sparse,omitempty"`
	// Payload replaces the payload. The text stays, unless it names "content".
	Payload   Payload `json:"payload,omitempty"`
	Text      *string `json:"text,omitempty"`
	IfVersion *uint64 `json:"if_version,omitempty"`
}

// Update changes a point. It fails with [ErrConflict] if IfVersion does not match.
func (c *Client) Update(ctx context.Context, collection string, id ID, changes Changes, options ...WriteOption) (StoredPoint, error) {
	body := struct {
		Collection exactString `json:"collection"`
		ID         ID          `json:"id"`
		Changes
		// This hides the field of Changes, whose omitempty would drop the empty map that clears a payload.
		Payload *Payload `json:"payload,omitempty"`
	}{Collection: exactString(collection), ID: id, Changes: changes}
	if changes.Payload != nil {
		body.Payload = &changes.Payload
	}
	return readPoint(c.write(ctx, post("/update", body), options))
}

type deletedReply struct{ Deleted *uint64 }

func (r deletedReply) complete() bool { return r.Deleted != nil }

// DeleteByFilter returns the number of deleted points.
func (c *Client) DeleteByFilter(ctx context.Context, collection string, filter Filter, options ...WriteOption) (uint64, error) {
	path, err := collectionPath(collection)
	if err != nil {
		return 0, err
	}
	next := post(path+"/vectors/delete_by_filter", map[string]any{"filter": filter, "with_results": false})
	body, err := read[deletedReply](c.write(ctx, next, options))
	if err != nil {
		return 0, err
	}
	return *body.Deleted, nil
}

// PageOptions select the points of [Client.Page] and [Client.Scroll].
type PageOptions struct {
	// Cursor is the NextCursor of an earlier page.
	Cursor string
	// Limit is the most points of a page, and 100 by default.
	Limit          int
	Filter         Filter
	IncludeVectors bool
}

// Page has points in the byte order of their ids. Any page can be short; only the last has no NextCursor.
type Page struct {
	Points      []StoredPoint
	NextCursor  string
	StalenessMs *int64
}

type pageReply struct {
	Vectors    []StoredPoint
	NextCursor string `json:"next_cursor"`
}

func (r pageReply) complete() bool { return r.Vectors != nil }

// Page reads one page of points.
func (c *Client) Page(ctx context.Context, collection string, options PageOptions) (Page, error) {
	path, err := collectionPath(collection)
	if err != nil {
		return Page{}, err
	}
	if options.Limit == 0 {
		options.Limit = 100
	}
	// An empty cursor lets the node end a large first page early instead of refusing it.
	params := url.Values{
		"cursor":          {options.Cursor},
		"limit":           {strconv.Itoa(options.Limit)},
		"include_vectors": {strconv.FormatBool(options.IncludeVectors)},
	}
	if err := setJSON(params, "filter", options.Filter); err != nil {
		return Page{}, err
	}
	response, err := c.get(ctx, withParams(path+"/vectors", params))
	body, err := read[pageReply](response, err)
	if err != nil {
		return Page{}, err
	}
	for n := range body.Vectors {
		body.Vectors[n].finish(response)
	}
	return Page{body.Vectors, body.NextCursor, response.stalenessMs()}, nil
}

// Scroll iterates over all matching points, and reads a page at a time. An error is the last thing that it yields.
//
//	for point, err := range client.Scroll(ctx, "products", waggle.PageOptions{}) {
func (c *Client) Scroll(ctx context.Context, collection string, options PageOptions) iter.Seq2[StoredPoint, error] {
	return func(yield func(StoredPoint, error) bool) {
		for next := options; ; {
			page, err := c.Page(ctx, collection, next)
			if err != nil {
				yield(StoredPoint{}, err)
				return
			}
			for _, point := range page.Points {
				if !yield(point, nil) {
					return
				}
			}
			if next.Cursor = page.NextCursor; next.Cursor == "" {
				return
			}
		}
	}
}
