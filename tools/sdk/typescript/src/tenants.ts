// Tenants, their keys and their usage history.
import { NotFoundError } from "./errors.js";
import type { Quota, WriteOptions } from "./models.js";
import type * as models from "./tenant-models.js";
import type { Call, RawResponse } from "./transport.js";
import { encode, pathSegment, read, requestIdOrNew, withParams } from "./wire.js";

function write(method: string, target: string, body: object | undefined, requestId?: string): Call {
  return { method, target, body: body && encode(body), requestId: requestIdOrNew(requestId) };
}

function inPeriod(path: string, { firstDay, lastDay }: models.Period): string {
  return withParams(path, { from: firstDay, to: lastDay });
}

/** The part of `Client` that manages tenants. The methods on a tenant need an operator who acts for nobody. */
export abstract class TenantMethods {
  protected abstract send(call: Call): Promise<RawResponse>;

  /** Throws ConflictError if the name or the id is taken. */
  async createTenant(name: string, { requestId, ...options }: models.TenantOptions = {}): Promise<models.Tenant> {
    const response = await this.send(write("POST", "/cluster/tenants", { ...options, name }, requestId));
    return read<models.Tenant>(response, "tenantId");
  }

  async getTenant(tenantId: string): Promise<models.Tenant> {
    const response = await this.send({ method: "GET", target: `/cluster/tenants/${pathSegment(tenantId)}` });
    return read<models.Tenant>(response, "tenantId");
  }

  /** The tenant with exactly this name. */
  async findTenant(name: string): Promise<models.TenantSummary | null> {
    // Without the parameter the node would list every tenant.
    if (!name) throw new TypeError("name must not be empty");
    const [found] = await this.#allPages<models.TenantSummary>(withParams("/cluster/tenants", { name }), "tenants");
    return found ?? null;
  }

  listTenants(): Promise<models.TenantSummary[]> {
    return this.#allPages("/cluster/tenants", "tenants");
  }

  /** Throws ConflictError if the name is taken. */
  async renameTenant(tenantId: string, name: string, options: WriteOptions = {}): Promise<models.Tenant> {
    const call = write("PATCH", `/cluster/tenants/${pathSegment(tenantId)}`, { name }, options.requestId);
    return read<models.Tenant>(await this.send(call), "tenantId");
  }

  /** Raises or lowers the given limits, and keeps the others. */
  async setTenantLimits(tenantId: string, limits: models.Limits, options: WriteOptions = {}): Promise<Quota> {
    // To the node, null would remove all of the tenant's limits.
    const body = { limits: { ...limits } };
    const call = write("PUT", `/hub/tenant/${pathSegment(tenantId)}/quota`, body, options.requestId);
    return read<Quota>(await this.send(call), "tenantId");
  }

  /** Refuses the tenant's requests until it is resumed. Its data stays. */
  async suspendTenant(tenantId: string, options: WriteOptions = {}): Promise<void> {
    await this.send(write("POST", `/hub/tenant/${pathSegment(tenantId)}/suspend`, undefined, options.requestId));
  }

  async resumeTenant(tenantId: string, options: WriteOptions = {}): Promise<void> {
    await this.send(write("POST", `/hub/tenant/${pathSegment(tenantId)}/resume`, undefined, options.requestId));
  }

  /** Erases the tenant's data, backups and exports. This cannot be undone. */
  async deleteTenant(tenantId: string, options: models.ErasureOptions = {}): Promise<models.Erasure> {
    const { requestId, keepBackups, ...others } = options;
    const body = { ...others, tenantId, confirm: true, deleteBackups: !keepBackups };
    const call = write("POST", "/hub/tenant/cleanup", body, requestId);
    return read<models.Erasure>(await this.send(call), "receipt");
  }

  /**
   * Issues a key of the client's tenant. Each request makes a key, so none is repeated after an unknown outcome: look
   * for the name in `listKeys` then.
   */
  async createKey(name: string, options: models.KeyOptions = {}): Promise<models.IssuedKey> {
    const call = write("POST", "/auth/keys", { ...options, name });
    return read<models.IssuedKey>(await this.send({ ...call, idempotent: false }), "apiKey");
  }

  /** The keys of the client's tenant, or all for an operator who acts for nobody. */
  listKeys(): Promise<models.Key[]> {
    return this.#allPages("/auth/keys", "keys");
  }

  /** Also revokes the keys that this one created. Throws NotFoundError if there is none. */
  async revokeKey(keyId: string): Promise<void> {
    try {
      await this.send(write("DELETE", `/auth/keys/${pathSegment(keyId)}`, undefined));
    } catch (error) {
      // An attempt whose response was lost has revoked it.
      if (!(error instanceof NotFoundError && error.outcomeUnknown && error.code === "KEY_NOT_FOUND")) throw error;
    }
  }

  /** The tenant's usage. */
  async usageByDay(period: models.Period = {}): Promise<models.UsageHistory> {
    const response = await this.send({ method: "GET", target: inPeriod("/hub/usage/days", period) });
    return read<models.UsageHistory>(response, "days");
  }

  /** `usageByDay` of every tenant, for an operator. */
  async clusterUsageByDay(period: models.Period = {}): Promise<models.ClusterUsage> {
    const target = inPeriod("/cluster/usage/days", period);
    const usage: models.ClusterUsage = { tenants: [], unreadable: [] };
    for (const row of await this.#allPages<models.UsageHistory | models.UnreadableUsage>(target, "tenants")) {
      if ("error" in row) usage.unreadable.push(row);
      else usage.tenants.push(row);
    }
    return usage;
  }

  /** The tenant's reports to HiveHub, newest first. */
  usageReports(period: models.Period = {}): Promise<models.UsageReport[]> {
    return this.#allPages(inPeriod("/hub/usage/reports", period), "reports");
  }

  /** `usageReports` of every tenant, for an operator. */
  async clusterUsageReports(period: models.Period = {}): Promise<models.ClusterReports> {
    const pages = await this.#pages(inPeriod("/cluster/usage/reports", period), "reports");
    const reports = pages.flatMap((page) => page.reports as models.UsageReport[]);
    return { reports, unreadable: pages.flatMap((page) => (page.unavailable ?? []) as string[]) };
  }

  async #allPages<Item>(target: string, member: string): Promise<Item[]> {
    return (await this.#pages(target, member)).flatMap((page) => page[member] as Item[]);
  }

  /** Every page of a list of `member`. Even an empty page can have a successor. */
  async #pages(target: string, member: string): Promise<Record<string, unknown>[]> {
    const pages = [];
    let cursor: unknown;
    do {
      const response = await this.send({ method: "GET", target: withParams(target, { cursor }) });
      const page = read<Record<string, unknown>>(response, member);
      pages.push(page);
      cursor = page.nextCursor;
    } while (cursor);
    return pages;
  }
}
