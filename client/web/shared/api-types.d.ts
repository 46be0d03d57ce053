// The pages' types for the API are those of the TypeScript SDK, which are generated from the OpenAPI documents. No page loads this file.
export type * from "../../typescript/src/generated.js";
