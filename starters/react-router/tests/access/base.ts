import type { Rules } from "../support/access/rules";

export default {
  "/": "public",
  "/health": "public",
  "/dev/mail": "public",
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
  "~/members/": { who: "member/admin", buttons: { "Leave team": "member" } },
  "~/members/:membership/": "admin",
  // starter:end teams
  // starter:begin billing
  "~/billing/": "member/owner",
  "/stripe/webhook": "public",
  // starter:end billing
} satisfies Rules;
