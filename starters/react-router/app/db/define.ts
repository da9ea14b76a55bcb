export * from "drizzle-orm/pg-core";
// starter:begin uploads
export { file } from "../uploads/column";
// starter:end uploads
export { instant, money, optionalRef, record, ref, secret } from "./columns";
export { users } from "./schema/accounts";
// starter:begin teams
export { teamTable } from "./team-table";
// starter:end teams
export { userTable } from "./user-table";
