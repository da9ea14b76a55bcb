import { Client } from "./client.js";
import { EzError } from "./errors.js";

/** Taken as a Neo4j driver takes them, and not used: the server's knowledge.yaml says where the graph is. */
export interface KnowledgeGraphOptions {
  uri?: string;
  auth?: { user: string; password: string };
}

const MAX_ROWS = 10_000;

/** What runs have learned, in Cypher. Queries go through ez, which keeps them to the caller's namespace. */
export class KnowledgeGraph {
  constructor(
    options: KnowledgeGraphOptions = {},
    private readonly client = new Client(),
  ) {
    if (options.uri) process.emitWarning("`uri` is not used: ez asks the graph that its knowledge.yaml names", "EzWarning");
  }

  /** One object a row, by column. */
  async query(query: string, parameters: Record<string, unknown> = {}): Promise<Array<Record<string, unknown>>> {
    const body = { query, parameters, limit: MAX_ROWS };
    const { columns, rows, truncated } = await this.client.api.queryKnowledge(body, {}, { repeatable: true });
    if (truncated) throw new EzError({ code: "CYPHER_LIMIT", detail: "too many rows", hint: "Use SKIP and LIMIT." });
    return rows.map((row) => Object.fromEntries(columns.map((column, place) => [column, row[place]])));
  }
}
