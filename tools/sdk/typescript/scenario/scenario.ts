// The TypeScript SDK's scenario program: see ../../README.md.
import { openAsBlob } from "node:fs";
import { createInterface } from "node:readline";

import { Client, Float, parseJson, pathSegment, stringifyJson, WaggleError, type ClientOptions } from "waggle-client";

type Members = Record<string, unknown>;
interface Step {
  op: string;
  args: Members;
  options: Members;
}

// The arguments that each method takes by position. The others go into its last parameter.
const POSITIONAL: Record<string, string[]> = {
  createCollection: ["name"],
  getCollection: ["name"],
  deleteCollection: ["name"],
  upsert: ["collection", "points"],
  upsertPoints: ["collection", "points"],
  get: ["collection", "id"],
  update: ["collection", "id"],
  delete: ["collection", "ids"],
  deleteByFilter: ["collection", "filter"],
  searchBatch: ["collection", "queries"],
  putDocument: ["collection", "document"],
  putDocuments: ["collection", "documents"],
  putFile: ["collection", "id", "file"],
  patchDocument: ["collection", "id", "metadata"],
  getDocument: ["collection", "id"],
  deleteDocument: ["collection", "id"],
  reembed: ["collection", "provider"],
  createTenant: ["name"],
  getTenant: ["tenantId"],
  findTenant: ["name"],
  renameTenant: ["tenantId", "name"],
  setTenantLimits: ["tenantId", "limits"],
  suspendTenant: ["tenantId"],
  resumeTenant: ["tenantId"],
  deleteTenant: ["tenantId"],
  createKey: ["name"],
  revokeKey: ["keyId"],
  usageByDay: [],
  clusterUsageByDay: [],
  usageReports: [],
  clusterUsageReports: [],
  request: ["method", "path"],
};
const VERBATIM = new Set(["body", "details", "fields", "filter", "metadata", "params", "payload", "rows"]);

const camel = (name: string) => name.replace(/_([a-z])/g, (_, letter: string) => letter.toUpperCase());
const snake = (name: string) => name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);

function renamed(value: unknown, rename: (name: string) => string, keepKeys = false): unknown {
  if (Array.isArray(value)) return value.map((item) => renamed(item, rename));
  if (typeof value !== "object" || value === null) return value;
  const members = Object.entries(value).map(([name, member]: [string, unknown]) => {
    if (VERBATIM.has(name)) return [name, member];
    if (name === "vector" && rename === camel && Array.isArray(member) && !Array.isArray(member[0])) {
      return [name, Float32Array.from(member as number[])];
    }
    return [keepKeys ? name : rename(name), renamed(member, rename, camel(name) === "namedVectors")];
  });
  return Object.fromEntries(members);
}

function clientOptions({ timeout, max_retry_after: maxRetryAfter, ...options }: Members): ClientOptions {
  return {
    ...(renamed(options, camel) as ClientOptions),
    ...(timeout ? { timeoutMs: Number(timeout) * 1000 } : {}),
    ...(maxRetryAfter === undefined ? {} : { maxRetryAfterMs: Number(maxRetryAfter) * 1000 }),
  };
}

/** Parsing loses the difference between 1 and 1.0, so this reads the line again, and makes each float a Float. */
function cypherParams(line: string): Members | undefined {
  const marked = line.replace(/"(?:[^"\\]|\\.)*"|-?\d[\d.eE+-]*/g, (token) =>
    /^-?\d+[.eE]/.test(token) ? `{"$float": ${token}}` : token,
  );
  const revive = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(revive);
    if (typeof value !== "object" || value === null) return value;
    if ("$float" in value) return new Float(value.$float as number);
    return Object.fromEntries(Object.entries(value).map(([name, member]) => [name, revive(member)]));
  };
  return revive((parseJson(marked) as Step).args.params) as Members | undefined;
}

async function run(client: Client, step: Step, line: string): Promise<unknown> {
  const op = camel(step.op);
  const args = renamed(step.args, camel) as Members;
  if (args.segments) args.path = (args.segments as string[]).map((segment) => `/${pathSegment(segment)}`).join("");
  if (args.wait !== undefined) args.waitMs = Number(args.wait) * 1000;
  if (args.file) args.file = await openAsBlob(args.file as string);
  const names = POSITIONAL[op] ?? ["collection"];
  const rest = Object.fromEntries(Object.entries(args).filter(([name]) => !names.includes(name)));
  if (op === "scroll" || op === "listDocuments") {
    const items = [];
    for await (const item of client[op](args.collection as string, rest)) items.push(item);
    return items;
  }
  if (op === "cypher") {
    const timeoutMs = args.timeout === undefined ? undefined : Number(args.timeout) * 1000;
    return client.cypher(args.query as string, cypherParams(line), { ...rest, timeoutMs });
  }
  if (op === "request") {
    const response = await client.request(args.method as string, args.path as string, rest);
    return { status: response.status, body: response.json() };
  }
  const method = Reflect.get(client, op) as (...parameters: unknown[]) => Promise<unknown>;
  return method.call(client, ...names.map((name) => args[name]), rest);
}

function describe(error: unknown): Members {
  if (error instanceof TypeError) return { kind: "Argument", message: error.message };
  if (!(error instanceof WaggleError)) throw error;
  const retryAfter = error.retryAfterMs === null ? null : error.retryAfterMs / 1000;
  const members = Object.fromEntries<unknown>(Object.entries(error));
  return { ...members, kind: error.name.replace(/Error$/, ""), message: error.message, retryAfter };
}

let connected: Client | undefined;
for await (const line of createInterface({ input: process.stdin })) {
  const step = parseJson(line) as Step;
  let reply: Members = { ok: null };
  try {
    if (step.op === "connect") connected = new Client(step.args.endpoints as string[], clientOptions(step.options));
    else reply = { ok: (await run((connected as Client).withOptions(clientOptions(step.options)), step, line)) ?? null };
  } catch (error) {
    reply = { error: describe(error) };
  }
  console.log(stringifyJson(renamed(reply, snake)));
}
