package waggle

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"net/url"
)

// FileOptions are the options of [Client.PutFile].
type FileOptions struct {
	// Metadata replaces the stored metadata, unless it is nil.
	Metadata Payload
	Source   string
	// NoReplace makes the call fail with [ErrConflict] if the id has other content.
	NoReplace bool
}

// PutFile is like [Client.PutDocument], for a file that the node reads; see Warnings. The ending of id chooses the format.
func (c *Client) PutFile(ctx context.Context, collection, id string, content io.Reader, file FileOptions, options ...WriteOption) (DocumentPut, error) {
	target, err := fileTarget(collection, id, file)
	if err != nil {
		return DocumentPut{}, err
	}
	next := call{method: http.MethodPut, target: target, header: http.Header{"Content-Type": {"application/octet-stream"}}}
	if next.requestID, err = requestIDOf(options); err != nil {
		return DocumentPut{}, err
	}
	// The call is sent again after a wait for the backlog, when the reader would be empty.
	data, err := contentOf(content)
	if err != nil {
		return DocumentPut{}, err
	}
	next.body = data
	if file.Metadata != nil {
		if err := asForm(&next, data, file.Metadata); err != nil {
			return DocumentPut{}, refuse("the metadata cannot be sent: %v", err)
		}
	}
	return read[DocumentPut](c.putWhenThereIsRoom(ctx, collection, next))
}

// asForm's boundary is not random, because a repeated request id needs the same body.
func asForm(upload *call, file []byte, metadata Payload) error {
	encoded, err := encode(metadata)
	if err != nil {
		return err
	}
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	err = errors.Join(
		form.SetBoundary(fmt.Sprintf("%x", sha256.Sum256(file))),
		form.WriteField("metadata", string(encoded)),
		form.WriteField("file", string(file)),
		form.Close(),
	)
	upload.body = body.Bytes()
	upload.header.Set("Content-Type", form.FormDataContentType())
	return err
}

func fileTarget(collection, id string, file FileOptions) (string, error) {
	path, err := collectionPath(collection)
	if err != nil {
		return "", err
	}
	params := url.Values{}
	if file.Source != "" {
		params.Set("source", file.Source)
	}
	if file.NoReplace {
		params.Set("replace", "false")
	}
	segment, err := PathSegment(id)
	return withParams(path+"/files/"+segment, params), err
}
