using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Waggle;

/// <summary>The optional parts of a call to <see cref="WaggleClient.CypherAsync"/>.</summary>
public sealed record CypherOptions
{
    /// <summary>The node stops the statement after this long.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>A statement that writes throws <see cref="PermissionDeniedException"/>.</summary>
    public bool ReadOnly { get; init; }
}

/// <summary>What a Cypher statement changed.</summary>
public sealed record Counters(
    long NodesCreated = 0,
    long NodesDeleted = 0,
    long RelationshipsCreated = 0,
    long RelationshipsDeleted = 0,
    long PropertiesSet = 0,
    long LabelsAdded = 0,
    long LabelsRemoved = 0,
    long IndexesAdded = 0,
    long IndexesRemoved = 0,
    long ConstraintsAdded = 0,
    long ConstraintsRemoved = 0);

/// <summary>Each row has a value for each column. Nodes, relationships and paths are objects.</summary>
public sealed record CypherResult(IReadOnlyList<string> Columns, IReadOnlyList<JsonArray> Rows, Counters Counters);

/// <summary>
/// A place in a Cypher statement. Lines and columns count from 1, and columns count code points. Offset is the number of
/// bytes of UTF-8 before it.
/// </summary>
public sealed record Position(int Line, int Column, int Offset);

internal sealed record CypherRequest(
    string Query,
    [property: JsonConverter(typeof(CypherParameters))] object? Params,
    long? TimeoutMs,
    bool? ReadOnly);

internal sealed record CypherReply(string[] Columns, JsonArray[] Rows, Counters Stats);
