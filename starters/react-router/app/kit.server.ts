export { db } from "~/db/client.server";
export { f } from "~/lib/fields.server";
export { invalid } from "~/lib/form.server";
export { forbidden, found } from "~/lib/http.server";
export { absoluteUrl, queueMail } from "~/lib/mail.server";
export { publicRoute, type UserContext, userRoute } from "~/lib/route.server";
// starter:begin teams
export { memberField, type TeamContext, teamRoute } from "~/teams/route.server";
// starter:end teams
