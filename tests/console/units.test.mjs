// The parts of the console that are functions: what they make of texts, diffs, events and graphs.
import assert from "node:assert/strict";
import { test } from "node:test";
import { runnerImport } from "vite";

const load = async (name) => (await runnerImport(`./src/${name}`)).module;
const { plain, money, shell, bytes } = await load("lib/text.ts");
const { duration, ago } = await load("lib/time.ts");
const { readEvents } = await load("api/stream.ts");
const { rowsOf, pairsOf } = await load("review/diff.ts");
const { parseConflict } = await load("review/conflict-text.ts");
const { colourer } = await load("review/colours.ts");
const { changedWords, withChanges } = await load("review/words.ts");
const { pieces } = await load("run/ansi.ts");
const { LogWindow } = await load("run/log-window.ts");
const { turnsOf, failedTests } = await load("run/log-turns.ts");
const { inputsFor, takesSentence } = await load("lib/sentence.ts");
const { layOut, layOutInRows, criticalPath, HEIGHT } = await load("run/layout.ts");

test("texts hide nothing", () => {
  assert.equal(plain("a\u0000b\u001b[31m\tc\nd"), "a␀b␛[31m\tc\nd");
  assert.equal(plain("pay \u202eeno\u2066x"), "pay �eno�x");
  assert.equal(shell("it's"), "'it'\\''s'");
  assert.equal(shell("build.3"), "build.3");
});

test("money and time in few characters", () => {
  assert.deepEqual([0, 1200, 1_840_000, 25_000_000_000].map(money), ["$0", "<$0.01", "$1.84", "$25,000"]);
  assert.deepEqual([40, 4200, 59_000, 120_000, 3_900_000, 90_000_000].map(duration), ["40 ms", "4.2 s", "59 s", "2 min", "1 h 5 min", "1 d 1 h"]);
  assert.deepEqual([ago(0, 1000), ago(0, 90_000), ago(90_000, 0)], ["now", "1 min ago", "in 1 min"]);
  assert.deepEqual([812, 4096, 52_000_000].map(bytes), ["812 B", "4.1 KB", "52 MB"]);
});

test("events come in any pieces", () => {
  const text = "id: 1\nevent: log\ndata: a\ndata: \n\n: still here\n\nid: 2\nevent: end\ndata: {}\n\nid: 3\nda";
  for (let cut = 0; cut < text.length; cut++) {
    const first = readEvents(text.slice(0, cut));
    const second = readEvents(first.rest + text.slice(cut));
    assert.deepEqual([...first.events, ...second.events], [{ id: "1", name: "log", data: "a\n" }, { id: "2", name: "end", data: "{}" }]);
    assert.equal(second.rest, "id: 3\nda");
  }
});

test("a diff knows its lines on both sides", () => {
  const rows = rowsOf("@@ -3,3 +3,4 @@ def f():\n a\n-b\n+c\n+d\n e\n\\ No newline at end of file\n");
  assert.deepEqual(rows.map((row) => [row.kind, row.old, row.new, row.text]), [
    ["hunk", 0, 0, "def f():"], ["same", 3, 3, "a"], ["removed", 4, 0, "b"], ["added", 0, 4, "c"], ["added", 0, 5, "d"], ["same", 5, 6, "e"],
    ["note", 0, 0, "No newline at end of file"]]);
  assert.deepEqual(pairsOf(rows).map(({ left, right }) => [left?.text, right?.text]).slice(2, 4), [["b", "c"], [undefined, "d"]]);
  assert.equal(rowsOf("@@ -0,0 +1 @@\n+x\n").length, 1);
});

test("colours take nothing away", () => {
  const code = 'if (a) return "x // y"; // 42 \'';
  for (const name of ["a.ts", "a.py", "a.sql", "a.md", "Makefile"]) assert.equal(colourer(name)(code).map((token) => token.text).join(""), code);
  assert.deepEqual(colourer("a.ts")("return 42; // why").filter((token) => token.kind).map((token) => token.kind), ["word", "digit", "comment"]);
});

test("what steers a terminal does nothing here", () => {
  assert.deepEqual(pieces("\u001b[1;31mred\u001b[0m \u001b]0;title\u0007x\u001b[2K"), [
    { text: "red", style: "bold ink1" }, { text: " ", style: "" }, { text: "x", style: "" }]);
  assert.deepEqual(pieces("10%\r100%\r"), [{ text: "100%", style: "" }]);
  assert.deepEqual(pieces("\u001b[38;5;196mx\u001b[38;2;1;2;3my"), [{ text: "x", style: "" }, { text: "y", style: "" }]);
});

test("a log is a window over whole lines", () => {
  const of = (text, begin) => new LogWindow(new TextEncoder().encode(text), begin, 1e6);
  const log = of("lf\nsecond\n\nfou", 100);
  assert.deepEqual([log.rows, log.text(0), log.text(1), log.text(2), log.offsetOf(1), log.rowAt(109)], [3, "second", "", "fou", 110, 0]);
  const long = of("€".repeat(2000), 0);
  assert.deepEqual([long.rows, long.text(0) + long.text(1) + long.text(2)], [3, "€".repeat(2000)]);
});

