// The lines of one file's diff, with findings above and comments below the lines that they are about.
import { Fragment, type VNode } from "preact";
import { useMemo } from "preact/hooks";
import type { FileChange } from "../api/types";
import { plain } from "../lib/text";
import { colourer } from "./colours";
import { pairsOf, rowsOf, type Row } from "./diff";
import { FindingCard } from "./findings";
import { rowsAt, type Pin } from "./pins";
import { changesOfRows, withChanges, type Range } from "./words";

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

function Code({ row, colour, changes }: { row: Row; colour: ReturnType<typeof colourer>; changes: Map<Row, Range[]> }) {
  return useMemo(() => (
    <>
      {withChanges(colour(row.text), changes.get(row) ?? []).map(({ text, kind, changed }, index) => {
        if (changed) return <mark key={index}>{plain(text)}</mark>;
        return kind === "" ? plain(text) : <span key={index} class={`t-${kind}`}>{plain(text)}</span>;
      })}
    </>
  ), [row, colour, changes]);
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

export function Patch({ file, patch, pins, split, comment }: { file: FileChange; patch: string; pins: Pin[]; split: boolean; comment: Commenting | undefined }) {
  const rows = useMemo(() => rowsOf(patch), [patch]);
  const changes = useMemo(() => changesOfRows(rows), [rows]);
  const colour = useMemo(() => colourer(file.path), [file.path]);
  const hunk = (row: Row, index: number, columns: number) => <tr key={index} class={row.kind}><td colSpan={columns}>{row.kind === "hunk" ? `⋯ ${plain(row.text)}` : plain(row.text)}</td></tr>;
  const placed = pins.map((pin) => ({ pin, at: rowsAt(pin, rows) }));
  const meant = new Set<Row | null>(placed.flatMap(({ at }) => at));
  const mark = (row: Row | null): string => (meant.has(row) ? " meant" : "");
  const cards = (...starts: (Row | null | undefined)[]) => placed.filter(({ at }) => starts.includes(at[0]))
    .map(({ pin, at }) => <tr key={pin.id} class="pin"><td colSpan={4}><FindingCard pin={pin} apart={at.length === 0} /></td></tr>);
  const withNotes = (old: Row | null, row: Row | null, index: number, cells: VNode) => {
    const comments = row && comment?.below({ path: file.path, line: row.new, text: row.text });
    return <Fragment key={index}>{cards(old, row)}{cells}{comments && <tr class="comments"><td colSpan={4}>{comments}</td></tr>}</Fragment>;
  };
  if (split) {
    return (
      <table class="diff split">
        <tbody>
          {cards(undefined)}
          {pairsOf(rows).map(({ left, right }, index) => {
            if (left && (left.kind === "hunk" || left.kind === "note")) return hunk(left, index, 4);
            return withNotes(left, right, index,
              <tr>
                <Number row={left} side="old" file={file.path} comment={undefined} />
                <td class={`code ${left?.kind ?? "none"}${mark(left)}`}>{left && <Code row={left} colour={colour} changes={changes} />}</td>
                <Number row={right} side="new" file={file.path} comment={comment} />
                <td class={`code ${right?.kind ?? "none"}${mark(right)}`}>{right && <Code row={right} colour={colour} changes={changes} />}</td>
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
        {cards(undefined)}
        {rows.map((row, index) => (row.kind === "hunk" || row.kind === "note" ? hunk(row, index, 4) : withNotes(row, row, index,
          <tr class={row.kind}>
            <Number row={row} side="old" file={file.path} comment={undefined} />
            <Number row={row} side="new" file={file.path} comment={comment} />
            <td class="sign">{SIGNS[row.kind]}</td>
            <td class={`code${mark(row)}`}><Code row={row} colour={colour} changes={changes} /></td>
          </tr>
        )))}
      </tbody>
    </table>
  );
}
