// What this browser has seen of a run's work. A run that continues another begins with that one's record.
import { useMemo, useState } from "preact/hooks";
import type { Review } from "../api/review";
import type { FileChange, Run } from "../api/types";

const KEY = "ez.looks";
const MOST_RUNS = 30;
const MOST_VIEWED = 2000;

interface Look {
  run: string;
  viewed: string[];
  head?: string;
  content?: string; // a merge changes the head, but not this
  earlier?: string | undefined; // the head that was seen before
}

export interface Viewed {
  has: (file: FileChange) => boolean;
  set: (file: FileChange, viewed: boolean) => void;
}

const markOf = (file: FileChange): string => `${file.blob ?? "deleted"} ${file.path}`;

function stored(): Look[] {
  try {
    return (JSON.parse(localStorage.getItem(KEY) ?? "[]") as Look[]).filter((look) => Array.isArray(look.viewed));
  } catch {
    return [];
  }
}

function lookAt(run: Run): Look {
  const all = stored();
  const nameOf = (id: string): string => `${id} ${run.repository ?? ""}`;
  const of = (id: string): Look | undefined => all.find((look) => look.run === nameOf(id));
  return { viewed: [], ...(of(run.id) ?? of(run.resumed_from ?? "")), run: nameOf(run.id) };
}

function keep(look: Look): Look {
  try {
    localStorage.setItem(KEY, JSON.stringify([look, ...stored().filter((other) => other.run !== look.run)].slice(0, MOST_RUNS)));
  } catch {
    localStorage.removeItem(KEY); // it is full
  }
  return look;
}

// Records this look, and gives the commit of the last one that showed other work.
export function recordLook(run: Run, { head, since, files }: Review): string | undefined {
  const look = lookAt(run);
  const content = files.map((file) => markOf(file).slice(0, 8)).join("");
  if (head === null || since !== null) return look.earlier;
  return keep({ ...look, head, content, earlier: content === look.content || head === look.head ? look.earlier : look.head }).earlier;
}

export function useViewed(run: Run): Viewed {
  const [changes, setChanges] = useState(0);
  const marks = useMemo(() => new Set(lookAt(run).viewed), [run.id, changes]);
  return {
    has: (file) => marks.has(markOf(file)),
    set: (file, viewed) => {
      const look = lookAt(run);
      const others = look.viewed.filter((mark) => mark !== markOf(file));
      keep({ ...look, viewed: viewed ? [...others, markOf(file)].slice(-MOST_VIEWED) : others });
      setChanges(changes + 1);
    },
  };
}
