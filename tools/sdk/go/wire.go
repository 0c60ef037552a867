package waggle

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"unicode/utf8"
)

// Response is the result of [Client.Request].
type Response struct {
	Status int
	Header http.Header
	Body   []byte

	requestID string
}

// JSON decodes the body into value. Numbers that have no type there become json.Number, and so stay exact.
func (r *Response) JSON(value any) error {
	if err := decode(r.Body, value); err != nil {
		return r.unexpected(err)
	}
	return nil
}

func (r *Response) unexpected(cause error) *Error {
	message := fmt.Sprintf("the response is not what Waggle sends: %.100q", r.Body)
	return &Error{Kind: ErrProtocol, Message: message, Status: r.Status, OutcomeUnknown: r.requestID != "", RequestID: r.requestID, cause: cause}
}

func (r *Response) stalenessMs() *int64 {
	value, err := strconv.ParseInt(r.Header.Get("X-Waggle-Staleness-Ms"), 10, 64)
	if err != nil {
		return nil
	}
	return &value
}

// A reply is the body of a successful response. Any JSON object decodes, so it says whether it has what it needs.
type reply interface{ complete() bool }

// read takes the results of send.
func read[T reply](response *Response, err error) (T, error) {
	var body, none T
	if err != nil {
		return none, err
	}
	if err := decode(response.Body, &body); err != nil || !body.complete() {
		return none, response.unexpected(err)
	}
	return body, nil
}

func encode(value any) ([]byte, error) {
	var out bytes.Buffer
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false)
	err := encoder.Encode(value)
	return bytes.TrimSuffix(out.Bytes(), []byte("\n")), err
}

func decode(content []byte, value any) error {
	decoder := json.NewDecoder(bytes.NewReader(content))
	decoder.UseNumber()
	if err := decoder.Decode(value); err != nil {
		return err
	}
	if _, err := decoder.Token(); err != io.EOF {
		return errors.New("more follows the JSON value")
	}
	return nil
}

// exactString is a name or id. encoding/json would replace its invalid bytes, and so give two ids one spelling.
type exactString string

func (s exactString) MarshalJSON() ([]byte, error) {
	if !utf8.ValidString(string(s)) {
		return nil, fmt.Errorf("%q is not valid UTF-8", string(s))
	}
	return encode(string(s))
}

// PathSegment percent-encodes a name or id for a path, including "/", and the dots of "." and "..".
func PathSegment(value string) (string, error) {
	switch value {
	case "":
		return "", refuse("a name or id must not be empty")
	case ".", "..":
		return strings.Repeat("%2E", len(value)), nil
	}
	return strings.ReplaceAll(url.QueryEscape(value), "+", "%20"), nil
}

func collectionPath(name string) (string, error) {
	switch name {
	// No collection has these names, and some are routes: DELETE /collections/cleanup deletes every empty collection.
	case ".", "..", "aliases", "cleanup", "empty":
		return "", refuse("%q cannot name a collection", name)
	}
	segment, err := PathSegment(name)
	return "/collections/" + segment, err
}

// setJSON leaves out a nil object.
func setJSON(params url.Values, name string, object map[string]any) error {
	if object == nil {
		return nil
	}
	encoded, err := encode(object)
	if err != nil {
		return refuse("the %s cannot be sent: %v", name, err)
	}
	params.Set(name, string(encoded))
	return nil
}

// contentOf reads a reader to its end, because a retry sends the bytes again.
func contentOf(body any) (content []byte, err error) {
	switch typed := body.(type) {
	case nil:
	case []byte:
		content = typed
	case string: // No route takes a JSON string, and one that takes a file would store its quotes.
		content = []byte(typed)
	case io.Reader:
		content, err = io.ReadAll(typed)
	default:
		content, err = encode(body)
	}
	if err != nil {
		return nil, &Error{Kind: ErrArgument, Message: err.Error(), cause: err}
	}
	return content, nil
}

func withParams(path string, params url.Values) string {
	query := strings.ReplaceAll(params.Encode(), "+", "%20")
	switch {
	case query == "":
		return path
	case strings.Contains(path, "?"):
		return path + "&" + query
	}
	return path + "?" + query
}
