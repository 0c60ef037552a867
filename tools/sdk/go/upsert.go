package waggle

import (
	"context"
	"encoding/json"
	"fmt"
)

// NewPoint has a vector, a text or both. Without an ID it gets a UUID.
type NewPoint struct {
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

// Chunking says how long texts are split. Sizes are in bytes, and a zero field takes the node's default.
type Chunking struct {
	AutoChunk    *bool `json:"auto_chunk,omitempty"`
	ChunkSize    int   `json:"chunk_size,omitempty"`
	ChunkOverlap *int  `json:"chunk_overlap,omitempty"`
}

type upsertBody struct {
	Points []json.RawMessage `json:"points"`
	Chunking
}

type upsertReply struct {
	Status string
	IDs    []string
}

func (r upsertReply) complete() bool { return r.Status == "acknowledged" }

// UpsertPoints writes any number of vectors and texts, and creates a missing collection. A refused batch ends the call.
func (c *Client) UpsertPoints(ctx context.Context, collection string, points []NewPoint, chunking Chunking, options ...WriteOption) (BatchResult, error) {
	path, err := collectionPath(collection)
	if err != nil {
		return BatchResult{}, err
	}
	send := func(items []json.RawMessage, indexes []int, requestID string) ([]batchRow, *Response, error) {
		next := post(path+"/points", upsertBody{items, chunking})
		next.requestID = requestID
		response, err := c.send(ctx, next)
		body, err := read[upsertReply](response, err)
		if err != nil {
			return nil, nil, err
		}
		// The node does not repeat the ids of vectors that all have one.
		if body.IDs == nil {
			for _, index := range indexes {
				body.IDs = append(body.IDs, fmt.Sprint(points[index].ID))
			}
		}
		if len(body.IDs) != len(items) {
			return nil, nil, response.unexpected(nil)
		}
		rows := make([]batchRow, len(items))
		for n, id := range body.IDs {
			rows[n] = batchRow{Status: "ok", ID: id}
		}
		return rows, response, nil
	}
	isText := func(index int) bool { return points[index].Text != "" && len(points[index].Vector) == 0 }
	return sendBatches(batchWriter{client: c, send: send, isText: isText, maxBytes: maxBatchBytes}, points, options)
}
