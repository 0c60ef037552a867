namespace Waggle;

/// <summary>Names one of a tenant's limits.</summary>
public enum LimitName
{
    CollectionCount,
    VectorCount,
    StorageBytes,
    NodeCount,
    RelationshipCount,
    GraphStorageBytes,
    RequestsPerMonth,
    RequestsPerMinute,
    RequestsPerHour,
    RequestsPerDay,
}

public sealed record TenantOptions
{
    public IReadOnlyDictionary<LimitName, ulong?>? Limits { get; init; }

    /// <summary>By default the node chooses one.</summary>
    public Guid? TenantId { get; init; }
}

/// <summary>Name and CreatedAt are null for a tenant that its first request created.</summary>
public record TenantSummary
{
    public required Guid TenantId { get; init; }
    public string? Name { get; init; }
    public DateTimeOffset? CreatedAt { get; init; }

    /// <summary><c>active</c>, <c>hibernated</c>, <c>suspended</c>, <c>quarantined</c>, <c>deleting</c> or <c>deleted</c>.</summary>
    public required string State { get; init; }
    public required ulong Collections { get; init; }
    public required ulong Vectors { get; init; }
    public required ulong StorageUsedBytes { get; init; }
}

public sealed record Tenant(Quota Quota) : TenantSummary;

/// <summary>What was deleted with a tenant. Signature signs Certificate, if the node has a signing key.</summary>
public sealed record Erasure(
    Guid TenantId,
    ulong CollectionsDeleted,
    ulong VectorsDeleted,
    ulong BytesFreed,
    ulong BackupsDeleted,
    string Receipt,
    string Certificate,
    string? Signature = null);

/// <summary>A key's permissions on one collection. By default the key reads it.</summary>
public sealed record KeyScope(string Collection, IReadOnlyList<string>? Permissions = null);

public sealed record KeyRateLimits(ulong? RequestsPerMinute = null, ulong? RequestsPerHour = null);

public sealed record KeyOptions
{
    /// <summary>Words such as <c>READ_WRITE</c>. By default the key only reads.</summary>
    public IReadOnlyList<string>? Permissions { get; init; }

    /// <summary>Seconds. By default the key does not expire.</summary>
    public long? ExpiresIn { get; init; }

    /// <summary>Limits the key to these collections.</summary>
    public IReadOnlyList<KeyScope>? Scopes { get; init; }
    public IReadOnlyList<string>? AllowedFunctions { get; init; }
    public KeyRateLimits? RateLimits { get; init; }

    /// <summary>The key belongs to no tenant, and can act for all.</summary>
    public bool? Operator { get; init; }
}

/// <summary>ApiKey is the secret, which the node shows only once. ExpiresAt is in Unix seconds.</summary>
public sealed record IssuedKey(string ApiKey, string Id, string Name, IReadOnlyList<string> Permissions, long? ExpiresAt, Guid? TenantId = null)
{
    /// <summary>Leaves out the secret, which a record would print.</summary>
    public override string ToString() => $"{nameof(IssuedKey)} {Id}";
}

/// <summary>Times are in Unix seconds.</summary>
public sealed record KeyInfo(
    string Id,
    string Name,
    Guid? TenantId,
    bool Operator,
    IReadOnlyList<string> Permissions,
    IReadOnlyList<KeyScope>? Scopes,
    IReadOnlyList<string>? AllowedFunctions,
    bool Active,
    long CreatedAt,
    long? LastUsed,
    long? ExpiresAt);
