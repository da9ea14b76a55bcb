// What was changed, file by file, with what the check said beside it. A line can be commented; comments send the task back
// to its agent.
import { Fragment, type VNode } from "preact";
import { useMemo, useState } from "preact/hooks";
import { get, path, Problem } from "../api/client";
import type { Changes, FileChange } from "../api/types";
import { useLive } from "../lib/live";
import { go, usePlace, withQuery } from "../lib/router";
import { count, line, plain } from "../lib/text";
import { Button, Copy, Empty, Trouble } from "../ui/basics";
import { Icon } from "../ui/icons";
import { colourer } from "./colours";
import { pairsOf, rowsOf, type Row } from "./diff";

const FOLD_ROWS = 600; // larger files are folded at first
const FOLD_FILES = 40;
const STATUS: Record<string, string> = { A: "new", D: "deleted", R: "renamed", C: "copied", T: "another type", M: "" };
const SIGNS = { added: "+", removed: "−", same: " ", hunk: "", note: "" } as const;

export interface DiffLine {
  path: string;
  line: number;
  text: string;
}
export interface Commenting {
  add: ((at: DiffLine) => void) | undefined;
  below: (at: DiffLine) => VNode | null;
}

function Code({ row, colour }: { row: Row; colour: ReturnType<typeof colourer> }) {
  return useMemo(() => <>{colour(row.text).map((token, index) => (token.kind === "" ? plain(token.text) : <span key={index} class={`t-${token.kind}`}>{plain(token.text)}</span>))}</>, [row, colour]);
}

function Number({ row, side, file, comment }: { row: Row | null; side: "old" | "new"; file: string; comment: Commenting | undefined }) {
  const number = row ? row[side] : 0;
  if (!row || number === 0) return <td class="ln" />;
  if (!comment?.add || side === "old") return <td class="ln">{number}</td>;
  return (
    <td class="ln">
      <button type="button" onClick={() => comment.add?.({ path: file, line: number, text: row.text })} aria-label={`Comment on line ${number}`}>{number}</button>
    </td>
  );
}

function Patch({ file, patch, split, comment }: { file: FileChange; patch: string; split: boolean; comment: Commenting | undefined }) {
  const rows = useMemo(() => rowsOf(patch), [patch]);
  const colour = useMemo(() => colourer(file.path), [file.path]);
  const hunk = (row: Row, index: number, columns: number) => <tr key={index} class={row.kind}><td colSpan={columns}>{row.kind === "hunk" ? `⋯ ${plain(row.text)}` : plain(row.text)}</td></tr>;
  const withComments = (row: Row | null, index: number, cells: VNode) => {
    const comments = row && comment?.below({ path: file.path, line: row.new, text: row.text });
    return <Fragment key={index}>{cells}{comments && <tr class="comments"><td colSpan={4}>{comments}</td></tr>}</Fragment>;
  };
  if (split) {
    return (
      <table class="diff split">
        <tbody>
          {pairsOf(rows).map(({ left, right }, index) => {
            if (left && (left.kind === "hunk" || left.kind === "note")) return hunk(left, index, 4);
            return withComments(right, index,
              <tr>
                <Number row={left} side="old" file={file.path} comment={undefined} />
                <td class={`code ${left?.kind ?? "none"}`}>{left && <Code row={left} colour={colour} />}</td>
                <Number row={right} side="new" file={file.path} comment={comment} />
                <td class={`code ${right?.kind ?? "none"}`}>{right && <Code row={right} colour={colour} />}</td>
              </tr>
            );
          })}
        </tbody>
      </table>
    );
  }
  return (
    <table class="diff">
      <tbody>
        {rows.map((row, index) => (row.kind === "hunk" || row.kind === "note" ? hunk(row, index, 4) : withComments(row, index,
          <tr class={row.kind}>
            <Number row={row} side="old" file={file.path} comment={undefined} />
            <Number row={row} side="new" file={file.path} comment={comment} />
            <td class="sign">{SIGNS[row.kind]}</td>
            <td class="code"><Code row={row} colour={colour} /></td>
          </tr>
        )))}
      </tbody>
    </table>
  );
}

