package waggle

import (
	"context"
	"net/http"
	"strconv"
)

// HNSW has the parameters of an index.
type HNSW struct {
	M              int `json:"m,omitempty"`
	EfConstruction int `json:"ef_construction,omitempty"`
	EfSearch       int `json:"ef_search,omitempty"`
}

// Quantization has the Type "none", "sq8", "pq" or "binary".
type Quantization struct {
	Type string `json:"type"`
}

// Sharding divides a collection.
type Sharding struct {
	ShardCount int `json:"shard_count"`
}

// VectorConfig describes a named vector. A zero field takes the node's default.
type VectorConfig struct {
	// Type is "dense", "sparse" or "multi".
	Type         string        `json:"type,omitempty"`
	Dimension    int           `json:"dimension,omitempty"`
	Metric       string        `json:"metric,omitempty"`
	Datatype     string        `json:"datatype,omitempty"`
	HNSW         *HNSW         `json:"hnsw,omitempty"`
	Quantization *Quantization `json:"quantization,omitempty"`
	IDF          bool          `json:"idf,omitempty"`
}

// TextAnalysis says how texts are split into words. A zero field takes the node's default.
type TextAnalysis struct {
	Language string `json:"language,omitempty"`
	// Tokenizer is "standard", "code" or "basic".
	Tokenizer     string `json:"tokenizer,omitempty"`
	AccentFolding *bool  `json:"accent_folding,omitempty"`
	// StopWords is a bool or a []string.
	StopWords any `json:"stop_words,omitempty"`
	// Fields are the payload keys that are searched by words, with their weights.
	Fields map[string]int `json:"fields,omitempty"`
}

// CollectionConfig describes a collection and its default vector. A zero field takes the node's default.
type CollectionConfig struct {
	Dimension int `json:"dimension,omitempty"`
	// Metric is "cosine", "euclidean", "dot" or "manhattan".
	Metric string `json:"metric,omitempty"`
	// Datatype is "float32", "float16" or "uint8".
	Datatype               string                  `json:"datatype,omitempty"`
	HNSW                   *HNSW                   `json:"hnsw,omitempty"`
	Quantization           *Quantization           `json:"quantization,omitempty"`
	Description            string                  `json:"description,omitempty"`
	NamedVectors           map[string]VectorConfig `json:"named_vectors,omitempty"`
	EmbeddingProvider      string                  `json:"embedding_provider,omitempty"`
	Sharding               *Sharding               `json:"sharding,omitempty"`
	WriteConsistencyFactor int                     `json:"write_consistency_factor,omitempty"`
	ReplicationFactor      int                     `json:"replication_factor,omitempty"`
	TextAnalysis           *TextAnalysis           `json:"text_analysis,omitempty"`
	OptionalVector         bool                    `json:"optional_vector,omitempty"`
	OnDisk                 bool                    `json:"on_disk,omitempty"`
}

// Collection has the main fields of a collection.
type Collection struct {
	Name              string                  `json:"name"`
	OwnerID           string                  `json:"owner_id"`
	Description       string                  `json:"description"`
	Dimension         int                     `json:"dimension"`
	Metric            string                  `json:"metric"`
	NamedVectors      map[string]VectorConfig `json:"named_vectors"`
	EmbeddingProvider string                  `json:"embedding_provider"`
	VectorCount       uint64                  `json:"vector_count"`
	DocumentCount     uint64                  `json:"document_count"`
	SizeBytes         uint64                  `json:"size_bytes"`
	// Status is "ready", "indexing" or "degraded".
	Status string `json:"status"`
	// VectorSource is "automatic", "model", "word_hashes", "client" or "none".
	VectorSource string `json:"vector_source"`
}

func (c Collection) complete() bool { return c.Name != "" }

// CreatedCollection is a collection that an upsert created.
type CreatedCollection struct {
	Name              string `json:"name"`
	Dimension         int    `json:"dimension"`
	Metric            string `json:"metric"`
	EmbeddingProvider string `json:"embedding_provider"`
}

// CreateCollection fails with [ErrConflict] if the name is taken.
func (c *Client) CreateCollection(ctx context.Context, name string, config CollectionConfig, options ...WriteOption) (Collection, error) {
	body := struct {
		Name exactString `json:"name"`
		CollectionConfig
	}{exactString(name), config}
	return read[Collection](c.write(ctx, post("/collections", body), options))
}

// GetCollection fails with [ErrNotFound] if the tenant has no such collection.
func (c *Client) GetCollection(ctx context.Context, name string) (Collection, error) {
	path, err := collectionPath(name)
	if err != nil {
		return Collection{}, err
	}
	return read[Collection](c.get(ctx, path))
}

type collectionsReply struct {
	Collections []Collection
	Total       int
}

func (r collectionsReply) complete() bool { return r.Collections != nil }

// ListCollections returns all collections of the tenant.
func (c *Client) ListCollections(ctx context.Context) ([]Collection, error) {
	found := []Collection{}
	for {
		page, err := read[collectionsReply](c.get(ctx, "/collections?offset="+strconv.Itoa(len(found))))
		if err != nil {
			return nil, err
		}
		found = append(found, page.Collections...)
		if len(page.Collections) == 0 || len(found) >= page.Total {
			return found, nil
		}
	}
}

// DeleteCollection deletes a collection and its points.
func (c *Client) DeleteCollection(ctx context.Context, name string, options ...WriteOption) error {
	path, err := collectionPath(name)
	if err != nil {
		return err
	}
	_, err = c.write(ctx, call{method: http.MethodDelete, target: path}, options)
	return err
}
