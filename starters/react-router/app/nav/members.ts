import { TEAM } from "~/site";
import { humanize } from "~/ui/format";

export default [
  { label: "Members", to: "~/members/", order: 90 },
  { label: `${humanize(TEAM)} settings`, to: "~/team-settings/", order: 92, role: "admin" },
];
