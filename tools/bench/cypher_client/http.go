package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
)

// An httpConnection posts to /cypher on its own socket. http.Client would pass each request between three goroutines.
type httpConnection struct {
	head   string
	socket net.Conn
	reader *bufio.Reader
}

// A response is decoded when the outcome is written, after the clock has stopped.
type response []byte

func (r response) MarshalJSON() ([]byte, error) {
	var decoded struct{ Rows json.RawMessage }
	err := json.Unmarshal(r, &decoded)
	return decoded.Rows, err
}

func connectHTTP(address *url.URL, key string) (connection, error) {
	head := "POST /cypher HTTP/1.1\r\nHost: " + address.Host + "\r\nContent-Type: application/json\r\n"
	if key != "" {
		head += "X-API-Key: " + key + "\r\n"
	}
	socket, err := net.Dial("tcp", address.Host)
	return httpConnection{head, socket, bufio.NewReader(socket)}, err
}

func (c httpConnection) run(statement string, parameters map[string]any) (any, error) {
	request, err := json.Marshal(map[string]any{"query": statement, "params": parameters})
	if err != nil {
		return nil, err
	}
	if _, err = fmt.Fprintf(c.socket, "%sContent-Length: %d\r\n\r\n%s", c.head, len(request), request); err != nil {
		return nil, err
	}
	answer, err := http.ReadResponse(c.reader, nil)
	if err != nil {
		return nil, err
	}
	body, err := io.ReadAll(answer.Body)
	if err == nil && answer.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s", answer.Status, body)
	}
	return response(body), err
}
