// The conversation of an agent, read from the artifact transcript.jsonl: words as text, calls of tools folded.
import { useEffect, useState } from "preact/hooks";
import { path, Problem, request } from "../api/client";
import type { Artifact, Json } from "../api/types";
import { bytes, line, plain, tokens } from "../lib/text";
import { Button, Empty, Trouble } from "../ui/basics";
import { Markdown } from "../ui/markdown";

const PART = 2 << 20; // bytes; a transcript may have 64 MiB
const LONG = 3000; // characters that are shown unfolded

const TELLING = ["path", "file_path", "command", "pattern", "query", "url"]; // what says most of a call

type Entry = Record<string, Json>;

const textOf = (value: Json | undefined): string => (typeof value === "string" ? value : value === undefined || value === null ? "" : JSON.stringify(value, null, 2));
const mapOf = (value: Json | undefined): Entry => (value !== null && typeof value === "object" && !Array.isArray(value) ? value : {});
const listOf = (value: Json | undefined): Entry[] => (Array.isArray(value) ? value.map(mapOf) : []);

function hintOf(input: Json | undefined): string {
  const given = mapOf(input);
  return textOf(TELLING.map((name) => given[name]).find((value) => value !== undefined) ?? Object.values(given)[0]) || textOf(input);
}

export function Words({ text, who, whole = false }: { text: string; who: string; whole?: boolean }) {
  if (text.trim() === "") return null;
  return (
    <div class={`turn ${who}`}>
      <span class="who">{who}</span>
      {whole || text.length <= LONG ? <Markdown text={text} /> : (
        <details><summary>{line(text, 240)}</summary><Markdown text={text} /></details>
      )}
    </div>
  );
}

export function Folded({ name, hint, text, bad = false }: { name: string; hint: string; text: string; bad?: boolean }) {
  return (
    <details class={bad ? "call bad" : "call"}>
      <summary><b>{plain(name)}</b> <span class="soft">{line(hint, 140)}</span></summary>
      <pre>{plain(text)}</pre>
    </details>
  );
}

// The blocks of a message in the Messages dialect, which agents of the command line print too.
function Blocks({ blocks, who }: { blocks: Entry[]; who: string }) {
  return (
    <>
      {blocks.map((block, index) => {
        if (block["type"] === "text") return <Words key={index} text={textOf(block["text"])} who={who} />;
        if (block["type"] === "thinking") return <Folded key={index} name="thinks" hint={textOf(block["thinking"])} text={textOf(block["thinking"])} />;
        if (block["type"] === "tool_result") return <Folded key={index} name="result" hint={textOf(block["content"])} text={textOf(block["content"])} bad={block["is_error"] === true} />;
        return null; // calls stand with their results below
      })}
    </>
  );
}

