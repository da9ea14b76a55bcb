import { useActionData } from "react-router";
// starter:begin billing
import { chargesAfterLeaving } from "~/billing/plans";
// starter:end billing
import { invitations } from "~/db/schema/teams";
import { f, teamRoute } from "~/kit.server";
import { TEAM } from "~/site";
import {
  // starter:begin billing
  invitationLimit,
  // starter:end billing
  invite,
} from "~/teams/invitations.server";
import { isLastOwner, setRole } from "~/teams/members.server";
import { grantableBy } from "~/teams/roles";
import { A, Badge, Card, Form, formatDate, humanize, Limit, Page, Table, useLoaderData } from "~/ui";
import type { Rejection } from "~/ui/form";

export const loader = teamRoute("member", async (c) => {
  const admin = c.can("admin");
  const fields = { email: f.email(), role: f.select(grantableBy(c.team.role)) };
  const members = await c.members();
  const effects = ["You will need a new invitation to come back."];
  const limit = { full: "" };
  // starter:begin billing
  effects.push(...chargesAfterLeaving([c.team]));
  if (admin) limit.full = await invitationLimit(c);
  // starter:end billing
  return {
    members: members.map((m) => ({ ...m, editable: admin && c.can(m.role) && !isLastOwner(members, m.userId) })),
    mayLeave: !isLastOwner(members, c.user.id),
    // Whatever a loader returns reaches the browser, so the tokens are left out.
    invited: admin ? (await c.list(invitations)).map(({ token, ...invitation }) => invitation) : [],
    ...limit,
    confirmed: c.user.emailVerified,
    inviteForm:
      admin &&
      (await c.form(
        "Invite",
        fields,
        async ({ email, role }) => {
          await invite(c, email, role);
          return c.done(`We sent an invitation to ${email}.`);
        },
        { role: "member" },
      )),
    revoke:
      admin &&
      (await c.form("Revoke", { id: f.hidden() }, async ({ id }) => {
        await c.remove(invitations, id);
        return c.done("The invitation has been revoked.");
      })),
    leave: await c.confirm(`Leave ${TEAM}`, effects.join(" "), async () => {
      await setRole(c.team.id, c.user.id, null);
      return c.done(`You have left the ${TEAM}.`, "/");
    }),
  };
});
export const action = loader;

export default function Members() {
  const { members, invited, full, confirmed, inviteForm, revoke, leave, mayLeave } = useLoaderData<typeof loader>();
  const triedToLeave = useActionData<Partial<Rejection>>()?.sent?._form === leave.button;
  return (
    <Page title="Members">
      <Table
        of={members}
        columns={{
          Member: (m) => (m.editable ? <A to={`~/members/${m.id}/`}>{m.email}</A> : m.email),
          Role: (m) => <Badge>{humanize(m.role)}</Badge>,
        }}
      />
      {invited.length > 0 && (
        <Table
          of={invited}
          columns={{
            Invited: (i) => i.email,
            Role: (i) => <Badge>{humanize(i.role)}</Badge>,
            Expires: (i) => formatDate(i.expiresAt),
            "": (i) => <Form of={revoke} hidden={{ id: i.id }} />,
          }}
        />
      )}
      {inviteForm && (
        <Limit of={full}>
          <Card title="Add someone">
            {confirmed ? <Form of={inviteForm} /> : <p className="muted">Confirm your own address first.</p>}
          </Card>
        </Limit>
      )}
      <Form of={(mayLeave || triedToLeave) && leave} />
    </Page>
  );
}
