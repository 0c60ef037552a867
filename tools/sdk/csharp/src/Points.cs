using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Nodes;

namespace Waggle;

/// <summary>A point to write. Without an id it gets a UUID.</summary>
public sealed record Point(PointId? Id = null, float[]? Vector = null, JsonObject? Payload = null)
{
    public IReadOnlyDictionary<string, VectorData>? NamedVectors { get; init; }
    public SparseVector? Sparse { get; init; }

    /// <summary>In Unix milliseconds.</summary>
    public long? ExpiresAt { get; init; }

    /// <summary>Alone it is chunked and embedded; beside a vector it is stored for keyword search.</summary>
    public string? Text { get; init; }
}

/// <summary>How long texts are split. Sizes are in bytes, and null takes the node's default.</summary>
public sealed record Chunking(bool? AutoChunk = null, int? ChunkSize = null, int? ChunkOverlap = null);

/// <summary>The parts of a point to replace.</summary>
public sealed record Changes
{
    public float[]? Vector { get; init; }

    /// <summary>A null value deletes that vector.</summary>
    public IReadOnlyDictionary<string, VectorData?>? NamedVectors { get; init; }
    public SparseVector? Sparse { get; init; }

    /// <summary>Replaces the payload. The text stays, unless it names <c>content</c>.</summary>
    public JsonObject? Payload { get; init; }
    public string? Text { get; init; }
    public ulong? IfVersion { get; init; }
}

/// <summary>What a read and a search both say about a point.</summary>
public abstract record PointData
{
    public required string Id { get; init; }

    /// <summary>Null if the point has no default vector, or if vectors were not requested.</summary>
    public float[]? Vector { get; init => field = value is [] ? null : value; }

    [AllowNull]
    public JsonObject Payload { get; init => field = value ?? []; } = [];
    public IReadOnlyDictionary<string, VectorData> NamedVectors { get; init; } = new Dictionary<string, VectorData>();
}

public sealed record StoredPoint : PointData
{
    public SparseVector? Sparse { get; init; }
    public required ulong Version { get; init; }
    public IReadOnlyList<string> ChunkIds { get; init; } = [];

    /// <summary>In Unix milliseconds.</summary>
    public long? ExpiresAt { get; init; }

    /// <summary>How old the data can be, if a replica served the read.</summary>
    public long? StalenessMs { get; init; }
}

public sealed record PageOptions
{
    /// <summary>The <see cref="Page.NextCursor"/> of an earlier page.</summary>
    public string? Cursor { get; init; }

    /// <summary>The most points of a page.</summary>
    public int Limit { get; init; } = 100;
    public JsonObject? Filter { get; init; }
    public bool IncludeVectors { get; init; }
}

/// <summary>Any page can be shorter than the limit; only the last has no NextCursor.</summary>
public sealed record Page(IReadOnlyList<StoredPoint> Points, string? NextCursor, long? StalenessMs);

/// <summary>Index counts from the start of the call's input.</summary>
public sealed record ItemFailure(int Index, string? Code, string Message);

/// <summary>What a batched write has done.</summary>
/// <param name="Ids">An entry for each item, in order: its id, or null if it failed or was not found.</param>
/// <param name="Failures">The items that failed.</param>
/// <param name="Missing">The ids to delete that did not exist.</param>
public sealed record BatchResult(IReadOnlyList<string?> Ids, IReadOnlyList<ItemFailure> Failures, IReadOnlyList<string> Missing)
{
    /// <summary>Set if this call created the collection.</summary>
    public CreatedCollectionInfo? CreatedCollection { get; init; }
}

public sealed record CreatedCollectionInfo(string Name, int Dimension, string Metric, string EmbeddingProvider);
