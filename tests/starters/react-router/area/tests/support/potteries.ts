import { firings, kilns } from "~/db/schema/product";
import { store } from "~/uploads/storage.server";
import { expect, signedIn } from "./index";

async function pottery(word: string) {
  const person = await signedIn();
  const kiln = await person.make(kilns, {
    name: `${word} kiln`,
    manual: await store(new File([`${word} manual`], "manual.txt")),
  });
  await person.make(firings, { name: `${word} firing` });
  return Object.assign(person, { kiln });
}

export const potteries = async () => ({ ann: await pottery("Own"), other: await pottery("Secret") });

export function expectOnly(text: string, own = "Own", foreign = "Secret") {
  expect(text, "LEAKED").not.toContain(foreign);
  expect(text).toContain(own);
}
