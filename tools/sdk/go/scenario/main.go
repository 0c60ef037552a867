// The Go SDK's scenario program: see ../../README.md.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/url"
	"os"
	"time"

	"waggle.example/waggle"
)

type members = map[string]any

type step struct {
	Op          string
	Args        json.RawMessage
	Options     map[string]json.RawMessage
	CancelAfter *float64 `json:"cancel_after"`
}

func orNull(text string) any {
	if text == "" {
		return nil
	}
	return text
}

func batchResult(result waggle.BatchResult, err error) (any, error) {
	failures, missing := append([]waggle.ItemFailure{}, result.Failures...), append([]string{}, result.Missing...)
	return members{"ids": mapped(result.IDs, orNull), "failures": failures, "missing": missing, "created_collection": result.CreatedCollection}, err
}

func request(ctx context.Context, client *waggle.Client, raw json.RawMessage, options []waggle.WriteOption) (any, error) {
	args := parse[struct {
		Method, Path string
		Segments     []string
		Body         any
		Params       map[string]string
		Idempotent   bool
	}](raw)
	for _, segment := range args.Segments {
		encoded, err := waggle.PathSegment(segment)
		if err != nil {
			return nil, err
		}
		args.Path += "/" + encoded
	}
	parts := waggle.RequestOptions{Body: args.Body, Params: url.Values{}, Idempotent: args.Idempotent}
	for name, value := range args.Params {
		parts.Params.Set(name, value)
	}
	response, err := client.Request(ctx, args.Method, args.Path, parts, options...)
	if err != nil {
		return nil, err
	}
	var body any
	err = response.JSON(&body)
	return members{"status": response.Status, "body": body}, err
}

func cypher(ctx context.Context, client *waggle.Client, raw json.RawMessage, options []waggle.WriteOption) (any, error) {
	args := parse[struct {
		Query    string
		Params   waggle.Params
		Timeout  float64
		ReadOnly bool `json:"read_only"`
	}](raw)
	nativeNumbers(args.Params)
	statement := waggle.CypherOptions{Timeout: time.Duration(args.Timeout * float64(time.Second)), ReadOnly: args.ReadOnly}
	return client.Cypher(ctx, args.Query, args.Params, statement, options...)
}

func run(ctx context.Context, client *waggle.Client, s step, args arguments) (any, error) {
	var write []waggle.WriteOption
	if args.RequestID != nil {
		write = append(write, waggle.WithRequestID(*args.RequestID))
	}
	paging := waggle.PageOptions{Cursor: args.Cursor, Limit: args.Limit, Filter: args.Filter, IncludeVectors: args.IncludeVectors}
	switch s.Op {
	case "create_collection":
		return client.CreateCollection(ctx, args.Name, parse[waggle.CollectionConfig](s.Args), write...)
	case "get_collection":
		return client.GetCollection(ctx, args.Name)
	case "list_collections":
		return client.ListCollections(ctx)
	case "delete_collection":
		return nil, client.DeleteCollection(ctx, args.Name, write...)
	case "upsert_points":
		return batchResult(client.UpsertPoints(ctx, args.Collection, mapped(args.Points, point.native), parse[waggle.Chunking](s.Args), write...))
	case "query":
		return client.Query(ctx, args.Collection, parse[queryOptions](s.Args).native())
	case "upsert":
		return batchResult(client.Upsert(ctx, args.Collection, mapped(args.Points, point.native), write...))
	case "delete":
		return batchResult(client.Delete(ctx, args.Collection, mapped(args.IDs, idOf), write...))
	case "delete_by_filter":
		return client.DeleteByFilter(ctx, args.Collection, args.Filter, write...)
	case "get":
		return client.Get(ctx, args.Collection, idOf(args.ID))
	case "update":
		return client.Update(ctx, args.Collection, idOf(args.ID), parse[waggle.Changes](s.Args), write...)
	case "page":
		page, err := client.Page(ctx, args.Collection, paging)
		return members{"points": page.Points, "next_cursor": orNull(page.NextCursor), "staleness_ms": page.StalenessMs}, err
	case "scroll":
		points, failure := []waggle.StoredPoint{}, error(nil)
		paging.Limit = args.PageSize
		for point, err := range client.Scroll(ctx, args.Collection, paging) {
			points, failure = append(points, point), err
		}
		return points, failure
	case "search_batch":
		return client.SearchBatch(ctx, args.Collection, mapped(args.Queries, queryOptions.native))
	case "cypher":
		return cypher(ctx, client, s.Args, write)
	case "usage":
		return client.Usage(ctx)
	case "quota":
		return client.Quota(ctx)
	case "request":
		return request(ctx, client, s.Args, write)
	}
	return runOnDocuments(ctx, client, s, write)
}

func reply(result any, err error) members {
	var e *waggle.Error
	switch {
	case err == nil:
		return members{"ok": result}
	case errors.Is(err, context.Canceled):
		return members{"error": members{"kind": "Cancelled"}}
	case !errors.As(err, &e) || !errors.Is(err, e.Kind):
		panic(err)
	}
	return members{"error": members{
		"kind": e.Kind, "message": e.Message, "code": orNull(e.Code), "status": e.Status, "details": e.Details,
		"retry_after": e.RetryAfter.Seconds(), "correlation_id": orNull(e.CorrelationID),
		"outcome_unknown": e.OutcomeUnknown, "request_id": orNull(e.RequestID),
		"failures": e.Failures, "partial": result, "results": result, "position": e.Position,
	}}
}

var connected *waggle.Client

func take(s step) (_ any, err error) {
	args := parse[arguments](s.Args)
	if s.Op == "connect" {
		connected, err = waggle.New(args.Endpoints, clientOptions(s.Options, args)...)
		return nil, err
	}
	client, err := connected.With(clientOptions(s.Options, args)...)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	if s.CancelAfter != nil {
		time.AfterFunc(time.Duration(*s.CancelAfter*float64(time.Second)), cancel)
	}
	return run(ctx, client, s, args)
}

func main() {
	input, output := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for {
		var s step
		err := input.Decode(&s)
		if err == io.EOF {
			return
		}
		if err == nil {
			err = output.Encode(reply(take(s)))
		}
		if err != nil {
			panic(err)
		}
	}
}
