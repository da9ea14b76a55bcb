import { createHash } from "node:crypto";
import { emailConfirmations, users, verifications } from "~/db/schema/accounts";
// starter:begin billing
import { stripeSubscriptions } from "~/db/schema/billing";
// starter:end billing
// starter:begin teams
import { invitations, memberships, teams } from "~/db/schema/teams";
import { site } from "~/site";
// starter:end teams
import { factory } from "../support/factory";

export const user = factory(users, { emailVerified: true });
export const emailConfirmation = factory(emailConfirmations, {}, "token");

// Only a token's hash is stored. Here the user's id doubles as the token, so that the row reveals it.
export const passwordReset = factory(
  verifications,
  async (world) => {
    const { id } = await world.one(users);
    return { value: id, identifier: createHash("sha256").update(`reset-password:${id}`).digest("base64url") };
  },
  "value",
);
// starter:begin teams

export const team = factory(teams, () => ({ timeZone: site.timeZone, currency: site.currency }));
export const membership = factory(memberships);
export const invitation = factory(invitations, async (world) => ({ email: (await world.one(users)).email }), "token");
// starter:end teams
// starter:begin billing

export const stripeSubscription = factory(stripeSubscriptions, { status: "active" });
// starter:end billing
