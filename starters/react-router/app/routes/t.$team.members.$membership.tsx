import { f, forbidden, found, teamRoute } from "~/kit.server";
import { setRole } from "~/teams/members.server";
import { grantableBy } from "~/teams/roles";

export { FormPage as default } from "~/ui";

export const loader = teamRoute("admin", async (c) => {
  const member = found((await c.members()).find(({ id }) => id === c.params.membership));
  if (!c.can(member.role)) forbidden("Only an owner can change an owner.");
  return {
    title: member.email,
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
