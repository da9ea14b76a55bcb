// What an attempt printed, as it comes. The page holds one window of it, and of that only the rows in view.
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { asProblem } from "../api/client";
import { follow } from "../api/stream";
import { saveFile } from "../lib/browser";
import { useLive } from "../lib/live";
import { bytes, shell } from "../lib/text";
import { Button, Command, Empty, Trouble } from "../ui/basics";
import { say } from "../ui/dialog";
import { pieces } from "./ansi";
import { LogSource } from "./log-source";
import { LogWindow } from "./log-window";

const ROW = 19; // px, as in the style sheet
const NEAR = 20; // rows that are drawn beyond each edge
const END = Infinity; // the place of who follows the log
const STEPS = 1000; // of the slider
const NOTHING = new LogWindow();

function Search({ source, found }: { source: LogSource; found: (offset: number) => void }) {
  const [asked, setAsked] = useState({ text: "", from: 0 });
  const [status, setStatus] = useState("");
  const next = useRef(0);
  const field = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => {
    setStatus(asked.text === "" ? "" : "Searching …");
    if (asked.text === "") return;
    const stop = new AbortController();
    source.find(asked.text, asked.from, stop.signal).then((offset) => {
      next.current = offset + 1;
      setStatus(offset >= 0 ? "" : asked.from > 0 ? "No more of it" : "Not found");
      if (offset >= 0) found(offset);
    }, (error: unknown) => { if (!stop.signal.aborted) setStatus(asProblem(error).message); });
    return () => stop.abort();
  }, [asked]);
  return (
    <>
      <form onSubmit={(event) => { event.preventDefault(); setAsked({ text: field.current?.value ?? "", from: next.current }); }}>
        <input ref={field} type="search" maxLength={500} placeholder="Find in log" aria-label="Find in log" onInput={() => { next.current = 0; }} />
      </form>
      <span class="soft" role="status">{status}</span>
    </>
  );
}

function Row({ log, row, hit }: { log: LogWindow; row: number; hit: boolean }) {
  const text = log.text(row);
  return (
    <div class={`row${hit ? " hit" : ""}${text.startsWith("[ez] ") ? " ours" : ""}`} style={{ top: `${row * ROW}px` }}>
      {pieces(text).map((piece, at) => (piece.style === "" ? piece.text : <span key={at} class={piece.style}>{piece.text}</span>))}
    </div>
  );
}

// `state`: of the task; a log that had ended may go on in another one.
export function Log({ run, task, attempt, newest, state }: { run: string; task: string; attempt: number; newest: boolean; state: string }) {
  const source = useMemo(() => new LogSource(run, task, attempt), [run, task, attempt]);
  const box = useRef<HTMLDivElement>(null);
  const place = useRef(END); // offset of the first row in view
  const placed = useRef(-1); // where the page itself has scrolled to
  const [jumps, setJumps] = useState(0);
  const [top, setTop] = useState(0);
  const [hit, setHit] = useState(-1);
  const { data, problem, again } = useLive(source.target, (signal): Promise<LogWindow> => source.around(place.current, log, signal));
  const log = data ?? NOTHING;
  useEffect(() => data && follow(source.target, { offset: data.size }, again, again), [source, data !== undefined, state]);

  useLayoutEffect(() => {
    const view = box.current;
    if (!view || (place.current !== END && !log.has(place.current))) return;
    const row = log.rowAt(place.current);
    if (row !== Math.floor(view.scrollTop / ROW)) view.scrollTop = row * ROW;
    placed.current = view.scrollTop;
    setTop(Math.floor(view.scrollTop / ROW));
  }, [log, jumps]);

  const jump = (offset: number): void => {
    place.current = offset;
    setJumps((count) => count + 1);
    again();
  };
  const scrolled = ({ scrollTop, scrollHeight, clientHeight }: HTMLElement): void => {
    if (scrollTop === placed.current) return;
    placed.current = -1;
    const row = Math.max(0, Math.floor(scrollTop / ROW));
    place.current = log.end === log.size && scrollTop + clientHeight >= scrollHeight - ROW ? END : log.offsetOf(row);
    setTop(row);
    if (log.nearEdge(place.current)) again();
  };
  const pressed = (event: KeyboardEvent): void => {
    if (event.key !== "Home" && event.key !== "End") return;
    event.preventDefault();
    jump(event.key === "Home" ? 0 : END);
  };
  const save = (): void => {
    source.whole().then((parts) => saveFile(`${run}-${task}-${attempt}.log`, parts), (error: unknown) => say(asProblem(error).message, true));
  };

  const marked = log.has(hit) ? log.rowAt(hit) : -1;
  const shown = [];
  for (let row = Math.max(0, top - NEAR); row < Math.min(log.rows, top + NEAR + innerHeight / ROW); row++) {
    shown.push(<Row key={log.offsetOf(row)} log={log} row={row} hit={row === marked} />);
  }
  return (
    <div class="log">
      <div class="tools">
        <Search source={source} found={(offset) => { setHit(offset); jump(offset); }} />
        {log.bytes.length < log.size && (
          <input type="range" aria-label="Place in the log" max={STEPS} value={Math.round(Math.min(1, place.current / log.size) * STEPS)}
                 onInput={({ currentTarget: { valueAsNumber: step } }) => jump(step === STEPS ? END : Math.floor((step / STEPS) * log.size))} />
        )}
        <span class="soft">{data && bytes(log.size)}</span>
        <Button kind="bare" icon="download" onClick={save}>Save</Button>
        <Command text={`ez logs ${run} ${shell(task)}${newest ? "" : ` --attempt ${attempt}`}`} />
      </div>
      <Trouble problem={problem} />
      {data?.size === 0 && <Empty>Nothing was printed yet.</Empty>}
      <div
        class="text" ref={box} tabIndex={0} role="log" aria-live="off" aria-label={`Log of ${task}, attempt ${attempt}`} hidden={log.rows === 0}
        style={{ height: `min(max(56vh, 240px), ${log.rows * ROW + 18}px)` }} onScroll={(event) => scrolled(event.currentTarget)} onKeyDown={pressed}
      >
        <div class="all" style={{ height: `${log.rows * ROW}px` }}>{shown}</div>
      </div>
    </div>
  );
}
