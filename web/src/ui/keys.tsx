// Keys for everything that is done often. None acts while somebody types.
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { go, place } from "../lib/router";
import { perform } from "../run/actions";
import { offered } from "./offers";
import { openPalette, PLACES } from "./palette";
import { singleKeysOn, switchSingleKeys } from "./single-keys";
import { switchTheme } from "./theme";

const TOGETHER_MS = 1200; // between the two keys of "g r"

// By the name of the action that is on the page.
const ACTIONS: Record<string, string[]> = { a: ["Approve"], x: ["Reject"], r: ["Retry"], b: ["Send back"], p: ["Pause", "Resume"] };

const HELP: [string, string][] = [
  ["Ctrl K", "commands, runs and workflows by name"],
  ["/", "search"],
  ["j  k", "next and previous row"],
  ["Enter", "open the row"],
  ["u", "up: from a task to its run, from a run to all runs"],
  ["a  x", "approve, reject"],
  ["r  b", "retry, send back with a comment"],
  ["p", "pause or resume the run"],
  ["a  p  c  d", "under Changes: apply, open a pull request, send back, discard"],
  ["a  r  x  z", "on a job's page: apply, reply, discard, undo"],
  ["t", "dark or light"],
  ...PLACES.map((entry): [string, string] => [`g ${entry.key}`, entry.name]),
];

function step(by: number): void {
  const rows = [...document.querySelectorAll<HTMLElement>(".row-link, .job-row .what > p > a, .decision .of a, .finding-list a")];
  const now = rows.indexOf(document.activeElement as HTMLElement);
  const next = rows[now < 0 ? (by > 0 ? 0 : rows.length - 1) : Math.max(0, Math.min(rows.length - 1, now + by))];
  next?.focus();
  next?.scrollIntoView({ block: "nearest" });
}

function search(): void {
  const field = document.querySelector<HTMLElement>("input.search");
  if (field) field.focus();
  else openPalette();
}

function up(): void {
  const { parts } = place();
  if (parts[0] === "runs" && parts.length > 2) go(`/runs/${encodeURIComponent(parts[1] ?? "")}`);
  else if (parts.length > 1) go(`/${parts[0] ?? ""}`);
  else go("/");
}

function isTyping(target: EventTarget | null): boolean {
  return target instanceof HTMLElement && (target.matches("input:not(.viewed input), textarea, select") || target.isContentEditable);
}

export function Keys() {
  const [help, setHelp] = useState(false);
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => { if (help) dialog.current?.showModal(); }, [help]);
  useLayoutEffect(() => {
    let went = -Infinity;
    const pressed = (event: KeyboardEvent): void => {
      if ((event.ctrlKey || event.metaKey) && event.key.toLowerCase() === "k") {
        event.preventDefault();
        openPalette();
        return;
      }
      if (!singleKeysOn() || event.ctrlKey || event.metaKey || event.altKey || isTyping(event.target) || document.querySelector("dialog[open]")) return;
      const key = event.key;
      const there = event.timeStamp - went < TOGETHER_MS ? PLACES.find((entry) => entry.key === key) : undefined;
      went = -Infinity;
      const wanted = ACTIONS[key];
      const actions = offered().map((offer) => offer.action).reverse();
      const action = actions.find((one) => one.key === key) ?? actions.find((one) => wanted?.includes(one.name));
      if (there) go(there.href);
      else if (key === "g") went = event.timeStamp;
      else if (key === "/") search();
      else if (key === "?") setHelp(true);
      else if (key === "j") step(1);
      else if (key === "k") step(-1);
      else if (key === "u") up();
      else if (key === "t") switchTheme();
      else if (action) perform(action);
      else return;
      event.preventDefault();
    };
    addEventListener("keydown", pressed);
    return () => removeEventListener("keydown", pressed);
  }, []);
  if (!help) return null;
  return (
    <dialog ref={dialog} onClose={() => setHelp(false)} aria-labelledby="keys">
      <h2 id="keys">Keys</h2>
      <label class="switch"><input type="checkbox" defaultChecked={singleKeysOn()} onChange={switchSingleKeys} />Single keys act; Ctrl K always does</label>
      <dl class="keys" tabIndex={0}>{HELP.map(([keys, what]) => <div key={keys}><dt>{keys.split(/\s+/).map((key) => <kbd key={key}>{key}</kbd>)}</dt><dd>{what}</dd></div>)}</dl>
      <form method="dialog"><footer><button type="submit" class="plain" autofocus>Close</button></footer></form>
    </dialog>
  );
}
