// Topics of the queue and what died in them.
import { get, path, post } from "../api/client";
import type { DeadLetter, Page, Topic } from "../api/types";
import { inNamespace } from "../lib/command";
import { useLive } from "../lib/live";
import { bytes, count, line, plain, shell } from "../lib/text";
import { useTitle } from "../lib/title";
import { Button, Command, Empty, Section, Time, Trouble } from "../ui/basics";
import { ask } from "../ui/dialog";
import { Mark } from "../ui/state";
import { EVERY_MS } from "./waiting";

function switchTopic(topic: Topic): void {
  const verb = topic.paused ? "resume" : "pause";
  ask({
    title: topic.paused ? `Deliver ${topic.topic} again?` : `Pause deliveries of ${topic.topic}?`,
    text: topic.paused ? "" : "Publishing goes on, and what is out may still be settled.", confirm: topic.paused ? "Resume" : "Pause",
    command: () => `ez queue ${verb} ${topic.topic}`,
    act: async () => {
      await post(path`/v1/queues/${topic.topic}/${verb}`);
      return topic.paused ? `${topic.topic} is delivered again` : `${topic.topic} is paused`;
    },
  });
}

function settle(verb: "redrive" | "discard", letters: DeadLetter[]): void {
  const numbers = letters.map((letter) => letter.number);
  const what = letters.length === 1 ? `dead letter ${numbers[0] ?? ""}` : count(letters.length, "dead letter");
  const discards = verb === "discard";
  ask({
    title: discards ? `Discard ${what}?` : `Give ${what} back?`, text: discards ? "For good." : "They come again at the end of their topic, with new attempts.",
    confirm: discards ? "Discard" : "Give back", danger: discards, command: () => `ez dlq ${verb} ${numbers.slice(0, 10).join(" ")}${numbers.length > 10 ? " …" : ""}`,
    act: async () => {
      await post(`/v1/dead-letters/${verb}`, { numbers });
      return discards ? `${what} discarded` : `${what} given back`;
    },
  });
}

export function Queues() {
  useTitle("Queues");
  const topics = useLive("topics", (signal) => get<Page<Topic>>("/v1/queues", { limit: 500 }, signal), EVERY_MS);
  const dead = useLive("dead", (signal) => get<Page<DeadLetter>>("/v1/dead-letters", { limit: 100 }, signal), EVERY_MS);
  const letters = dead.data?.items ?? [];
  return (
    <>
      <header class="of-page"><h1>Queues</h1><Command text="ez queue list" /></header>
      <Trouble problem={topics.problem} />
      {topics.data?.items.length === 0 && <Empty>There is no topic yet; the first message makes one: <code>{inNamespace("ez queue publish orders.new '{}'")}</code></Empty>}
      {topics.data && topics.data.items.length > 0 && (
        <div class="scroll">
          <table class="rows" aria-label="Topics">
            <thead><tr><th>Topic</th><th class="right">Wait</th><th class="right">Out</th><th class="right wide">Delayed</th><th class="right wide">Published</th><th class="right wide">Size</th><th class="right">Dead</th><th class="wide">At</th><th><span class="unseen">Actions</span></th></tr></thead>
            <tbody>
              {topics.data.items.map((topic) => (
                <tr key={topic.topic}>
                  <td><span class="state"><Mark tone={topic.paused ? "hold" : topic.in_flight > 0 ? "run" : "idle"} /> <b>{line(topic.topic, 80)}</b></span></td>
                  <td class="right number">{topic.ready.toLocaleString("en")}</td>
                  <td class="right number">{topic.in_flight.toLocaleString("en")}</td>
                  <td class="right number wide">{topic.delayed.toLocaleString("en")}</td>
                  <td class="right number soft wide">{topic.published.toLocaleString("en")}</td>
                  <td class="right number soft wide">{bytes(topic.bytes)}</td>
                  <td class={topic.dead > 0 ? "right number bad-text" : "right number soft"}>{topic.dead}</td>
                  <td class="soft wide">{plain(topic.backend)}</td>
                  <td class="right"><Button kind="bare" icon={topic.paused ? "start" : "pause"} onClick={() => switchTopic(topic)}>{topic.paused ? "Resume" : "Pause"}</Button></td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      <Section title="Dead letters" count={letters.length} aside={letters.length > 1 ? (
        <span class="buttons">
          <Button icon="again" onClick={() => settle("redrive", letters)}>Give all back</Button>
          <Button kind="danger" onClick={() => settle("discard", letters)}>Discard all</Button>
        </span>
      ) : <Command text="ez dlq list" />}>
        <Trouble problem={dead.problem} />
        {dead.data && letters.length === 0 && <Empty>No message has died.</Empty>}
        <div class="decisions">{letters.map((letter) => (
          <article class="decision" key={letter.number}>
            <Mark tone="bad" />
            <div class="grow">
              <p class="of"><b>{plain(letter.topic)}</b><span class="id">{letter.number}</span><span class="soft">group {plain(letter.group)}, {count(letter.attempts, "delivery", "deliveries")}, <Time at={letter.died_at} /></span></p>
              <p class="message">{line(letter.reason, 300)}</p>
              <details><summary>The message {shell(letter.message.id)}</summary><pre>{plain(letter.message.payload ?? letter.message.payload_base64 ?? "")}</pre></details>
            </div>
            <div class="buttons">
              <Button icon="again" onClick={() => settle("redrive", [letter])}>Give back</Button>
              <Button kind="danger" onClick={() => settle("discard", [letter])}>Discard</Button>
            </div>
          </article>
        ))}</div>
      </Section>
    </>
  );
}
