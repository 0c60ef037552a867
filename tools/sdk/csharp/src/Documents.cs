using System.Text.Json.Nodes;

namespace Waggle;

public enum TextSyntax { Markdown, Plain }

public enum DocumentStatus { Ready, Pending, Failed }

/// <summary>A text of up to 16 MiB, which the node cuts into chunks and embeds in the background.</summary>
public sealed record NewDocument(PointId Id, string Text, JsonObject? Metadata = null)
{
    public string? Source { get; init; }

    /// <summary>The SHA-256 of the text by default.</summary>
    public string? Hash { get; init; }
    public TextSyntax? Syntax { get; init; }
}

public sealed record PutFileOptions
{
    /// <summary>Replaces the stored metadata.</summary>
    public JsonObject? Metadata { get; init; }
    public string? Source { get; init; }

    /// <summary>If false, an id that has other content throws <see cref="ConflictException"/>.</summary>
    public bool Replace { get; init; } = true;
}

public sealed record DocumentPut(string Id, DocumentStatus Status, bool Changed, long Chunks, long ChunksToEmbed)
{
    /// <summary>What the node could not read of a file, such as scanned pages.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];
}

/// <summary>
/// The version that was put last. It is Searchable if searches see it or an earlier one. A list has no ChunksToEmbed
/// and Text, and Metadata only on request.
/// </summary>
public sealed record StoredDocument(string Id, DocumentStatus Status, bool Searchable, string Hash, long Chunks)
{
    public string? Source { get; init; }
    public string? Error { get; init; }
    public long? ChunksToEmbed { get; init; }
    public JsonObject? Metadata { get; init; }
    public string? Text { get; init; }
}

public sealed record DocumentOptions
{
    public bool WithText { get; init; } = true;

    /// <summary>How long to wait while the document is pending.</summary>
    public TimeSpan Wait { get; init; }
}

public sealed record DocumentPageOptions
{
    /// <summary>The <see cref="DocumentPage.NextCursor"/> of an earlier page.</summary>
    public string? Cursor { get; init; }

    /// <summary>The most documents of a page.</summary>
    public int Limit { get; init; } = 100;
    public string? Source { get; init; }
    public DocumentStatus? Status { get; init; }

    /// <summary>Selects by the metadata.</summary>
    public JsonObject? Filter { get; init; }

    /// <summary>A member of the metadata.</summary>
    public string? OrderBy { get; init; }
    public bool Descending { get; init; }
    public bool WithMetadata { get; init; }
}

/// <summary>Any page can be shorter than the limit; only the last has no NextCursor.</summary>
public sealed record DocumentPage(IReadOnlyList<StoredDocument> Documents, string? NextCursor = null);

/// <summary>Waits for up to Wait, while more than UntilChunks chunks are left.</summary>
public sealed record BacklogOptions(TimeSpan Wait = default, long UntilChunks = 0);

/// <summary>
/// The documents and chunks that wait for the model, and the documents that have failed. Puts are refused while ChunksMax
/// chunks wait. Stalled says why it does not shrink.
/// </summary>
public sealed record Backlog(long Documents, long Chunks, long Failed, long ChunksMax, string? Stalled = null);

/// <summary>Total counts the documents, texts and other points of the collection.</summary>
public sealed record Reembedding(string Collection, long Total);
