// Starts a job without a reviewer from the box on Home, and returns its name.
export async function startOnHome(page, repository, request, check = "") {
  await page.getByLabel("What should be done").fill(request);
  await page.getByLabel("Repository").fill(repository);
  if (await page.getByLabel("Test command").isHidden()) await page.getByText("Options").click();
  await page.getByRole("combobox", { name: "Agent" }).selectOption("author");
  await page.getByLabel("Test command").fill(check);
  await page.getByLabel("A reviewer").uncheck();
  const [answer] = await Promise.all([
    page.waitForResponse((one) => one.url().includes("/v1/jobs") && one.request().method() === "POST" && one.status() !== 503),
    page.getByRole("button", { name: "Start work" }).click(),
  ]);
  if (!answer.ok()) throw new Error(await answer.text());
  await page.getByLabel("Repository").waitFor({ state: "detached" });
  return (await answer.json()).run;
}
