// What the methods for tenants, their keys and their usage take and return.
import type { Quota, WriteOptions } from "./models.js";

/** A tenant's own limits. One that is left out stays as it is, and null returns it to the plan or the default. */
export interface Limits {
  collectionCount?: number | null;
  vectorCount?: number | null;
  storageBytes?: number | null;
  nodeCount?: number | null;
  relationshipCount?: number | null;
  graphStorageBytes?: number | null;
  requestsPerMonth?: number | null;
  requestsPerMinute?: number | null;
  requestsPerHour?: number | null;
  requestsPerDay?: number | null;
}

export interface TenantOptions extends WriteOptions {
  limits?: Limits;
  /** A UUID. By default the node chooses one. */
  tenantId?: string;
}

/** `name` and `createdAt` are null for a tenant that its first request created. */
export interface TenantSummary {
  tenantId: string;
  name: string | null;
  createdAt: string | null;
  state: "active" | "hibernated" | "suspended" | "quarantined" | "deleting" | "deleted";
  collections: number;
  vectors: number;
  storageUsedBytes: number;
}

export interface Tenant extends TenantSummary {
  quota: Quota;
}

export interface ErasureOptions extends WriteOptions {
  keepBackups?: boolean;
}

/** What was deleted with a tenant. */
export interface Erasure {
  tenantId: string;
  collectionsDeleted: number;
  vectorsDeleted: number;
  bytesFreed: number;
  backupsDeleted: number;
  receipt: string;
  certificate: string;
  /** Of `certificate`, if the node has a signing key. */
  signature?: string;
}

export interface Scope {
  collection: string;
  permissions?: readonly string[];
}

export interface KeyOptions {
  /** Such as `["READ_WRITE"]`. By default the key only reads. */
  permissions?: readonly string[];
  /** Seconds. By default the key does not expire. */
  expiresIn?: number;
  /** Limits the key to these collections. */
  scopes?: readonly Scope[];
  allowedFunctions?: readonly string[];
  rateLimits?: { requestsPerMinute?: number; requestsPerHour?: number };
  /** The key belongs to no tenant, and can act for all. */
  operator?: boolean;
}

export interface IssuedKey {
  /** The secret, which the node shows only once. */
  apiKey: string;
  id: string;
  name: string;
  tenantId?: string;
  permissions: string[];
  /** Unix seconds. */
  expiresAt: number | null;
}

/** Times are in Unix seconds. */
export interface Key {
  id: string;
  name: string;
  tenantId: string | null;
  operator: boolean;
  permissions: string[];
  scopes: Scope[] | null;
  allowedFunctions: string[] | null;
  active: boolean;
  createdAt: number;
  lastUsed: number | null;
  expiresAt: number | null;
}

/** Days in UTC, as YYYY-MM-DD. `lastDay` is today by default, and `firstDay` 30 days before it. */
export interface Period {
  firstDay?: string;
  lastDay?: string;
}

export interface UsageCounters {
  apiRequests: number;
  searchCount: number;
  vectorsInserted: number;
  vectorsDeleted: number;
  collectionsCreated: number;
  collectionsDeleted: number;
  storageAdded: number;
  storageFreed: number;
  bytesIn: number;
  bytesOut: number;
  cpuUs: number;
  totalCpuUs: number;
  embeddedTexts: number;
  embeddedBytes: number;
  rerankedTexts: number;
  rerankedBytes: number;
}

/** What a tenant used on a day in UTC, and what it held at the end of that day. */
export interface UsageDay extends UsageCounters {
  day: string;
  collectionCount: number;
  vectorCount: number;
  storageBytes: number;
  nodeCount: number;
  relationshipCount: number;
  graphStorageBytes: number;
}

/** `days` is oldest first. `earlier` and the days add up to `total`. */
export interface UsageHistory {
  tenantId: string;
  earlier: UsageCounters;
  days: UsageDay[];
  total: UsageCounters;
}

export interface UnreadableUsage {
  tenantId: string;
  error: string;
}

/** A tenant whose usage cannot be read is only in `unreadable`. */
export interface ClusterUsage {
  tenants: UsageHistory[];
  unreadable: UnreadableUsage[];
}

export interface HubCall {
  method: string;
  path: string;
  body?: unknown;
  /** 0 if HiveHub did not respond. */
  status: number;
}

/** A report as it was sent to HiveHub. Bodies keep their members' names. */
export interface UsageReport {
  tenantId: string;
  periodEnd: string;
  sentAt: string;
  protocol: string;
  outcome: "acknowledged" | "rejected" | "unanswered";
  error?: string;
  body: unknown;
  calls?: HubCall[];
}

export interface ClusterReports {
  reports: UsageReport[];
  /** The ids of the tenants whose reports are missing. */
  unreadable: string[];
}
