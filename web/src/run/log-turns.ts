// An attempt's log, read as a conversation. An agent can print any line, so none of them is shown as a person's.
import { pieces } from "./ansi";

export interface Turn {
  kind: "words" | "call" | "note";
  name: string; // of a call
  hint: string;
  text: string;
  bad: boolean;
}

const OURS = "[ez] ";
const TELLING = /"(?:path|file_path|command|pattern|query|url)":"((?:[^"\\]|\\.)*)/; // the JSON may be cut off
const PRINTS = new Set(["run_command", "check", "command"]); // their output follows them, up to the next line of ez
const FAILED_TEST = /^\s*(?:(?:--- )?FAIL(?:ED)?:? +[^\s(]|ERROR: \w+ \(|not ok \d|[✖✕×] (?!failing tests)|\[ +FAILED +\] \D|test \S+ \.\.\. FAILED)/;

const linesOf = (log: string): string[] => log.split(/\r?\n/).map((row) => pieces(row).map((piece) => piece.text).join(""));
const turn = (kind: Turn["kind"], text: string, name = "", hint = ""): Turn => ({ kind, name, hint, text, bad: false });

function ofNote(note: string): Turn {
  const [, tool, input = ""] = /^> (\S+) ?(.*)/.exec(note) ?? [];
  if (tool !== undefined) return turn("call", input, tool, TELLING.exec(input)?.[1]?.replace(/\\(.)/g, (_, next: string) => ("nt".includes(next) ? " " : next)) ?? input);
  if (/^verify\b/.test(note)) return turn("call", note, "check", note.replace(/^verify:? /, ""));
  return /^\S+ runs: /.test(note) ? turn("call", note, "command", note) : turn("note", note);
}

export function turnsOf(log: string): Turn[] {
  const turns: Turn[] = [];
  let open: Turn | undefined; // takes the lines that are not of ez
  for (const row of linesOf(log)) {
    const last = turns.at(-1);
    if (!row.startsWith(OURS)) {
      if (open) open.text += `\n${row}`;
      else if (row.trim() !== "") turns.push(open = turn("words", row));
    } else if (row.startsWith(`${OURS}  `) && last?.kind === "call") {
      last.text += `\n${row.slice(OURS.length).trim()}`;
      last.bad ||= row.includes(" failed: ");
      open = undefined;
    } else {
      const next = ofNote(row.slice(OURS.length));
      turns.push(next);
      open = PRINTS.has(next.name) ? next : undefined;
    }
  }
  return turns;
}

// The lines in which the last check names a test that failed.
export function failedTests(log: string): string[] {
  const rows = linesOf(log);
  const printed = rows.slice(rows.findLastIndex((row) => /^\[ez\] verify(?: on the merged tree)?: /.test(row)) + 1);
  return [...new Set(printed.filter((row) => FAILED_TEST.test(row)).map((row) => row.trim()))];
}
