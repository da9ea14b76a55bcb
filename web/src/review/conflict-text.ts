// The description of a merge conflict, taken apart: `--- PATH`, `@@ line N`, then git's markers.
export interface Clash {
  path: string;
  line: string;
  ours: string[];
  base: string[] | undefined; // records of older workers lack it
  theirs: string[];
}

// `rest`: what stands between the clashes.
export function parseConflict(text: string): { clashes: Clash[]; rest: string } {
  const clashes: Clash[] = [];
  const rest: string[] = [];
  const lines = text.split("\n");
  let path = "";
  let clash: Clash | undefined;
  let into = rest;
  lines.forEach((line, index) => {
    if (clash) {
      if (into === clash.ours && line.startsWith("||||||| ")) into = clash.base = [];
      else if (into !== clash.theirs && line.trimEnd() === "=======") into = clash.theirs;
      else if (line.startsWith(">>>>>>> ")) [clash, into] = [undefined, rest];
      else if (into.length > 0 || !line.startsWith("<<<<<<< ")) into.push(line);
    } else if (line.startsWith("--- ") && lines[index + 1]?.startsWith("@@ line ")) {
      path = line.slice(4);
    } else if (line.startsWith("@@ line ")) {
      clash = { path, line: line.slice(8), ours: [], base: undefined, theirs: [] };
      clashes.push(clash);
      into = clash.ours;
    } else {
      rest.push(line);
    }
  });
  return { clashes, rest: rest.join("\n").trim() };
}
