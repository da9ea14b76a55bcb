// Topics of the queue and what died in them.
import { Permitted } from "../account/rights";
import { path, post } from "../api/client";
import { getPages } from "../api/pages";
import type { DeadLetter, Topic } from "../api/types";
import { inNamespace } from "../lib/command";
import { POLL_MS, useLive } from "../lib/live";
import { bytes, count, line, plain, shell } from "../lib/text";
import { useTitle } from "../lib/title";
import { Button, Command, Empty, Section, Time, Trouble } from "../ui/basics";
import { ask } from "../ui/dialog";
import { Mark } from "../ui/state";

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

const SHOWN_TOPICS = 500;
const SHOWN_LETTERS = 100;
const AT_ONCE = 10_000; // dead letters that the server settles for one request

type Verb = "redrive" | "discard";

async function send(verb: Verb, which: object): Promise<number> {
  const answer = await post<{ redriven?: number; discarded?: number }>(`/v1/dead-letters/${verb}`, which);
  return answer.redriven ?? answer.discarded ?? 0;
}

// `act` gives how many it settled.
function settle(verb: Verb, what: string, operand: string, act: () => Promise<number>): void {
  const discards = verb === "discard";
  ask({
    title: discards ? `Discard ${what}?` : `Give ${what} back?`, text: discards ? "For good." : "They come again at the end of their topic, with new attempts.",
    confirm: discards ? "Discard" : "Give back", danger: discards, command: () => `ez dlq ${verb} ${operand}`,
    act: async () => `${count(await act(), "dead letter")} ${discards ? "discarded" : "given back"}`,
  });
}

function settleOne(verb: Verb, { number }: DeadLetter): void {
  settle(verb, `dead letter ${number}`, String(number), () => send(verb, { numbers: [number] }));
}

function settleAll(verb: Verb, total: number): void {
  settle(verb, `all ${count(total, "dead letter")}`, "--all", async () => {
    let done = 0;
    for (;;) {
      const more = await send(verb, { all: true, limit: AT_ONCE });
      done += more;
      if (more < AT_ONCE || done >= total) return done; // what is given back may die again at once
    }
  });
}

// The list of dead letters does not say how long it is; the topics do.
async function readQueues(signal: AbortSignal): Promise<{ topics: Topic[]; letters: DeadLetter[]; total: number }> {
  const [topics, dead] = await Promise.all([
    getPages<Topic>("/v1/queues", {}, Infinity, signal), getPages<DeadLetter>("/v1/dead-letters", {}, SHOWN_LETTERS, signal),
  ]);
  const counted = dead.next_cursor === null ? 0 : topics.items.reduce((sum, topic) => sum + topic.dead, 0);
  return { topics: topics.items, letters: dead.items, total: Math.max(counted, dead.items.length) };
}

export function Queues() {
  useTitle("Queues");
  const { data, problem } = useLive("queues", readQueues, POLL_MS);
  const { topics = [], letters = [], total = 0 } = data ?? {};
  return (
    <>
      <header class="of-page"><h1>Queues</h1><Command text="ez queue list" /></header>
      <Trouble problem={problem} />
      {data && topics.length === 0 && <Empty>There is no topic yet; the first message makes one: <code>{inNamespace("ez queue publish orders.new '{}'")}</code></Empty>}
      {topics.length > 0 && (
        <div class="scroll">
          <table class="rows" aria-label="Topics">
            <thead><tr><th>Topic</th><th class="right">Wait</th><th class="right">Out</th><th class="right wide">Delayed</th><th class="right wide">Published</th><th class="right wide">Size</th><th class="right">Dead</th><th class="wide">At</th><th><span class="unseen">Actions</span></th></tr></thead>
            <tbody>
              {topics.slice(0, SHOWN_TOPICS).map((topic) => (
                <tr key={topic.topic}>
                  <td><span class="state"><Mark tone={topic.paused ? "hold" : topic.in_flight > 0 ? "run" : "idle"} /> <b>{line(topic.topic, 80)}</b></span></td>
                  <td class="right number">{topic.ready.toLocaleString("en")}</td>
                  <td class="right number">{topic.in_flight.toLocaleString("en")}</td>
                  <td class="right number wide">{topic.delayed.toLocaleString("en")}</td>
                  <td class="right number soft wide">{topic.published.toLocaleString("en")}</td>
                  <td class="right number soft wide">{bytes(topic.bytes)}</td>
                  <td class={topic.dead > 0 ? "right number bad-text" : "right number soft"}>{topic.dead}</td>
                  <td class="soft wide">{plain(topic.backend)}</td>
                  <td class="right"><Permitted to="run.control"><Button kind="bare" icon={topic.paused ? "start" : "pause"} onClick={() => switchTopic(topic)}>{topic.paused ? "Resume" : "Pause"}</Button></Permitted></td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      {topics.length > SHOWN_TOPICS && <p class="soft further">These are the first {SHOWN_TOPICS} of {count(topics.length, "topic")}.</p>}
      <Section title="Dead letters" count={total} aside={total > 1 ? (
        <span class="buttons">
          <Permitted to="run.control">
            <Button icon="again" onClick={() => settleAll("redrive", total)}>Give all back</Button>
            <Button kind="danger" onClick={() => settleAll("discard", total)}>Discard all</Button>
          </Permitted>
        </span>
      ) : <Command text="ez dlq list" />}>
        {data && letters.length === 0 && <Empty>No message has died.</Empty>}
        <div class="decisions">{letters.map((letter) => (
          <article class="decision" key={letter.number}>
            <Mark tone="bad" />
            <div class="grow">
              <p class="of"><b>{plain(letter.topic)}</b><span class="id">{letter.number}</span><span class="soft">group {plain(letter.group)}, {count(letter.attempts, "delivery", "deliveries")}, <Time at={letter.died_at} /></span></p>
              <p class="message">{line(letter.reason, 300)}</p>
              <details><summary>The message {shell(letter.message.id)}</summary><pre>{plain(letter.message.payload ?? letter.message.payload_base64 ?? "")}</pre></details>
            </div>
            <div class="buttons">
              <Permitted to="run.control">
                <Button icon="again" onClick={() => settleOne("redrive", letter)}>Give back</Button>
                <Button kind="danger" onClick={() => settleOne("discard", letter)}>Discard</Button>
              </Permitted>
            </div>
          </article>
        ))}</div>
        {total > letters.length && <p class="soft further">These are the oldest {letters.length}; <code>{inNamespace("ez dlq list")}</code> has all.</p>}
      </Section>
    </>
  );
}