function File({ file, number, load, split, many, comment }: {
  file: FileChange;
  number: number;
  load: (number: number) => Promise<FileChange | undefined>;
  split: boolean;
  many: boolean;
  comment: Commenting | undefined;
}) {
  const size = file.added + file.removed;
  const [open, setOpen] = useState(!many && size <= FOLD_ROWS && file.patch !== null);
  const [loaded, setLoaded] = useState<string | null>(file.patch);
  const [problem, setProblem] = useState<Problem>();
  const toggle = async (): Promise<void> => {
    setOpen(!open);
    if (open || loaded !== null || file.binary) return;
    try {
      setLoaded((await load(number))?.patch ?? "");
    } catch (error) {
      if (error instanceof Problem) setProblem(error);
    }
  };
  return (
    <section class="file" id={`file-${number}`} tabIndex={-1} aria-label={plain(file.path)}>
      <header>
        <button type="button" class="bare" aria-expanded={open} onClick={() => void toggle()} aria-label={`${open ? "Fold" : "Unfold"} ${plain(file.path)}`}>
          <Icon name={open ? "down" : "right"} size={14} />
        </button>
        <code>{file.old_path && <span class="soft">{plain(file.old_path)} → </span>}{plain(file.path)}</code>
        <Copy text={file.path} what="the path" />
        <span class="soft">{STATUS[file.status]}</span>
        <span class="grow" />
        <Counts added={file.added} removed={file.removed} />
      </header>
      <Trouble problem={problem} />
      {open && file.binary && <p class="soft pad">A binary file.</p>}
      {open && !file.binary && loaded === "" && !problem && <p class="soft pad">No line was changed.</p>}
      {open && loaded !== null && loaded !== "" && <div class="wide-code"><Patch file={file} patch={loaded} split={split} comment={comment} /></div>}
    </section>
  );
}

export function Counts({ added, removed }: { added: number; removed: number }) {
  return <span class="number"><span class="good">+{added.toLocaleString("en")}</span> <span class="bad">−{removed.toLocaleString("en")}</span></span>;
}

export function ChangesView({ run, task, attempt, stamp, comment }: {
  run: string;
  task?: string | undefined;
  attempt?: number | undefined;
  stamp: string; // changes when there may be other changes
  comment?: Commenting | undefined;
}) {
  const { query } = usePlace();
  const split = query.get("view") === "split";
  const target = path`/v1/runs/${run}/changes`;
  const found = useLive(`changes ${run} ${task ?? ""} ${attempt ?? ""} ${stamp}`, (signal) => get<Changes>(target, { task, attempt }, signal));
  const load = async (file: number): Promise<FileChange | undefined> => (await get<Changes>(target, { task, attempt, file })).files[0];
  const changes = found.data;
  if (!changes) return found.problem ? <Trouble problem={found.problem} /> : <p class="soft loading">Reading the changes …</p>;
  if (changes.files.length === 0) {
    return <Empty>{changes.merged ? "Nothing was changed." : "There are no committed changes yet. They come when an attempt ends."}</Empty>;
  }
  return (
    <div class="changes">
      <div class="tools">
        <b>{count(changes.files.length + changes.more_files, "file")}</b>
        <Counts added={changes.added} removed={changes.removed} />
        {!changes.merged && <span class="badge ask">not merged</span>}
        <span class="soft number"><code>{changes.from?.slice(0, 10)}..{changes.to?.slice(0, 10)}</code></span>
        <Copy text={`git diff ${changes.from ?? ""} ${changes.to ?? ""}`} what="the git command" />
        <span class="grow" />
        <Button kind="bare" onClick={() => go(withQuery({ view: split ? "" : "split" }), { replace: true })}>{split ? "Unified" : "Side by side"}</Button>
      </div>
      {changes.files.length > 3 && (
        <details class="contents" open={changes.files.length <= 12}>
          <summary>Files</summary>
          <ul>
            {changes.files.map((file, index) => (
              <li key={index}><a href={`#file-${index}`}><code>{line(file.path, 120)}</code></a><Counts added={file.added} removed={file.removed} /></li>
            ))}
          </ul>
        </details>
      )}
      {changes.files.map((file, index) => (
        <File key={`${changes.to ?? ""} ${file.path}`} file={file} number={index} load={load} split={split} many={changes.files.length > FOLD_FILES} comment={comment} />
      ))}
      {changes.more_files > 0 && <p class="soft">{count(changes.more_files, "more file")} changed; <code>git diff</code> shows them.</p>}
    </div>
  );
}
