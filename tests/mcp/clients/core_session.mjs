// The official TypeScript client makes the tool calls in $CALLS, and prints the tool list and the results.
// Arguments: `http URL`, or `stdio COMMAND ARGUMENT…`.
import { Client } from "@modelcontextprotocol/sdk/client/index.js";
import { StdioClientTransport } from "@modelcontextprotocol/sdk/client/stdio.js";
import { StreamableHTTPClientTransport } from "@modelcontextprotocol/sdk/client/streamableHttp.js";

const [kind, where, ...args] = process.argv.slice(2);
const client = new Client({ name: "waggle-tests", version: "1.0.0" });
await client.connect(
  kind === "stdio"
    ? new StdioClientTransport({ command: where, args, env: process.env })
    : new StreamableHTTPClientTransport(new URL(where)),
);
const { tools } = await client.listTools();
const results = [];
for (const [name, given] of JSON.parse(process.env.CALLS)) {
  results.push(await client.callTool({ name, arguments: given }));
}
await client.close();
console.log(JSON.stringify({ tools, results }));