test("tasks stand after what they depend on, and never on each other", () => {
  const tasks = Array.from({ length: 300 }, (_, index) => ({ id: `t${index}`, dependencies: index < 10 ? [] : [`t${index - 10}`, `t${(index * 7) % (index - 5)}`] }));
  const layout = layOut(tasks);
  const places = new Map(layout.nodes.map((node) => [node.id, node]));
  for (const task of tasks) for (const id of task.dependencies) assert.ok(places.get(id).x < places.get(task.id).x);
  for (const a of layout.nodes) for (const b of layout.nodes) if (a !== b && a.x === b.x) assert.ok(Math.abs(a.y - b.y) >= HEIGHT, `${a.id} ${b.id}`);
  assert.deepEqual([...criticalPath([{ id: "a", dependencies: [] }, { id: "b", dependencies: ["a"] }, { id: "c", dependencies: ["a"] }], (id) => ({ a: 1, b: 5, c: 2 })[id])], ["b", "a"]);
  assert.deepEqual(layOut([]), { nodes: [], edges: [], width: 0, height: 0 });
});

test("a conflict comes apart into its sides, also without a base and when it is cut off", () => {
  const { clashes, rest } = parseConflict(
    "CONFLICT in a\n\n--- a\n@@ line 3\n<<<<<<< x\nours\n--- b\n||||||| y\n=======\r\ntheirs\n=======\n>>>>>>> z\n@@ line 20\n<<<<<<< x\none\n=======\ntw");
  assert.equal(rest, "CONFLICT in a");
  assert.deepEqual(clashes, [
    { path: "a", line: "3", ours: ["ours", "--- b"], base: [], theirs: ["theirs", "======="] },
    { path: "a", line: "20", ours: ["one"], base: undefined, theirs: ["tw"] },
  ]);
});

test("tasks without edges stand in rows below the others", () => {
  const alone = Array.from({ length: 40 }, (_, n) => ({ id: `t${n}`, dependencies: ["hidden"] }));
  const { nodes, edges, height } = layOutInRows([...alone, { id: "a", dependencies: [] }, { id: "b", dependencies: ["a"] }]);
  assert.equal(new Set(nodes.map(({ x, y }) => `${x} ${y}`)).size, 42);
  assert.deepEqual(edges.map(({ from, to }) => [from, to]), [["a", "b"]]);
  assert.ok(nodes.every(({ id, y }) => y + HEIGHT <= height && (id.startsWith("t") ? y > HEIGHT : y === 0)));
  assert.ok(height < 15 * HEIGHT);
});

test("a log is read as words, calls with their output, and notes", () => {
  const log = 'I look.\n\n- first\n[ez] > run_command {"command":"make \\"a\\"\\nls\n# no heading\n[ez]   exit status 2\n[ez]   run_command failed: 2\nAgain.\n[ez] user:ada says: stop\n';
  assert.deepEqual(turnsOf(log).map(({ kind, hint, text, bad }) => [kind, hint || text, bad]),
    [["words", "I look.\n\n- first", false], ["call", 'make "a" ls', true], ["words", "Again.", false], ["note", "user:ada says: stop", false]]);
});

test("failed tests are those of the last check", () => {
  const named = ["FAILED a.py::test_b - assert 1", "FAIL: test_c (t.T.test_c)", "--- FAIL: TestD (0.00s)", "not ok 2 - e", "test f::g ... FAILED"];
  assert.deepEqual(failedTests(["[ez] verify: make", "FAILED old.py", "[ez] verify: make", ...named, "FAILED (failures=1)", "FAIL", "ok 3 - FAIL x"].join("\r\n")), named);
});

test("a sentence fits a workflow whose prompt reads it and that needs nothing else", () => {
  const workflow = (prompt, ...names) => ({ definition: { tasks: [{ prompt }], inputs: [{ name: "repo", type: "git" }, ...names.map((name) => ({ name, type: "string" }))] } });
  assert.deepEqual(inputsFor(workflow("${{ inputs.title }} ${{ inputs.body }}", "title", "body"), "One\nTwo", "/r"), { title: "One", body: "One\nTwo", repo: "/r" });
  assert.deepEqual([workflow("${{ inputs.wish }}", "wish"), workflow(undefined, "version"), workflow("${{ inputs.a }} ${{ inputs.b }}", "a", "b")].map(takesSentence), [true, false, false]);
});

test("changed words are marked, unless the lines have little in common", () => {
  const marked = (before, after) => changedWords(before, after)?.map((ranges, side) => ranges.map((range) => [before, after][side].slice(...range)));
  assert.deepEqual(marked("return total(a, b) + größe", "return grand sum(a, b) + 😀"), [["total", "größe"], ["grand sum", "😀"]]);
  assert.equal(marked("x = 1", "import everything"), undefined);
  assert.deepEqual(withChanges([{ text: "abcd", kind: "word" }], [[1, 3]]).map(({ text, changed }) => [text, changed]), [["a", false], ["bc", true], ["d", false]]);
});
