package main

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"os"
	"strings"
	"time"

	"waggle.example/waggle"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func parse[T any](content []byte) T {
	var value T
	decoder := json.NewDecoder(bytes.NewReader(content))
	decoder.UseNumber()
	err := decoder.Decode(&value)
	return must(value, err)
}

func mapped[A, B any](items []A, convert func(A) B) []B {
	converted := make([]B, len(items))
	for n, item := range items {
		converted[n] = convert(item)
	}
	return converted
}

func idOf(raw json.RawMessage) waggle.ID {
	switch {
	case raw == nil:
		return nil
	case raw[0] == '"':
		return parse[waggle.StringID](raw)
	}
	return parse[waggle.IntID](raw)
}

func vectorOf(raw json.RawMessage) waggle.Vector {
	if raw == nil {
		return nil
	}
	return parse[waggle.NamedVectors]([]byte(`{"only":` + string(raw) + `}`))["only"]
}

// nativeNumbers gives numbers the types that a user would pass. It changes maps in place.
func nativeNumbers(value any) any {
	switch typed := value.(type) {
	case json.Number:
		if strings.ContainsAny(typed.String(), ".eE") {
			return must(typed.Float64())
		}
		if integer, err := typed.Int64(); err == nil {
			return integer
		}
		return parse[uint64]([]byte(typed))
	case []any:
		return mapped(typed, nativeNumbers)
	case map[string]any:
		for name, member := range typed {
			typed[name] = nativeNumbers(member)
		}
	}
	return value
}

// The outer fields of these types hide those that encoding/json cannot fill.

type point struct {
	waggle.Point
	ID     json.RawMessage `json:"id"`
	Vector []float64       `json:"vector"`
}

func (p point) native() waggle.Point {
	p.Point.ID = idOf(p.ID)
	p.Point.Vector = mapped(p.Vector, func(value float64) float32 { return float32(value) })
	return p.Point
}

type queryOptions struct {
	waggle.QueryOptions
	Vector json.RawMessage `json:"vector"`
}

func (q queryOptions) native() waggle.QueryOptions {
	q.QueryOptions.Vector = vectorOf(q.Vector)
	return q.QueryOptions
}

type arguments struct {
	Endpoints                []string
	TLS                      map[string]string
	Name, Collection, Cursor string
	ID                       json.RawMessage
	IDs                      []json.RawMessage
	Points                   []point
	Queries                  []queryOptions
	Filter                   waggle.Filter
	Limit                    int
	PageSize                 int     `json:"page_size"`
	IncludeVectors           bool    `json:"include_vectors"`
	BatchSize                *int    `json:"batch_size"`
	RequestID                *string `json:"request_id"`
}

func tlsConfig(files map[string]string) *tls.Config {
	config := &tls.Config{RootCAs: x509.NewCertPool()}
	config.RootCAs.AppendCertsFromPEM(must(os.ReadFile(files["ca"])))
	if files["certificate"] != "" {
		config.Certificates = []tls.Certificate{must(tls.LoadX509KeyPair(files["certificate"], files["key"]))}
	}
	return config
}

func seconds(raw json.RawMessage) time.Duration {
	return time.Duration(parse[float64](raw) * float64(time.Second))
}

func clientOptions(members map[string]json.RawMessage, args arguments) []waggle.Option {
	var options []waggle.Option
	for name, raw := range members {
		switch name {
		case "api_key":
			options = append(options, waggle.WithAPIKey(parse[string](raw)))
		case "tenant":
			options = append(options, waggle.WithTenant(parse[string](raw)))
		case "consistency":
			options = append(options, waggle.WithConsistency(parse[waggle.Consistency](raw)))
		case "write_concern":
			options = append(options, waggle.WithWriteConcern(waggle.WriteConcern(bytes.Trim(raw, `"`))))
		case "timeout":
			options = append(options, waggle.WithTimeout(seconds(raw)))
		case "retries":
			options = append(options, waggle.WithRetries(parse[int](raw)))
		case "max_retry_after":
			options = append(options, waggle.WithMaxRetryAfter(seconds(raw)))
		default:
			panic("unknown option " + name)
		}
	}
	if args.BatchSize != nil {
		options = append(options, waggle.WithBatchSize(*args.BatchSize))
	}
	if args.TLS != nil {
		options = append(options, waggle.WithTLSConfig(tlsConfig(args.TLS)))
	}
	return options
}
