import { eq } from "drizzle-orm";
import { invitations } from "~/db/schema/teams";
import { absoluteUrl, db, forbidden, invalid, queueMail, type TeamContext } from "~/kit.server";
import { limit } from "~/lib/rate-limit.server";
import { product } from "~/product";
import { invitableBy } from "./members.server";
import type { Role } from "./roles";

// starter:begin billing
/** Why nobody more can be invited, or "". */
export async function invitationLimit(c: TeamContext): Promise<string> {
  const open = (await c.list(invitations)).filter(({ expiresAt }) => expiresAt > new Date());
  const reason = await c.atLimit("members", (await c.members()).length + open.length);
  return reason && open.length > 0 ? `${reason} Open invitations count too.` : reason || c.atLimit(invitations);
}

// starter:end billing
/** Mails an invitation, which replaces any earlier one to that address. */
export async function invite(c: TeamContext, email: string, role: Role): Promise<void> {
  // The sender may have lost their role while this request waited.
  await c.lock();
  const members = await c.members();
  if (!invitableBy(members.find(({ userId }) => userId === c.user.id)?.role).includes(role)) forbidden();
  if (members.some((member) => member.email === email)) invalid("This person is already a member.", "email");
  await limit(`invite:${c.user.id}`, 50);
  await db.delete(invitations).where(c.mine(invitations, eq(invitations.email, email)));
  // starter:begin billing
  const reason = await invitationLimit(c);
  if (reason) invalid(reason);
  // starter:end billing
  const { token } = await c.insert(invitations, {
    email,
    senderId: c.user.id,
    role,
    expiresAt: new Date(Date.now() + 7 * 86_400_000),
  });
  await queueMail({
    to: email,
    subject: `Join ${c.team.name} on ${product.name}`,
    text: `${c.user.email} has invited you to ${c.team.name}. Accept within seven days:\n\n${absoluteUrl(`/invitations/${token}/`)}\n`,
  });
}
