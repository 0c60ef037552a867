namespace Waggle;

public sealed record Usage(
    string UserId,
    ulong TotalCollections,
    ulong TotalVectors,
    ulong TotalStorage,
    ulong ApiRequests,
    ulong SearchCount,
    ulong VectorsInserted,
    ulong VectorsDeleted,
    ulong BytesIn,
    ulong BytesOut,
    ulong CpuUs);

/// <summary>Null means unlimited.</summary>
public sealed record Allowance(ulong? Limit, ulong Used, ulong? Remaining);

public sealed record GraphQuota(Allowance Nodes, Allowance Relationships, Allowance Storage);

public sealed record Quota(
    string TenantId,
    Allowance Collections,
    Allowance Vectors,
    Allowance Storage,
    Allowance Monthly,
    IReadOnlyDictionary<string, ulong?> RateLimits)
{
    /// <summary>Null if the server is older than 0.3.0.</summary>
    public GraphQuota? Graph { get; init; }

    public string? Plan { get; init; }
}
