using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Waggle;

public sealed record SearchParams(int? Ef = null, bool? Exact = null);

/// <summary>Common to all searches. Null takes the node's default.</summary>
public record SearchOptions
{
    /// <summary>The named vector to search, instead of the default vector.</summary>
    public string? Using { get; init; }
    public int? Limit { get; init; }
    public int? Offset { get; init; }

    /// <summary>In the node's filter language.</summary>
    public JsonObject? Filter { get; init; }
    public double? Threshold { get; init; }
    public SearchParams? Params { get; init; }
    public bool IncludeVectors { get; init; }
    public bool? IncludePayload { get; init; }

    /// <summary>Not in a batch.</summary>
    public Rerank? Rerank { get; init; }

    /// <summary>Only in a text search.</summary>
    public bool? KeywordOnly { get; init; }

    // A compact response does not repeat fields under the names that other clients expect.
    [JsonInclude]
    internal bool Compact { get; } = true;
}

/// <summary>Has a Text or a Vector.</summary>
public record Query : SearchOptions
{
    public Query()
    {
    }

    internal Query(SearchOptions options) : base(options)
    {
    }

    [JsonPropertyName("query")]
    public string? Text { get; init; }
    public VectorData? Vector { get; init; }
}

public enum Fusion { Rrf, Weighted }

/// <summary>Has a Vector or a Text for the dense search, and a Text or a Sparse for the other.</summary>
public sealed record HybridQuery : Query
{
    [JsonPropertyName("query_sparse")]
    public SparseVector? Sparse { get; init; }
    public string? SparseUsing { get; init; }
    public Fusion? Algorithm { get; init; }
    public double? Alpha { get; init; }
    public int? DenseK { get; init; }
    public int? SparseK { get; init; }
}

public sealed record Hit : PointData
{
    public required double Score { get; init; }
    public double? Distance { get; init; }

    /// <summary>The value of the key GroupBy.</summary>
    public JsonNode? Group { get; init; }
}

/// <summary>StalenessMs is how old the data can be, if a replica served the read.</summary>
public sealed record SearchResult(IReadOnlyList<Hit> Hits, long? StalenessMs);
