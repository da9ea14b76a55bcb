import { invitations } from "~/db/schema/teams";
import { f, teamRoute } from "~/kit.server";
import { invite } from "~/teams/invitations.server";
import { setRole } from "~/teams/members.server";
import { grantableBy } from "~/teams/roles";
import { A, Badge, Card, Form, formatDate, humanize, Page, Table, useLoaderData } from "~/ui";

export const loader = teamRoute("member", async (c) => {
  const admin = c.can("admin");
  const fields = { email: f.email(), role: f.select(grantableBy(c.team.role)) };
  return {
    members: (await c.members()).map((member) => ({ ...member, editable: admin && c.can(member.role) })),
    // Whatever a loader returns reaches the browser, so the tokens are left out.
    invited: admin ? (await c.list(invitations)).map(({ token, ...invitation }) => invitation) : [],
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
    leave: await c.confirm("Leave team", "You will need a new invitation to come back.", async () => {
      await setRole(c.team.id, c.user.id, null);
      return c.done("You have left the team.", "/");
    }),
  };
});
export const action = loader;

export default function Members() {
  const { members, invited, inviteForm, revoke, leave } = useLoaderData<typeof loader>();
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
        <Card title="Add someone">
          <Form of={inviteForm} />
        </Card>
      )}
      <Form of={leave} />
    </Page>
  );
}
