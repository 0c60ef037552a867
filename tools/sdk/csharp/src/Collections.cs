using System.Text.Json.Nodes;

namespace Waggle;

public enum Metric { Cosine, Euclidean, Dot, Manhattan }

public enum VectorType { Dense, Sparse, Multi }

public enum QuantizationType { None, Sq8, Pq, Binary }

public sealed record Hnsw(int? M = null, int? EfConstruction = null, int? EfSearch = null);

public sealed record Quantization(QuantizationType Type);

public sealed record Sharding(int ShardCount);

public enum Tokenizer { Standard, Code, Basic }

/// <summary>How texts are split into words. StopWords is true, false, or a JsonArray of words.</summary>
public sealed record TextAnalysis(string? Language = null, Tokenizer? Tokenizer = null, bool? AccentFolding = null, JsonNode? StopWords = null)
{
    /// <summary>The payload keys that are searched by words, with their weights.</summary>
    public IReadOnlyDictionary<string, int>? Fields { get; init; }
}

/// <summary>Null takes the node's default.</summary>
public abstract record VectorConfig
{
    public int? Dimension { get; init; }
    public Metric? Metric { get; init; }

    /// <summary><c>float32</c>, <c>float16</c> or <c>uint8</c>.</summary>
    public string? Datatype { get; init; }
    public Hnsw? Hnsw { get; init; }
    public Quantization? Quantization { get; init; }
}

public sealed record NamedVectorConfig : VectorConfig
{
    public VectorType? Type { get; init; }
    public bool? Idf { get; init; }
}

/// <summary>A collection and its default vector.</summary>
public sealed record CollectionConfig : VectorConfig
{
    public string? Description { get; init; }
    public IReadOnlyDictionary<string, NamedVectorConfig>? NamedVectors { get; init; }
    public string? EmbeddingProvider { get; init; }
    public Sharding? Sharding { get; init; }
    public int? WriteConsistencyFactor { get; init; }
    public int? ReplicationFactor { get; init; }
    public TextAnalysis? TextAnalysis { get; init; }
    public bool? OptionalVector { get; init; }
    public bool? OnDisk { get; init; }
}

/// <summary>The main fields of a collection. Status is <c>ready</c>, <c>indexing</c> or <c>degraded</c>.</summary>
public sealed record CollectionInfo(
    string Name,
    string? OwnerId,
    string Description,
    int Dimension,
    string Metric,
    string EmbeddingProvider,
    long VectorCount,
    long DocumentCount,
    long SizeBytes,
    string Status,
    JsonObject? NamedVectors = null)
{
    /// <summary><c>automatic</c>, <c>model</c>, <c>word_hashes</c>, <c>client</c> or <c>none</c>. Null if the server is older than 0.3.0.</summary>
    public string? VectorSource { get; init; }
}
