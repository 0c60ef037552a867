using System.Text.Json.Nodes;

namespace Waggle;

/// <summary>Days in UTC. LastDay is today by default, and FirstDay 30 days before it.</summary>
public sealed record Period(DateOnly? FirstDay = null, DateOnly? LastDay = null);

public record UsageCounters
{
    public required ulong ApiRequests { get; init; }
    public required ulong SearchCount { get; init; }
    public required ulong VectorsInserted { get; init; }
    public required ulong VectorsDeleted { get; init; }
    public required ulong CollectionsCreated { get; init; }
    public required ulong CollectionsDeleted { get; init; }
    public required ulong StorageAdded { get; init; }
    public required ulong StorageFreed { get; init; }
    public required ulong BytesIn { get; init; }
    public required ulong BytesOut { get; init; }
    public required ulong CpuUs { get; init; }
    public required ulong TotalCpuUs { get; init; }
    public required ulong EmbeddedTexts { get; init; }
    public required ulong EmbeddedBytes { get; init; }
    public required ulong RerankedTexts { get; init; }
    public required ulong RerankedBytes { get; init; }
}

/// <summary>What a tenant used on a day in UTC, and what it held at the end of that day.</summary>
public sealed record UsageDay(
    DateOnly Day,
    ulong CollectionCount,
    ulong VectorCount,
    ulong StorageBytes,
    ulong NodeCount,
    ulong RelationshipCount,
    ulong GraphStorageBytes) : UsageCounters;

/// <summary>Days is oldest first. Earlier and the days add up to Total.</summary>
public sealed record UsageHistory(Guid TenantId, UsageCounters Earlier, IReadOnlyList<UsageDay> Days, UsageCounters Total);

public sealed record UnreadableUsage(Guid TenantId, string Error);

/// <summary>A tenant whose usage cannot be read is only in Unreadable.</summary>
public sealed record ClusterUsage(IReadOnlyList<UsageHistory> Tenants, IReadOnlyList<UnreadableUsage> Unreadable);

/// <summary>Status is 0 if HiveHub did not respond.</summary>
public sealed record HubCall(string Method, string Path, int Status, JsonNode? Body = null);

/// <summary>A report as it was sent to HiveHub. Outcome is <c>acknowledged</c>, <c>rejected</c> or <c>unanswered</c>.</summary>
public sealed record UsageReport(
    Guid TenantId,
    DateTimeOffset PeriodEnd,
    DateTimeOffset SentAt,
    string Protocol,
    string Outcome,
    JsonNode? Body,
    string? Error = null,
    IReadOnlyList<HubCall>? Calls = null);

/// <summary>Unreadable has the tenants whose reports are missing.</summary>
public sealed record ClusterReports(IReadOnlyList<UsageReport> Reports, IReadOnlyList<Guid> Unreadable);