function Line({ entry }: { entry: Entry }) {
  switch (entry["type"]) {
    case "start": {
      // ez adds sections to what the workflow says: inputs, earlier tasks, the place, the check.
      const more = textOf(entry["prompt"]).split(/\n(?=## )/);
      const [asked = ""] = more.splice(Math.max(0, more.findIndex((part) => part.startsWith("## Your task\n"))), 1);
      return <><Words text={asked} who="task" />{more.length > 0 && <Folded name="context" hint={more.map((part) => part.slice(3, part.indexOf("\n"))).join(", ")} text={more.join("\n")} />}</>;
    }
    case "reply": return <Blocks blocks={listOf(entry["content"])} who="agent" />;
    case "tool": {
      const input = textOf(entry["input"]);
      return <Folded name={textOf(entry["name"])} hint={hintOf(entry["input"])} text={`${input}\n\n${textOf(entry["text"])}`} bad={entry["is_error"] === true} />;
    }
    case "refused": return <Words text={`${textOf(entry["code"])}: ${textOf(entry["message"])}`} who="gateway" />;
    case "gaps": return <Folded name="untested changes" hint={textOf(entry["message"])} text={textOf(entry["text"])} />;
    case "check_failed": return <Folded name="check failed" hint={textOf(entry["message"])} text={textOf(entry["text"])} bad />;
    case "note": return <Words text={textOf(entry["text"])} who="note" />;
    case "said": return entry["kind"] === "question" ? null : <Words text={textOf(entry["text"])} who="person" />;
    case "question": return <Words text={textOf(entry["question"])} who="asks" />;
    case "cut": return <Words text="The transcript ends here, at its limit." who="note" />;
    case "output": return <Words text={textOf(entry["text"])} who="agent" />;
    case "stderr": return <Folded name="stderr" hint={textOf(entry["text"])} text={textOf(entry["text"])} />;
    case "event": {
      const event = mapOf(entry["event"]);
      const content = mapOf(event["message"])["content"];
      if (Array.isArray(content)) {
        const calls = listOf(content).filter((block) => block["type"] === "tool_use");
        return (
          <>
            <Blocks blocks={listOf(content)} who="agent" />
            {calls.map((call, index) => <Folded key={index} name={textOf(call["name"])} hint={hintOf(call["input"])} text={textOf(call["input"])} />)}
          </>
        );
      }
      const update = mapOf(mapOf(event["params"])["update"]);
      if (update["toolCallId"] !== undefined) return <Folded name={textOf(update["title"] ?? update["status"]) || "tool"} hint={hintOf(update["rawInput"])} text={JSON.stringify(update, null, 2)} />;
      const said = textOf(mapOf(event["item"])["text"] ?? event["text"] ?? event["content"]);
      return said !== "" ? <Words text={said} who="agent" /> : <Folded name={textOf(event["type"] ?? event["method"]) || "event"} hint={JSON.stringify(event)} text={JSON.stringify(event, null, 2)} />;
    }
    case "end": {
      const usage = mapOf(entry["usage"]);
      const failed = mapOf(entry["error"]);
      return (
        <p class="soft ended">
          {textOf(entry["turns"]) !== "" && `${textOf(entry["turns"])} turns, `}
          {tokens(Number(usage["input_tokens"] ?? 0))} tokens in, {tokens(Number(usage["output_tokens"] ?? 0))} out
          {failed["message"] !== undefined && `; ${line(textOf(failed["message"]), 200)}`}
        </p>
      );
    }
    default: return null;
  }
}

function parsed(text: string): Entry {
  try {
    return mapOf(JSON.parse(text) as Json);
  } catch {
    return {};
  }
}

// A program's plain output has an entry for each line, and Markdown spans lines.
function joined(entries: Entry[]): Entry[] {
  const all: Entry[] = [];
  for (const entry of entries) {
    const last = all.at(-1);
    if (last && last["type"] === entry["type"] && (entry["type"] === "output" || entry["type"] === "stderr")) last["text"] = `${textOf(last["text"])}\n${textOf(entry["text"])}`;
    else all.push(entry);
  }
  return all;
}

export function Transcript({ artifact }: { artifact: Artifact }) {
  const [entries, setEntries] = useState<Entry[]>();
  const [most, setMost] = useState(PART);
  const [problem, setProblem] = useState<Problem>();
  useEffect(() => {
    const stop = new AbortController();
    const load = async (): Promise<void> => {
      const answer = await request(path`/v1/artifacts/${artifact.sha256}`, {}, { signal: stop.signal });
      const reader = answer.body?.pipeThrough(new TextDecoderStream()).getReader();
      let text = "";
      while (reader && text.length < most) {
        const { done, value } = await reader.read();
        if (done) break;
        text += value;
      }
      void reader?.cancel();
      const lines = text.split("\n");
      if (text.length >= most) lines.pop();
      setEntries(joined(lines.filter((one) => one !== "").map(parsed)));
    };
    load().catch((error: unknown) => { if (error instanceof Problem) setProblem(error); });
    return () => stop.abort();
  }, [artifact.sha256, most]);
  return (
    <div class="transcript">
      <Trouble problem={problem} />
      {entries?.map((entry, index) => <Line key={index} entry={entry} />)}
      {entries?.length === 0 && <Empty>The transcript is empty.</Empty>}
      {entries && artifact.size > most && <Button onClick={() => setMost(most * 4)}>Read on ({bytes(artifact.size)} in all)</Button>}
    </div>
  );
}
