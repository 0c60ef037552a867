package waggle

import (
	"context"
	"encoding/json"
)

// Point has a vector, a text or both. Without an ID it gets a UUID.
type Point struct {
	ID           ID           `json:"id,omitempty"`
	Vector       Dense        `json:"vector,omitempty"`
	Payload      Payload      `json:"payload,omitempty"`
	NamedVectors NamedVectors `json:"named_vectors,omitempty"`
	Sparse       *Sparse      `json:"sparse,omitempty"`
	// ExpiresAt is in Unix milliseconds.
	ExpiresAt int64 `json:"expires_at,omitempty"`
	// Text alone is chunked and embedded; beside a vector it is stored for keyword search.
	Text string `json:"text,omitempty"`
}

// NewPoint is another name of [Point].
type NewPoint = Point

// Chunking says how long texts are split. Sizes are in bytes, and a zero field takes the node's default.
type Chunking struct {
	AutoChunk    *bool `json:"auto_chunk,omitempty"`
	ChunkSize    int   `json:"chunk_size,omitempty"`
	ChunkOverlap *int  `json:"chunk_overlap,omitempty"`
}

type upsertBody struct {
	Points          []json.RawMessage `json:"points"`
	ContinueOnError bool              `json:"continue_on_error"`
	Chunking
}

// Upsert is [Client.UpsertPoints] with the default chunking.
func (c *Client) Upsert(ctx context.Context, collection string, points []Point, options ...WriteOption) (BatchResult, error) {
	return c.UpsertPoints(ctx, collection, points, Chunking{}, options...)
}

// UpsertPoints writes any number of vectors and texts, and creates a missing collection. It ends with [ErrBatch] if some failed.
func (c *Client) UpsertPoints(ctx context.Context, collection string, points []Point, chunking Chunking, options ...WriteOption) (BatchResult, error) {
	path, err := collectionPath(collection)
	if err != nil {
		return BatchResult{}, err
	}
	send := func(items []json.RawMessage, requestID string) (*Response, error) {
		return c.send(ctx, postItems(path+"/points", upsertBody{items, true, chunking}, requestID))
	}
	return sendBatches(batchWriter{client: c, send: send, maxBytes: maxBatchBytes}, points, options)
}
