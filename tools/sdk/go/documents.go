package waggle

import (
	"context"
	"encoding/json"
	"iter"
	"net/http"
	"net/url"
	"strconv"
	"time"
)

const maxDocumentBatchBytes = 1 << 20

// NewDocument is a text of up to 16 MiB, which the node cuts into chunks and embeds in the background.
type NewDocument struct {
	ID       StringID `json:"id"`
	Text     string   `json:"text"`
	Metadata Payload  `json:"metadata,omitempty"`
	Source   string   `json:"source,omitempty"`
	// Hash is the SHA-256 of the text by default.
	Hash string `json:"hash,omitempty"`
	// Syntax is "markdown" (the default) or "plain".
	Syntax string `json:"syntax,omitempty"`
}

// DocumentPut is the result of [Client.PutDocument] and [Client.PutFile].
type DocumentPut struct {
	ID string `json:"id"`
	// Status is "ready" or "pending".
	Status        string `json:"status"`
	Changed       bool   `json:"changed"`
	Chunks        uint64 `json:"chunks"`
	ChunksToEmbed uint64 `json:"chunks_to_embed"`
	// Warnings say what the node could not read of a file, such as scanned pages.
	Warnings []string `json:"warnings"`
}

func (p DocumentPut) complete() bool { return p.Status != "" }

// StoredDocument is the version that was put last. A list has no ChunksToEmbed and Text, and Metadata only on request.
type StoredDocument struct {
	ID string `json:"id"`
	// Status is "ready", "pending" or "failed".
	Status string `json:"status"`
	// Searchable says whether searches see this version or an earlier one.
	Searchable    bool    `json:"searchable"`
	Hash          string  `json:"hash"`
	Chunks        uint64  `json:"chunks"`
	Source        string  `json:"source"`
	Error         string  `json:"error"`
	ChunksToEmbed uint64  `json:"chunks_to_embed"`
	Metadata      Payload `json:"metadata"`
	Text          string  `json:"text"`
}

func (d StoredDocument) complete() bool { return d.Status != "" }

// DocumentOptions are the options of [Client.GetDocument].
type DocumentOptions struct {
	WithoutText bool
	// Wait is how long to wait while the document is pending.
	Wait time.Duration
}

// DocumentPageOptions select the documents of [Client.PageDocuments] and [Client.ListDocuments].
type DocumentPageOptions struct {
	// Cursor is the NextCursor of an earlier page.
	Cursor string
	// Limit is the most documents of a page, and 100 by default.
	Limit  int
	Source string
	Status string
	// Filter selects by the metadata.
	Filter Filter
	// OrderBy is a member of the metadata.
	OrderBy      string
	Descending   bool
	WithMetadata bool
}

// DocumentPage can be shorter than the limit; only the last has no NextCursor.
type DocumentPage struct {
	Documents  []StoredDocument `json:"documents"`
	NextCursor string           `json:"next_cursor"`
}

func (p DocumentPage) complete() bool { return p.Documents != nil }

func documentPath(collection, id string) (string, error) {
	path, err := collectionPath(collection)
	if err != nil {
		return "", err
	}
	segment, err := PathSegment(id)
	return path + "/documents/" + segment, err
}

// PutDocument returns when the text is durable, which can be before it is embedded. It waits while the backlog is full.
func (c *Client) PutDocument(ctx context.Context, collection string, document NewDocument, options ...WriteOption) (DocumentPut, error) {
	path, err := documentPath(collection, string(document.ID))
	if err != nil {
		return DocumentPut{}, err
	}
	next := call{method: http.MethodPut, target: path, body: document}
	if next.requestID, err = requestIDOf(options); err != nil {
		return DocumentPut{}, err
	}
	return read[DocumentPut](c.putWhenThereIsRoom(ctx, collection, next))
}

// PutDocuments is like [Client.PutDocument], for any number. It ends with [ErrBatch] if some were rejected.
func (c *Client) PutDocuments(ctx context.Context, collection string, documents []NewDocument, options ...WriteOption) (BatchResult, error) {
	path, err := collectionPath(collection)
	if err != nil {
		return BatchResult{}, err
	}
	send := func(items []json.RawMessage, requestID string) (*Response, error) {
		return c.putWhenThereIsRoom(ctx, collection, postItems(path+"/documents", map[string]any{"documents": items}, requestID))
	}
	return sendBatches(batchWriter{client: c, send: send, maxBytes: maxDocumentBatchBytes}, documents, options)
}

// PatchDocument merges metadata into the document's, where nil removes a member. It returns the document without its text.
func (c *Client) PatchDocument(ctx context.Context, collection, id string, metadata Payload, options ...WriteOption) (StoredDocument, error) {
	path, err := documentPath(collection, id)
	if err != nil {
		return StoredDocument{}, err
	}
	return read[StoredDocument](c.write(ctx, call{method: http.MethodPatch, target: path, body: Payload{"metadata": metadata}}, options))
}

// GetDocument fails with [ErrNotFound] if there is none.
func (c *Client) GetDocument(ctx context.Context, collection, id string, options DocumentOptions) (StoredDocument, error) {
	path, err := documentPath(collection, id)
	if err != nil {
		return StoredDocument{}, err
	}
	params, err := waitParams(options.Wait)
	if err != nil {
		return StoredDocument{}, err
	}
	params.Set("with_text", strconv.FormatBool(!options.WithoutText))
	return read[StoredDocument](c.get(ctx, withParams(path, params)))
}

// PageDocuments reads one page of documents, without their texts.
func (c *Client) PageDocuments(ctx context.Context, collection string, options DocumentPageOptions) (DocumentPage, error) {
	path, err := collectionPath(collection)
	if err != nil {
		return DocumentPage{}, err
	}
	params := url.Values{}
	if options.Limit != 0 {
		params.Set("limit", strconv.Itoa(options.Limit))
	}
	for name, value := range map[string]string{"cursor": options.Cursor, "source": options.Source, "status": options.Status, "order_by": options.OrderBy} {
		if value != "" {
			params.Set(name, value)
		}
	}
	if options.Descending {
		params.Set("direction", "desc")
	}
	if options.WithMetadata {
		params.Set("with_metadata", "true")
	}
	if err := setJSON(params, "filter", options.Filter); err != nil {
		return DocumentPage{}, err
	}
	return read[DocumentPage](c.get(ctx, withParams(path+"/documents", params)))
}

// ListDocuments iterates over all matching documents without their texts, as [Client.Scroll] does over points.
func (c *Client) ListDocuments(ctx context.Context, collection string, options DocumentPageOptions) iter.Seq2[StoredDocument, error] {
	return func(yield func(StoredDocument, error) bool) {
		for next := options; ; {
			page, err := c.PageDocuments(ctx, collection, next)
			if err != nil {
				yield(StoredDocument{}, err)
				return
			}
			for _, document := range page.Documents {
				if !yield(document, nil) {
					return
				}
			}
			if next.Cursor = page.NextCursor; next.Cursor == "" {
				return
			}
		}
	}
}

// DeleteDocument deletes a document, with a pending version. It fails with [ErrNotFound] if there is none.
func (c *Client) DeleteDocument(ctx context.Context, collection, id string, options ...WriteOption) error {
	path, err := documentPath(collection, id)
	if err == nil {
		_, err = c.write(ctx, call{method: http.MethodDelete, target: path}, options)
	}
	return err
}
