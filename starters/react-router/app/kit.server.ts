export { db } from "~/db/client.server";
export { f } from "~/lib/fields.server";
export { invalid } from "~/lib/form.server";
export { forbidden, found } from "~/lib/http.server";
export { absoluteUrl, queueMail } from "~/lib/mail.server";
export { publicRoute, type UserContext, userRoute } from "~/lib/route.server";
// starter:begin teams
export { acrossTeams } from "~/teams/isolation.server";
export { guestRoute, memberField, type TeamContext, teamRoute } from "~/teams/route.server";
export type { TeamScope } from "~/teams/scope.server";
// starter:end teams
// starter:begin uploads
export { download } from "~/uploads/storage.server";
// starter:end uploads
