package waggle

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sort"
	"strings"
)

const maxBatchBytes = 8 << 20

// Point is a point to write. Without an ID it gets a UUID.
type Point struct {
	ID           ID           `json:"id,omitempty"`
	Vector       Dense        `json:"vector,omitempty"`
	Payload      Payload      `json:"payload,omitempty"`
	NamedVectors NamedVectors `json:"named_vectors,omitempty"`
	Sparse       *Sparse      `json:"sparse,omitempty"`
	// ExpiresAt is in Unix milliseconds.
	ExpiresAt int64 `json:"expires_at,omitempty"`
}

// Text is a text to embed and store. A long one is split into chunks.
type Text struct {
	ID       ID      `json:"id,omitempty"`
	Text     string  `json:"text"`
	Metadata Payload `json:"metadata,omitempty"`
	// ExpiresAt is in Unix milliseconds.
	ExpiresAt    int64 `json:"expires_at,omitempty"`
	AutoChunk    *bool `json:"auto_chunk,omitempty"`
	ChunkSize    int   `json:"chunk_size,omitempty"`
	ChunkOverlap *int  `json:"chunk_overlap,omitempty"`
}

// ItemFailure is a failed item. Index counts from the start of the call's input. A failed query has no Code.
type ItemFailure struct {
	Index   int    `json:"index"`
	Code    string `json:"code"`
	Message string `json:"message"`
}

// BatchResult is what a batched write has done. It is also returned together with an error.
type BatchResult struct {
	// IDs has an entry for each item that was tried, in order: its id, or "" if it failed or was not found.
	IDs      []string
	Failures []ItemFailure
	// Missing are the ids to delete that did not exist.
	Missing []string
}

// Upsert writes any number of points, and creates a missing collection. It ends with [ErrBatch] if some failed.
func (c *Client) Upsert(ctx context.Context, collection string, points []Point, options ...WriteOption) (BatchResult, error) {
	return writeBatches(ctx, c, "/insert_vectors", "vectors", collection, points, options)
}

// UpsertTexts is like [Client.Upsert], for texts. A text's id stands for all its chunks.
func (c *Client) UpsertTexts(ctx context.Context, collection string, texts []Text, options ...WriteOption) (BatchResult, error) {
	return writeBatches(ctx, c, "/insert_texts", "texts", collection, texts, options)
}

// Delete deletes points and texts. Ids that do not exist are no error, and are listed in Missing.
func (c *Client) Delete(ctx context.Context, collection string, ids []ID, options ...WriteOption) (BatchResult, error) {
	return writeBatches(ctx, c, "/batch_delete", "ids", collection, ids, options)
}

func writeBatches[T any](ctx context.Context, c *Client, path, member, collection string, items []T, options []WriteOption) (BatchResult, error) {
	send := func(batch []json.RawMessage, _ []int, requestID string) ([]batchRow, *Response, error) {
		next := post(path, map[string]any{"collection": exactString(collection), member: batch})
		next.requestID = requestID
		return c.sendBatch(ctx, next, len(batch))
	}
	isText := func(int) bool { return member == "texts" }
	writer := batchWriter{client: c, send: send, isText: isText, deletes: member == "ids", maxBytes: maxBatchBytes}
	return sendBatches(writer, items, options)
}

func sendBatches[T any](w batchWriter, items []T, options []WriteOption) (BatchResult, error) {
	requestID, err := requestIDOf(options)
	if err != nil {
		return BatchResult{}, err
	}
	w.requestID, w.budget = requestID, textBudget{level: firstLevel}
	for index := 0; index < len(items) && err == nil; index++ {
		err = w.add(items[index])
	}
	if err == nil {
		err = w.flush()
	}
	failures := w.result.Failures
	sort.Slice(failures, func(a, b int) bool { return failures[a].Index < failures[b].Index })
	if err == nil && len(failures) > 0 {
		err = batchError(failures, len(items))
	}
	if failure := (*Error)(nil); errors.As(err, &failure) {
		failure.RequestID = requestID
	}
	return w.result, err
}

// batchWriter collects encoded items, and sends them when a batch is full.
type batchWriter struct {
	client *Client
	send   func(items []json.RawMessage, indexes []int, requestID string) ([]batchRow, *Response, error)
	// isText says whether the request embeds an item. If it is nil, none is embedded.
	isText    func(index int) bool
	deletes   bool
	maxBytes  int
	requestID string
	result    BatchResult

	budget  textBudget
	sent    int
	items   []json.RawMessage
	indexes []int
	bytes   int
}

func (w *batchWriter) add(item any) error {
	index := len(w.result.IDs)
	w.result.IDs = append(w.result.IDs, "")
	encoded, err := encode(item)
	if err != nil {
		// An item that JSON cannot hold fails alone, as it would on the node.
		w.result.Failures = append(w.result.Failures, ItemFailure{index, "VALIDATION_ERROR", err.Error()})
		return nil
	}
	if w.bytes+len(encoded) > w.maxBytes {
		if err := w.flush(); err != nil {
			return err
		}
	}
	w.items, w.indexes, w.bytes = append(w.items, encoded), append(w.indexes, index), w.bytes+len(encoded)
	if len(w.items) == w.client.settings.batchSize {
		return w.flush()
	}
	return nil
}

type batchRow struct {
	Status    string
	ID        string
	ClientID  string `json:"client_id"`
	Error     string
	ErrorType string `json:"error_type"`
	Results   []Hit
}

type batchReply struct{ Results []batchRow }

func (r batchReply) complete() bool { return r.Results != nil }

// sendBatch returns one row for each of the count items.
func (c *Client) sendBatch(ctx context.Context, next call, count int) ([]batchRow, *Response, error) {
	next.reportsItems = true
	response, err := c.send(ctx, next)
	body, err := read[batchReply](response, err)
	if err == nil && len(body.Results) != count {
		return nil, nil, response.unexpected(nil)
	}
	return body.Results, response, err
}

func (w *batchWriter) flush() error {
	for len(w.items) > 0 {
		rows, err := w.sendPart()
		if err != nil {
			return err
		}
		w.account(rows)
		w.sent, w.items, w.indexes = w.sent+1, w.items[len(rows):], w.indexes[len(rows):]
	}
	w.items, w.indexes, w.bytes = nil, nil, 0
	return nil
}

// sendPart sends the first items, as many as the budget allows, and returns a row for each.
func (w *batchWriter) sendPart() ([]batchRow, error) {
	works := make([]int, len(w.items))
	for n, item := range w.items {
		if w.isText != nil && w.isText(w.indexes[n]) {
			works[n] = workOfText(item)
		}
	}
	var conflict error
	for _, next := range w.budget.cuts(works) {
		rows, response, err := w.send(w.items[:next.count], w.indexes[:next.count], fmt.Sprintf("%s.%d", w.requestID, w.sent))
		if err == nil {
			w.budget.record(next, response.deadlineShare)
		}
		if !errors.Is(err, ErrConflict) {
			return rows, err
		}
		if conflict == nil {
			conflict = err
		}
	}
	return nil, conflict
}

func (w *batchWriter) account(rows []batchRow) {
	for n, row := range rows {
		index, code := w.indexes[n], strings.ToUpper(row.ErrorType)
		switch {
		case row.Status == "ok" && row.ID != "":
			w.result.IDs[index] = row.ID
		case row.Status == "ok":
			w.result.IDs[index] = row.ClientID
		case code == "VECTOR_NOT_FOUND" && w.deletes:
			w.result.Missing = append(w.result.Missing, row.ID)
		default:
			w.result.Failures = append(w.result.Failures, ItemFailure{index, code, row.Error})
		}
	}
}
