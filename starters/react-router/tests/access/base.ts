// starter:begin teams
import { TEAM } from "~/site";
// starter:end teams
import type { Rules } from "../support/access/rules";

export default {
  "/": "public",
  "/health": "public",
  "/terms/": "public",
  "/privacy/": "public",
  "/operator/": { who: "operator", shared: true },
  "/dev/mail": { who: "public", shared: true },
  "/dev/sign-in": "public",
  "/accounts/confirm-email/": "user",
  "/accounts/confirm-email/:emailConfirmation/": "own",
  "/accounts/email/": "user",
  "/accounts/delete/": "user",
  "/accounts/signup/": "public",
  "/accounts/login/": "public",
  "/accounts/logout/": "public",
  "/accounts/password/change/": "user",
  "/accounts/password/reset/": "public",
  "/accounts/password/reset/:passwordReset/": "signed",
  // starter:begin teams
  "/teams/new/": "user",
  "/invitations/:invitation/": "signed",
  "~/": "member",
  "~/members/": { who: "member/admin", buttons: { [`Leave ${TEAM}`]: "member" } },
  "~/team-settings/": { who: "admin", buttons: { [`Delete ${TEAM}`]: "owner" } },
  "~/members/:membership/": "admin",
  // starter:end teams
  // starter:begin billing
  "/pricing/": "public",
  "~/billing/": "member/owner",
  "/stripe/webhook": "public",
  // starter:end billing
} satisfies Rules;
