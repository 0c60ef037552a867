package waggle

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
)

const (
	maxBatchBytes = 8 << 20
	// The node embeds a text within the request's deadline, so a request has at most 256 KiB of them.
	textWeight = 32
)

// ItemFailure is a failed item. Index counts from the start of the call's input.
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
	// CreatedCollection is set if this call created the collection.
	CreatedCollection *CreatedCollection
}

// Delete deletes points and texts. Ids that do not exist are no error, and are listed in Missing.
func (c *Client) Delete(ctx context.Context, collection string, ids []ID, options ...WriteOption) (BatchResult, error) {
	send := func(items []json.RawMessage, requestID string) (*Response, error) {
		return c.send(ctx, postItems("/batch_delete", map[string]any{"collection": exactString(collection), "ids": items}, requestID))
	}
	return sendBatches(batchWriter{client: c, send: send, deletes: true, maxBytes: maxBatchBytes}, ids, options)
}

func postItems(target string, body any, requestID string) call {
	next := post(target, body)
	next.requestID, next.reportsItems = requestID, true
	return next
}

func sendBatches[T any](w batchWriter, items []T, options []WriteOption) (BatchResult, error) {
	requestID, err := requestIDOf(options)
	if err != nil {
		return BatchResult{}, err
	}
	w.requestID = requestID
	for index := 0; index < len(items) && err == nil; index++ {
		err = w.add(items[index])
	}
	if err == nil {
		err = w.flush()
	}
	failures := w.result.Failures
	slices.SortFunc(failures, func(a, b ItemFailure) int { return cmp.Compare(a.Index, b.Index) })
	if err == nil && len(failures) > 0 {
		err = batchError(failures, len(items))
	}
	if failure, ok := errors.AsType[*Error](err); ok {
		failure.RequestID = requestID
	}
	return w.result, err
}

// batchWriter collects encoded items, and sends them when a batch is full.
type batchWriter struct {
	client    *Client
	send      func(items []json.RawMessage, requestID string) (*Response, error)
	deletes   bool
	maxBytes  int
	requestID string
	result    BatchResult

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
	weight := len(encoded)
	if point, ok := item.(Point); ok && point.Text != "" && len(point.Vector) == 0 {
		weight *= textWeight
	}
	if w.bytes+weight > w.maxBytes {
		if err := w.flush(); err != nil {
			return err
		}
	}
	w.items, w.indexes, w.bytes = append(w.items, encoded), append(w.indexes, index), w.bytes+weight
	if len(w.items) == w.client.settings.batchSize {
		return w.flush()
	}
	return nil
}

type batchRow struct {
	Status    string
	ID        string
	Code      string
	Error     string
	ErrorType string `json:"error_type"`
	Results   []Hit
	Mode      string
}

// batchReply has a row for each item: in Documents if those were put, and otherwise in Results.
type batchReply struct {
	Results, Documents []batchRow
	CreatedCollection  *CreatedCollection `json:"created_collection"`
}

func (r batchReply) complete() bool { return r.Results != nil || r.Documents != nil }

// readBatch takes the results of send, and checks that Results has count rows.
func readBatch(response *Response, err error, count int) (batchReply, error) {
	body, err := read[batchReply](response, err)
	if body.Results = append(body.Results, body.Documents...); err == nil && len(body.Results) != count {
		return batchReply{}, response.unexpected(nil)
	}
	return body, err
}

func (w *batchWriter) flush() error {
	if len(w.items) == 0 {
		return nil
	}
	response, err := w.send(w.items, fmt.Sprintf("%s.%d", w.requestID, w.sent))
	body, err := readBatch(response, err, len(w.items))
	if body.CreatedCollection != nil {
		w.result.CreatedCollection = body.CreatedCollection
	}
	w.account(body.Results)
	w.sent, w.items, w.indexes, w.bytes = w.sent+1, nil, nil, 0
	return err
}

func (w *batchWriter) account(rows []batchRow) {
	for n, row := range rows {
		index, code := w.indexes[n], cmp.Or(row.Code, strings.ToUpper(row.ErrorType))
		switch {
		case row.Status != "error" && row.Status != "rejected":
			w.result.IDs[index] = row.ID
		case code == "VECTOR_NOT_FOUND" && w.deletes:
			w.result.Missing = append(w.result.Missing, row.ID)
		default:
			w.result.Failures = append(w.result.Failures, ItemFailure{index, code, row.Error})
		}
	}
}
