// What starts runs by itself, and the forges that this namespace may use.
import { get, path } from "../api/client";
import type { Forge, Page, Trigger } from "../api/types";
import { POLL_MS, useLive } from "../lib/live";
import { line, plain } from "../lib/text";
import { useTitle } from "../lib/title";
import { Command, Empty, Section, Time, Trouble } from "../ui/basics";
import { Outside } from "../ui/markdown";
import { Mark } from "../ui/state";
import { Table } from "../ui/table";

function Cause({ trigger: { forge, topic } }: { trigger: Trigger }) {
  if (!forge) return <>A message on <code>{plain(topic)}</code></>;
  const cause = forge.label ? `The label “${forge.label}”` : forge.assignee ? `An assignment to ${forge.assignee}`
    : forge.state ? `The state “${forge.state}”` : forge.cron ? `The schedule ${forge.cron}` : forge.on === "pull_request" ? "A pull request" : "A push";
  const place = forge.tracker ?? forge.repository;
  return <>{plain(cause)} in <Outside to={place}>{plain(place)}</Outside></>;
}

function TriggerEntry({ trigger }: { trigger: Trigger }) {
  const { watch } = trigger;
  return (
    <article class="decision">
      <Mark tone={watch?.problem ? "bad" : trigger.paused ? "hold" : "good"} />
      <div class="grow">
        <p class="of">
          <b>{plain(trigger.name)}</b>
          <span class="kind">{trigger.paused && "paused, "}{trigger.started} started, {trigger.failed} failed to start{watch?.looked_at && <>, checked <Time at={watch.looked_at} /></>}</span>
        </p>
        <p class="message"><Cause trigger={trigger} /> starts <a href={path`/runs?workflow=${trigger.workflow}`}>{plain(trigger.workflow)}</a>.</p>
        {watch?.problem && <p class="wrong">{plain(watch.problem)}</p>}
        {trigger.last_error && <p class="message soft">Last error: {line(trigger.last_error, 400)}</p>}
        {watch?.last_refused && <p class="message soft">Last refused: {line(watch.last_refused)}</p>}
      </div>
    </article>
  );
}

export function Triggers() {
  useTitle("Triggers");
  const triggers = useLive("triggers", (signal) => get<Page<Trigger>>("/v1/triggers", {}, signal), POLL_MS);
  const forges = useLive("forges", (signal) => get<Page<Forge>>("/v1/forges", {}, signal));
  return (
    <>
      <header class="of-page"><h1>Triggers</h1><Command text="ez trigger list" /></header>
      <Trouble problem={triggers.problem} />
      <div class="decisions">{triggers.data?.items.map((trigger) => <TriggerEntry key={trigger.name} trigger={trigger} />)}</div>
      {triggers.data?.items.length === 0 && <Empty>No trigger is set. <code>ez trigger set</code> starts runs from issues, pushes or messages.</Empty>}
      <Section title="Forges">
        <Trouble problem={forges.problem} />
        {forges.data?.items.length === 0 && <Empty>No forge is connected. <code>ez forge add</code> connects one.</Empty>}
        {forges.data && forges.data.items.length > 0 && (
          <Table label="Forges" columns={["Forge", "Address", "Events"]} wide={["Events"]}>
            {forges.data.items.map((forge) => (
              <tr key={forge.name}>
                <td><b>{plain(forge.name)}</b> <span class="soft">{plain(forge.type)}</span></td>
                <td><Outside to={forge.url}>{plain(forge.url)}</Outside></td>
                <td class="soft wide">{forge.webhook ? "webhook and polling" : "polling"}</td>
              </tr>
            ))}
          </Table>
        )}
      </Section>
    </>
  );
}
