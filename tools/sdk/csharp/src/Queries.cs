using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Nodes;

namespace Waggle;

public enum QueryMode { Keyword, Semantic, Hybrid }

/// <summary>Reorders the best candidates with a reranking model. Null takes the node's default.</summary>
public sealed record Rerank(string? Provider = null, int? Candidates = null, string? Field = null, string? Query = null);

/// <summary>Has a Text, a Vector or both. Null takes the node's default.</summary>
public sealed record QueryOptions
{
    public string? Text { get; init; }
    public VectorData? Vector { get; init; }
    public string? Using { get; init; }
    public SparseVector? Sparse { get; init; }
    public string? SparseUsing { get; init; }
    public QueryMode? Mode { get; init; }
    public double? Alpha { get; init; }
    public JsonObject? Filter { get; init; }
    public int? Limit { get; init; }
    public int? Offset { get; init; }

    /// <summary>With Rerank, it bounds the reranker's score.</summary>
    public double? Threshold { get; init; }
    public Rerank? Rerank { get; init; }
    public double? Diversity { get; init; }
    public string? GroupBy { get; init; }
    public int? GroupSize { get; init; }

    /// <summary>Each hit brings so many chunks before and after it, at most 5.</summary>
    public int? Window { get; init; }

    /// <summary>True, false, or a JsonArray of the keys to return.</summary>
    public JsonNode? WithPayload { get; init; }
    public bool? WithVector { get; init; }
    public int? Ef { get; init; }
    public bool? Exact { get; init; }
}

/// <summary>A hit's score in each stage that found or judged it.</summary>
public sealed record StageScores(double? Vector = null, double? Text = null, double? Rerank = null);

/// <summary>A chunk beside a hit.</summary>
public sealed record Neighbour(string Id)
{
    [AllowNull]
    public JsonObject Payload { get; init => field = value ?? []; } = [];
}

public sealed record Hit : PointData
{
    public required double Score { get; init; }
    public double? Distance { get; init; }

    /// <summary>The value of the key GroupBy.</summary>
    public JsonNode? Group { get; init; }

    /// <summary>Set if the hit was fused or reranked.</summary>
    public StageScores? Scores { get; init; }

    /// <summary>Up to Window chunks before the hit, in the order of their document.</summary>
    public IReadOnlyList<Neighbour> Before { get; init; } = [];

    /// <summary>Up to Window chunks after it.</summary>
    public IReadOnlyList<Neighbour> After { get; init; } = [];
}

/// <summary>StalenessMs is how old the data can be, if a replica served the read.</summary>
public sealed record SearchResult(IReadOnlyList<Hit> Hits, long? StalenessMs)
{
    /// <summary>How the node searched.</summary>
    public QueryMode? Mode { get; init; }
}
