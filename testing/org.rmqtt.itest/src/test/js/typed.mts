// Uses the API through types that were made from its description. What is marked must not compile.
import createClient from "openapi-fetch";
import type { paths } from "./api.mjs";

declare const process: { argv: string[] };
const api = createClient<paths>({ baseUrl: process.argv[2], headers: { Authorization: "Bearer token-of-the-test" } });

const { data, error } = await api.GET("/api/v1/sessions", { params: { query: { text: "typed", connected: true, sort: "since" } } });
if (error) throw new Error(error.error);
console.log(`${data.items[0].clientid} on node ${data.items[0].node_id.toFixed()}`);

export const wrong = () => [
  // @ts-expect-error
  data.total.length,
  // @ts-expect-error
  api.GET("/api/v1/sessions", { params: { query: { limit: "ten" } } }),
  // @ts-expect-error
  api.POST("/api/v1/tokens", { body: { name: "n", scope: "all", duration: "1d" } }),
];
