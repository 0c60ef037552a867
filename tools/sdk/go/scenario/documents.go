package main

import (
	"context"
	"os"
	"time"

	"waggle.example/waggle"
)

type documentArguments struct {
	Collection, ID, Cursor, Source, Status, Provider, File string

	Document     waggle.NewDocument
	Documents    []waggle.NewDocument
	Metadata     waggle.Payload
	Filter       waggle.Filter
	Replace      *bool
	WithMetadata bool   `json:"with_metadata"`
	OrderBy      string `json:"order_by"`
	Descending   bool
	Limit        int
	Wait         float64
	PageSize     int    `json:"page_size"`
	WithText     *bool  `json:"with_text"`
	UntilChunks  uint64 `json:"until_chunks"`
}

func documentPut(put waggle.DocumentPut, err error) (any, error) {
	put.Warnings = append([]string{}, put.Warnings...)
	return put, err
}

func runOnDocuments(ctx context.Context, client *waggle.Client, s step, write []waggle.WriteOption) (any, error) {
	args := parse[documentArguments](s.Args)
	wait := time.Duration(args.Wait * float64(time.Second))
	paging := waggle.DocumentPageOptions{Cursor: args.Cursor, Limit: args.Limit, Source: args.Source, Status: args.Status}
	paging.Filter, paging.WithMetadata = args.Filter, args.WithMetadata
	paging.OrderBy, paging.Descending = args.OrderBy, args.Descending
	switch s.Op {
	case "put_document":
		return documentPut(client.PutDocument(ctx, args.Collection, args.Document, write...))
	case "put_file":
		file := must(os.Open(args.File))
		defer file.Close()
		options := waggle.FileOptions{Metadata: args.Metadata, Source: args.Source, NoReplace: args.Replace != nil && !*args.Replace}
		return documentPut(client.PutFile(ctx, args.Collection, args.ID, file, options, write...))
	case "put_documents":
		return batchResult(client.PutDocuments(ctx, args.Collection, args.Documents, write...))
	case "patch_document":
		return client.PatchDocument(ctx, args.Collection, args.ID, args.Metadata, write...)
	case "get_document":
		options := waggle.DocumentOptions{WithoutText: args.WithText != nil && !*args.WithText, Wait: wait}
		return client.GetDocument(ctx, args.Collection, args.ID, options)
	case "page_documents":
		return client.PageDocuments(ctx, args.Collection, paging)
	case "list_documents":
		documents, failure := []waggle.StoredDocument{}, error(nil)
		paging.Limit = args.PageSize
		for document, err := range client.ListDocuments(ctx, args.Collection, paging) {
			documents, failure = append(documents, document), err
		}
		return documents, failure
	case "delete_document":
		return nil, client.DeleteDocument(ctx, args.Collection, args.ID, write...)
	case "backlog":
		return client.Backlog(ctx, args.Collection, waggle.BacklogOptions{Wait: wait, UntilChunks: args.UntilChunks})
	case "wait_until_embedded":
		return client.WaitUntilEmbedded(ctx, args.Collection)
	case "reembed":
		return client.Reembed(ctx, args.Collection, args.Provider)
	}
	return runOnTenants(ctx, client, s, write)
}
