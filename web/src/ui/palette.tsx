// Everything by name: places, what can be done here, runs and workflows. Ctrl K or ⌘K opens it.
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { useMay } from "../account/rights";
import { get, path } from "../api/client";
import type { Page, Run, Workflow } from "../api/types";
import { useLive } from "../lib/live";
import { go } from "../lib/router";
import { line, plain } from "../lib/text";
import { perform } from "../run/actions";
import { lookAtForge, titleOf } from "../run/standing";
import { Icon, type IconName } from "./icons";
import { offered } from "./offers";
import { singleKeysOn, switchSingleKeys } from "./single-keys";
import { switchTheme } from "./theme";

export interface Place {
  name: string;
  href: string;
  icon: IconName;
  key: string;
  rare?: boolean; // has no place in the rail of a phone
  needs?: string[]; // one of these permissions
}
export const PLACES: Place[] = [
  { name: "Home", href: "/", icon: "home", key: "h" },
  { name: "Waiting", href: "/waiting", icon: "waiting", key: "w" },
  { name: "Runs", href: "/runs", icon: "runs", key: "r" },
  { name: "Pull requests", href: "/pulls", icon: "branch", key: "p", rare: true },
  { name: "Start", href: "/start", icon: "start", key: "s", needs: ["run.start"] },
  { name: "Agents", href: "/agents", icon: "agents", key: "a", rare: true },
  { name: "Queues", href: "/queues", icon: "queues", key: "q", rare: true },
  { name: "Schedules", href: "/schedules", icon: "schedules", key: "c", rare: true },
  { name: "Triggers", href: "/triggers", icon: "trigger", key: "t", rare: true },
  { name: "Costs", href: "/costs", icon: "costs", key: "m", rare: true },
  { name: "Health", href: "/health", icon: "health", key: "l", rare: true, needs: ["metrics.read@*", "admin.read@*"] },
  { name: "Security", href: "/security", icon: "security", key: "e", rare: true, needs: ["identity.read@*", "audit.read@*", "secret.list"] },
  { name: "Account", href: "/account", icon: "account", key: "u", rare: true },
];

export function usePlaces(): Place[] {
  const may = useMay();
  return PLACES.filter((place) => !place.needs || may(...place.needs));
}

interface Entry {
  name: string;
  note: string;
  icon: IconName;
  act: () => void;
}

const PLANNING: Entry[] = [
  { name: "Start a goal", note: "goal", icon: "start", act: () => go("/goal") },
  { name: "Plan from a description", note: "workflow", icon: "start", act: () => go("/plan") },
];

const MOST = 12;
let toggle: (() => void) | undefined;
export function openPalette(): void {
  toggle?.();
}

function matches(entry: Entry, text: string): boolean {
  const whole = `${entry.name} ${entry.note}`.toLowerCase();
  return text.toLowerCase().split(/\s+/).every((word) => whole.includes(word));
}

function Opened({ close }: { close: () => void }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [text, setText] = useState("");
  const [at, setAt] = useState(0);
  useLayoutEffect(() => dialog.current?.showModal(), []);
  const may = useMay();
  const places = usePlaces();
  const wanted = text.trim();
  const runs = useLive(`find ${wanted}`, (signal) => get<Page<Run>>("/v1/runs", { text: wanted, limit: 6 }, signal));
  const workflows = useLive(may("run.start") ? "workflows" : null, (signal) => get<Page<Workflow>>("/v1/workflows", { limit: 200 }, signal));
  const fixed: Entry[] = [
    ...offered().map(({ owner, action }) => ({ name: action.name, note: owner, icon: action.icon, act: () => perform(action) })),
    ...places.map((place) => ({ name: place.name, note: `g ${place.key}`, icon: place.icon, act: () => go(place.href) })),
    ...(workflows.data?.items ?? []).map((workflow): Entry => ({ name: `Start ${workflow.name}`, note: "workflow", icon: "start", act: () => go(path`/start/${workflow.name}`) })),
    ...(may("workflow.write") ? PLANNING : []),
    { name: "Dark or light", note: "theme", icon: "moon", act: switchTheme },
    { name: `Switch single keys ${singleKeysOn() ? "off" : "on"}`, note: "keyboard shortcuts", icon: "keys", act: switchSingleKeys },
  ];
  const found = (runs.data?.items ?? []).map((run): Entry => ({ name: `${titleOf(run)} ${run.id}`, note: lookAtForge(run)?.word ?? (run.needs_review ? "needs review" : run.state), icon: "runs", act: () => go(path`/runs/${run.id}`) }));
  const entries = [...fixed.filter((entry) => matches(entry, wanted)), ...found].slice(0, MOST);
  const chosen = Math.min(at, entries.length - 1);
  const choose = (entry: Entry | undefined): void => {
    close();
    entry?.act();
  };
  return (
    <dialog ref={dialog} class="palette" onClose={close} aria-label="Commands" onClick={(event) => { if (event.target === dialog.current) close(); }}>
      <div class="ask-line">
        <Icon name="search" />
        <input
          type="text" role="combobox" aria-expanded="true" aria-controls="entries" aria-activedescendant={entries.length > 0 ? `entry-${chosen}` : undefined}
          aria-label="Search commands, runs and workflows" placeholder="Search commands, runs, workflows" value={text} autofocus autocomplete="off" spellcheck={false}
          onInput={(event) => { setText(event.currentTarget.value); setAt(0); }}
          onKeyDown={(event) => {
            if (event.key === "ArrowDown") setAt(Math.min(chosen + 1, entries.length - 1));
            else if (event.key === "ArrowUp") setAt(Math.max(chosen - 1, 0));
            else if (event.key === "Enter") choose(entries[chosen]);
            else return;
            event.preventDefault();
          }}
        />
      </div>
      <ul id="entries" role="listbox" aria-label="Found">
        {entries.map((entry, index) => (
          <li key={`${entry.name} ${entry.note}`} id={`entry-${index}`} role="option" aria-selected={index === chosen} onClick={() => choose(entry)} onMouseMove={() => setAt(index)}>
            <Icon name={entry.icon} /><span>{line(entry.name, 80)}</span><span class="soft">{plain(entry.note)}</span>
          </li>
        ))}
      </ul>
      {entries.length === 0 && <p class="soft pad">Nothing is called that.</p>}
    </dialog>
  );
}

export function Palette() {
  const [open, setOpen] = useState(false);
  useLayoutEffect(() => { toggle = () => setOpen((before) => !before); }, []);
  return open ? <Opened close={() => setOpen(false)} /> : null;
}
