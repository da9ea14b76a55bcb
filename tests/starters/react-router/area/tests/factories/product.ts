import { db } from "~/db/client.server";
import * as s from "~/db/schema/product";
import { factory } from "../support/factory";

// The known token lets commands.yaml name a guest's page.
export const kiln = factory(s.kilns, async () => ((await db.$count(s.kilns)) ? {} : { token: "first" }));
export const kilnLink = factory(s.kilns, {}, "token");
export const firing = factory(s.firings);
