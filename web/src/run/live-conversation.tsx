// The conversation of an attempt that has no transcript, which a worker uploads only at the end: read from its log, as it grows.
import { useEffect, useLayoutEffect, useMemo, useRef } from "preact/hooks";
import { follow } from "../api/stream";
import { useLive } from "../lib/live";
import { withQuery } from "../lib/router";
import { plain } from "../lib/text";
import { Empty, Trouble } from "../ui/basics";
import { LogSource } from "./log-source";
import { turnsOf } from "./log-turns";
import { Folded, Words } from "./transcript";

const TAIL = 256 * 1024; // bytes
const MOST_TURNS = 500;
const GATHER_MS = 300;
const NEAR_END = 24; // pixels

export function LiveConversation({ run, task, attempt, state }: { run: string; task: string; attempt: number; state: string }) {
  const source = useMemo(() => new LogSource(run, task, attempt), [run, task, attempt]);
  const { data, problem, again } = useLive(source.target, async (signal) => {
    const { text, size } = await source.tail(TAIL, signal);
    return { turns: turnsOf(text), size };
  });
  useEffect(() => {
    if (!data) return;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const grown = (): void => { timer ??= setTimeout(() => { timer = undefined; again(); }, GATHER_MS); };
    const unfollow = follow(source.target, { offset: data.size }, grown, grown);
    return () => {
      unfollow();
      clearTimeout(timer);
    };
  }, [source, data !== undefined, state]);

  const box = useRef<HTMLDivElement>(null);
  const at_end = useRef(true);
  useLayoutEffect(() => { if (at_end.current) box.current?.scrollTo(0, box.current.scrollHeight); }, [data]);
  const first = Math.max(0, (data?.turns.length ?? 0) - MOST_TURNS);
  return (
    <div ref={box} class="transcript live" role="log" aria-label="Conversation" tabIndex={0}
         onScroll={({ currentTarget: view }) => { at_end.current = view.scrollHeight - view.scrollTop - view.clientHeight < NEAR_END; }}>
      <Trouble problem={problem} />
      {data && (data.size > TAIL || first > 0) && <p class="soft ended">The beginning is in the <a href={withQuery({ tab: "log" })}>log</a>.</p>}
      {data?.turns.slice(first).map((turn, index) => {
        if (turn.kind === "call") return <Folded key={first + index} {...turn} />;
        return turn.kind === "words" ? <Words key={first + index} text={turn.text} who="agent" whole /> : <p key={first + index} class="faint ended">{plain(turn.text)}</p>;
      })}
      {data?.turns.length === 0 && <Empty>The agent has said nothing{state === "running" && " yet"}.</Empty>}
    </div>
  );
}
