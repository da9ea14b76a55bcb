// One changed file, which can be folded and marked as viewed.
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import type { ReviewFile } from "../api/review";
import { useLive } from "../lib/live";
import { count, plain } from "../lib/text";
import { Copy, Trouble } from "../ui/basics";
import { Icon } from "../ui/icons";
import { FindingCard } from "./findings";
import type { Viewed } from "./looks";
import { Patch, type Commenting } from "./patch";
import type { Pin } from "./pins";

const FOLD_ROWS = 600; // larger files are folded at first
const ROW_PIXELS = 20;
const STATUS: Record<string, string> = { A: "new", D: "deleted", R: "renamed", C: "copied", T: "another type", M: "" };

// Each click on a finding makes a new one.
export interface Jump {
  id: string;
}

export function Counts({ added, removed }: { added: number; removed: number }) {
  return <span class="number"><span class="good">+{added.toLocaleString("en")}</span> <span class="bad">−{removed.toLocaleString("en")}</span></span>;
}

export function File({ file, id, pins, jump, lazy, load, split, viewed, comment }: {
  file: ReviewFile;
  id: string;
  pins: Pin[];
  jump: Jump | undefined; // to one of its pins
  lazy: boolean; // it is drawn when it comes near the screen
  load: (signal: AbortSignal) => Promise<ReviewFile | undefined>;
  split: boolean;
  viewed: Viewed;
  comment: Commenting;
}) {
  const section = useRef<HTMLElement>(null);
  const [chosen, setChosen] = useState<boolean>();
  const [near, setNear] = useState(!lazy);
  const open = chosen ?? (!file.folded && !viewed.has(file) && file.added + file.removed <= FOLD_ROWS && file.patch !== null);
  const { data, problem } = useLive(open && file.patch === null && !file.binary ? file.path : null, async (signal) => ({ patch: (await load(signal))?.patch ?? null }));
  const patch = file.patch ?? data?.patch ?? null;

  useEffect(() => {
    if (near || !section.current) return;
    const observer = new IntersectionObserver((entries) => { if (entries.some((entry) => entry.isIntersecting)) setNear(true); }, { rootMargin: "100% 0px" });
    observer.observe(section.current);
    return () => observer.disconnect();
  }, [near]);
  useLayoutEffect(() => {
    if (!jump) return;
    setChosen(true);
    setNear(true);
  }, [jump]);
  useLayoutEffect(() => {
    const card = jump && document.getElementById(jump.id);
    card?.focus({ preventScroll: true });
    card?.scrollIntoView();
  }, [jump, open, near, patch]);

  if (!near) {
    const rows = open ? (patch ?? "").split("\n").length : 0;
    return <section ref={section} class="file distant" id={id} tabIndex={-1} style={{ height: `${(rows + 2) * ROW_PIXELS}px` }}>{plain(file.path)}</section>;
  }
  const mark = (seen: boolean): void => {
    viewed.set(file, seen);
    setChosen(!seen);
    if ((section.current?.getBoundingClientRect().top ?? 0) < 0) section.current?.scrollIntoView();
  };
  const instead = file.binary ? "A binary file." : patch === "" ? "No line was changed." : data ? "Its diff is too large to show." : "Reading it …";
  return (
    <section ref={section} class="file" id={id} tabIndex={-1} aria-label={plain(file.path)}>
      <header>
        <button type="button" class="bare" aria-expanded={open} onClick={() => setChosen(!open)} aria-label={`${open ? "Fold" : "Unfold"} ${plain(file.path)}`}>
          <Icon name={open ? "down" : "right"} size={14} />
        </button>
        <code>{file.old_path && <span class="soft">{plain(file.old_path)} → </span>}{plain(file.path)}</code>
        <Copy text={file.path} what="the path" />
        <span class="soft">{STATUS[file.status]}</span>
        {pins.length > 0 && <span class="badge">{count(new Set(pins.map((pin) => pin.number)).size, "finding")}</span>}
        <span class="grow" />
        <Counts added={file.added} removed={file.removed} />
        <label class="viewed"><input type="checkbox" checked={viewed.has(file)} onChange={(event) => mark(event.currentTarget.checked)} />Viewed</label>
      </header>
      <Trouble problem={problem} />
      {open && (patch
        ? <div class="wide-code"><Patch file={file} patch={patch} pins={pins} split={split} comment={comment} /></div>
        : <>{pins.map((pin) => <FindingCard key={pin.id} pin={pin} apart />)}{!problem && <p class="soft pad">{instead}</p>}</>)}
    </section>
  );
}
