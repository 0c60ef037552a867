package waggle

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"strconv"
	"time"
)

const pollTime = 10 * time.Second

// Backlog counts the documents and chunks that wait for the model, and the documents that have failed.
type Backlog struct {
	Documents uint64 `json:"documents"`
	Chunks    uint64 `json:"chunks"`
	Failed    uint64 `json:"failed"`
	// ChunksMax is the number of waiting chunks from which puts are refused.
	ChunksMax uint64 `json:"chunks_max"`
	// Stalled says why it does not shrink.
	Stalled string `json:"stalled"`
}

func (b Backlog) complete() bool { return b.ChunksMax > 0 }

// BacklogOptions let [Client.Backlog] wait for up to Wait, while more than UntilChunks chunks are left.
type BacklogOptions struct {
	Wait        time.Duration
	UntilChunks uint64
}

// Reembedding is the result of [Client.Reembed].
type Reembedding struct {
	Collection string `json:"collection"`
	// Total counts its documents, texts and other points.
	Total uint64 `json:"total"`
}

type reembeddingStep struct {
	Reembedding
	State, Cursor, Stalled string
	ChunksToEmbed          uint64 `json:"chunks_to_embed"`
}

func (s reembeddingStep) complete() bool { return s.State != "" }

// stallWatch ends a wait when more than retries answers in a row are stalled and show no progress.
type stallWatch struct {
	collection      string
	retries, stalls int
	chunks          uint64
}

func (w *stallWatch) see(chunks uint64, stalled string) error {
	w.stalls++
	if stalled == "" || chunks < w.chunks {
		w.stalls = 0
	}
	w.chunks = chunks
	if w.stalls <= w.retries {
		return nil
	}
	return &Error{Kind: ErrUnavailable, Message: fmt.Sprintf("the embedding of collection %q is stalled: %s", w.collection, stalled)}
}

func waitParams(wait time.Duration) (url.Values, error) {
	if wait < 0 {
		return nil, refuse("the wait must not be negative")
	}
	return url.Values{"wait_ms": {strconv.FormatInt(wait.Milliseconds(), 10)}}, nil
}

// Backlog returns what waits for the model.
func (c *Client) Backlog(ctx context.Context, collection string, options BacklogOptions) (Backlog, error) {
	path, err := collectionPath(collection)
	if err != nil {
		return Backlog{}, err
	}
	params, err := waitParams(options.Wait)
	if err != nil {
		return Backlog{}, err
	}
	params.Set("until_chunks", strconv.FormatUint(options.UntilChunks, 10))
	return read[Backlog](c.get(ctx, withParams(path+"/backlog", params)))
}

// WaitUntilEmbedded returns when no document is pending; see Failed. It fails with [ErrUnavailable] if the embedding
// stays stalled.
func (c *Client) WaitUntilEmbedded(ctx context.Context, collection string) (Backlog, error) {
	return c.waitForBacklog(ctx, collection, 0)
}

func (c *Client) waitForBacklog(ctx context.Context, collection string, untilChunks uint64) (Backlog, error) {
	watch := stallWatch{collection: collection, retries: c.settings.retries}
	for {
		waiting, err := c.Backlog(ctx, collection, BacklogOptions{pollTime, untilChunks})
		if err != nil || waiting.Chunks <= untilChunks {
			return waiting, err
		}
		if err := watch.see(waiting.Chunks, waiting.Stalled); err != nil {
			return waiting, err
		}
	}
}

func (c *Client) putWhenThereIsRoom(ctx context.Context, collection string, next call) (response *Response, err error) {
	outcomeUnknown, hadRoom := false, false
	defer func() {
		if failure, ok := errors.AsType[*Error](err); ok {
			failure.OutcomeUnknown, failure.RequestID = failure.OutcomeUnknown || outcomeUnknown, next.requestID
		}
	}()
	for {
		response, err := c.send(ctx, next)
		refusal, ok := errors.AsType[*Error](err)
		if !ok || refusal.Code != "QUEUE_FULL" || refusal.RetryAfter > c.settings.maxRetryAfter {
			return response, err
		}
		outcomeUnknown = outcomeUnknown || refusal.OutcomeUnknown
		waiting, err := c.Backlog(ctx, collection, BacklogOptions{})
		if err != nil {
			return nil, err
		}
		enough := waiting.ChunksMax * 3 / 4
		// The backlog may have just shrunk. If it has room twice, another queue is full.
		if hadRoom && waiting.Chunks <= enough {
			return nil, refusal
		}
		if hadRoom = waiting.Chunks <= enough; !hadRoom {
			if _, err := c.waitForBacklog(ctx, collection, enough); err != nil {
				return nil, err
			}
		}
	}
}

// Reembed embeds a collection again with another provider, while searches go on. Another call continues it.
func (c *Client) Reembed(ctx context.Context, collection, provider string) (Reembedding, error) {
	path, err := collectionPath(collection)
	if err != nil {
		return Reembedding{}, err
	}
	watch := stallWatch{collection: collection, retries: c.settings.retries}
	body := struct {
		Provider string `json:"embedding_provider"`
		Cursor   string `json:"cursor,omitempty"`
	}{Provider: provider}
	for {
		step, err := read[reembeddingStep](c.write(ctx, post(path+"/reembed", body), nil))
		if err != nil || step.State == "completed" {
			return step.Reembedding, err
		}
		if err := watch.see(step.ChunksToEmbed, step.Stalled); err != nil {
			return Reembedding{}, err
		}
		body.Cursor = step.Cursor
	}
}
