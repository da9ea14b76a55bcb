// The words in which a line differs from the one that it replaces.
import type { Token } from "./colours";
import { pairsOf, type Row } from "./diff";

export type Range = [from: number, to: number];

const MOST_WORDS = 200; // of a line; the comparison is quadratic
const WORD = /[\p{L}\p{N}_]+|\s+|./gsu;

// For each word of both lines, whether a longest common sequence has it.
function common(before: string[], after: string[]): [boolean[], boolean[]] {
  const width = after.length + 1;
  const longest = new Uint8Array((before.length + 1) * width);
  const at = (i: number, j: number): number => longest[i * width + j] ?? 0;
  for (let i = before.length - 1; i >= 0; i--) {
    for (let j = after.length - 1; j >= 0; j--) longest[i * width + j] = before[i] === after[j] ? at(i + 1, j + 1) + 1 : Math.max(at(i + 1, j), at(i, j + 1));
  }
  const kept: [boolean[], boolean[]] = [before.map(() => false), after.map(() => false)];
  for (let i = 0, j = 0; i < before.length && j < after.length;) {
    if (before[i] === after[j]) kept[0][i++] = kept[1][j++] = true;
    else if (at(i + 1, j) >= at(i, j + 1)) i++;
    else j++;
  }
  return kept;
}

function rangesOf(words: string[], kept: boolean[]): Range[] {
  const ranges: Range[] = [];
  let at = 0;
  words.forEach((word, index) => {
    const last = ranges[ranges.length - 1];
    const joins = word.trim() === "" && kept[index + 1] === false;
    if (last?.[1] === at && (!kept[index] || joins)) last[1] += word.length;
    else if (!kept[index]) ranges.push([at, at + word.length]);
    at += word.length;
  });
  return ranges;
}

// Nothing for lines that have less than half in common: marks all over them would say nothing.
export function changedWords(before: string, after: string): [Range[], Range[]] | undefined {
  const old = before.match(WORD) ?? [];
  const now = after.match(WORD) ?? [];
  if (old.length > MOST_WORDS || now.length > MOST_WORDS) return undefined;
  const [ofOld, ofNow] = common(old, now);
  const shared = old.filter((_, index) => ofOld[index]).join("").trim().length;
  return 2 * shared < Math.min(before.trim().length, after.trim().length) || shared === 0 ? undefined : [rangesOf(old, ofOld), rangesOf(now, ofNow)];
}

export function changesOfRows(rows: Row[]): Map<Row, Range[]> {
  const changes = new Map<Row, Range[]>();
  for (const { left, right } of pairsOf(rows)) {
    const found = left && right && left !== right && changedWords(left.text, right.text);
    if (found) changes.set(left, found[0]).set(right, found[1]);
  }
  return changes;
}

// The coloured parts of a line, cut where a range begins or ends.
export function withChanges(tokens: Token[], ranges: Range[]): (Token & { changed: boolean })[] {
  const edges = ranges.flat();
  let at = 0;
  return tokens.flatMap((token) => {
    const start = at;
    at += token.text.length;
    const cuts = [start, ...edges.filter((edge) => edge > start && edge < at), at];
    return cuts.slice(1).map((to, index) => {
      const from = cuts[index] ?? start;
      return { text: token.text.slice(from - start, to - start), kind: token.kind, changed: ranges.some((range) => range[0] <= from && from < range[1]) };
    });
  });
}
