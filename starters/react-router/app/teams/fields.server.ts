import { f } from "~/lib/fields.server";
import type { Region } from "~/ui/region";

const zones = ["UTC", ...Intl.supportedValuesOf("timeZone")];
const currencies = Intl.supportedValuesOf("currency");

/** The current values stay valid, also if this version of Node.js lists them under other names. */
export const teamFields = ({ timeZone, currency }: Region) => ({
  name: f.text(80),
  timeZone: f.select([...new Set([...zones, timeZone])].map((value) => ({ value, label: value.replaceAll("_", " ") }))),
  currency: f.select([...new Set([...currencies, currency])]),
});
