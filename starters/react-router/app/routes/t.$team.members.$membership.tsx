import { f, forbidden, found, teamRoute } from "~/kit.server";
import { setRole } from "~/teams/members.server";
import { grantableBy } from "~/teams/roles";
import { Card, Form, Page, useLoaderData } from "~/ui";

export const loader = teamRoute("admin", async (c) => {
  if (c.body) await c.lock();
  const members = await c.members();
  // Otherwise a request that is under way could undo its sender's demotion.
  if (!members.some(({ userId, role }) => userId === c.user.id && role === c.team.role)) forbidden();
  const member = found(members.find(({ id }) => id === c.params.membership));
  if (!c.can(member.role)) forbidden("Only an owner can change an owner.");
  return {
    email: member.email,
    edit: await c.form(
      "Change role",
      { role: f.select(grantableBy(c.team.role)) },
      async ({ role }) => {
        await setRole(c.team.id, member.userId, role);
        return c.done("The role has been changed.", "~/members/");
      },
      member,
    ),
    remove: await c.confirm("Remove", `${member.email} will lose access to ${c.team.name}.`, async () => {
      await setRole(c.team.id, member.userId, null);
      return c.done("The member has been removed.", member.userId === c.user.id ? "/" : "~/members/");
    }),
  };
});
export const action = loader;

export default function Member() {
  const { email, edit, remove } = useLoaderData<typeof loader>();
  return (
    <Page title="Member" narrow>
      <Card title={email}>
        <Form of={edit} />
      </Card>
      <Form of={remove} />
    </Page>
  );
}
