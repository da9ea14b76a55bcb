// The graph of a run: drag to move, Ctrl and the wheel to zoom. Near, each task is a link with its state; from afar,
// or when thousands are in view, the tasks of a state are one shape, so that any graph moves smoothly.
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { path } from "../api/client";
import type { FullRun, Task } from "../api/types";
import { go } from "../lib/router";
import { line } from "../lib/text";
import { duration } from "../lib/time";
import { stateOf, toneOf, wordOf, type Tone } from "../ui/state";
import { nameOf } from "./labels";
import { criticalPath, HEIGHT, layOut, layOutInRows, WIDTH, type Edge, type Node } from "./layout";

const MARGIN = 20;
const MOST_HEIGHT = 460;
const LEAST_ZOOM = 0.02;
const FAR = 0.4; // names cannot be read below it
const SMALL = 0.72; // below it, a page begins with a part of the graph,
const READABLE = 0.85; // drawn like this
const SETTLE_MS = 120; // after the last turn of the wheel it is drawn anew
const MOST_FAR_EDGES = 1500; // more of them cannot be told apart from afar
const MOST_NEAR = 500; // tasks drawn one by one
const CHARACTERS = 20;

interface View {
  x: number;
  y: number;
  zoom: number;
}

function span(tasks: Task[], now: number): number {
  let from = Infinity;
  let to = 0;
  for (const task of tasks) {
    if (!task.started_at) continue;
    from = Math.min(from, Date.parse(task.started_at));
    to = Math.max(to, task.finished_at ? Date.parse(task.finished_at) : now);
  }
  return from === Infinity ? 0 : Math.max(0, to - from);
}

function note(task: Task, instances: Task[], took: number): string {
  if (instances.length > 0) {
    const ended = instances.filter((one) => one.finished_at !== null || one.state === "skipped" || one.state === "cancelled").length;
    return `${ended} of ${instances.length}`;
  }
  if (task.state === "succeeded" && took > 0) return duration(took);
  if (task.state === "running" && task.attempt > 1) return `running, attempt ${task.attempt}`;
  if (task.state === "signal" && task.id.startsWith("pr-")) return "waits for the forge";
  return wordOf(stateOf(task), true);
}

function Edges({ edges, critical }: { edges: Edge[]; critical: Set<string> }) {
  const lines = (wanted: boolean): string =>
    edges.filter((edge) => (critical.has(edge.from) && critical.has(edge.to)) === wanted).map((edge) => edge.line).join("");
  return <><path class="edges" d={lines(false)} /><path class="edges critical" d={lines(true)} /></>;
}

export function Graph({ run, selected, link = (id) => path`/runs/${run.id}/tasks/${id}` }: { run: FullRun; selected: string; link?: (id: string) => string }) {
  const frame = useRef<SVGSVGElement>(null);
  const world = useRef<SVGGElement>(null);
  const view = useRef<View>({ x: MARGIN, y: MARGIN, zoom: 1 });
  const drag = useRef<{ x: number; y: number; moved: boolean } | null>(null);
  const steered = useRef(false); // the person has moved it, so new tasks do not
  const [seen, setSeen] = useState<View & { width: number }>({ x: 0, y: 0, zoom: 1, width: 1200 });

  const tasks = run.tasks.filter((task) => task.group === null && !(task.compensates && task.state === "waiting"));
  // The tasks of a goal change within one version of its workflow.
  const shape = run.goal || run.pull_requests.length > 0 ? tasks.map((task) => `${task.id}:${task.dependencies.join()}`).join(" ") : `${run.version} ${tasks.length}`;
  const layout = useMemo(() => (run.goal ? layOutInRows : layOut)(tasks), [shape]);
  const byId = new Map(tasks.map((task) => [task.id, task]));
  const instances = new Map<string, Task[]>();
  for (const task of run.tasks) {
    if (task.group === null) continue;
    const known = instances.get(task.group);
    if (known) known.push(task);
    else instances.set(task.group, [task]);
  }
  const now = Date.now();
  const took = (id: string): number => {
    const task = byId.get(id);
    return task ? span(instances.get(id) ?? [task], now) : 0;
  };
  // Times come with the record, as `counts` does; events bring only states.
  const critical = useMemo(() => (tasks.length > 2 ? criticalPath(tasks, took) : new Set<string>()), [run.counts]);
  const height = Math.min(MOST_HEIGHT, layout.height * Math.min(1, seen.zoom) + 2 * MARGIN);

  const move = (next: View, settled = true): void => {
    view.current = next;
    world.current?.setAttribute("transform", `translate(${next.x} ${next.y}) scale(${next.zoom})`);
    if (settled) setSeen({ ...next, width: frame.current?.clientWidth ?? 1200 });
  };
  const fit = (): void => {
    const width = frame.current?.clientWidth ?? 1200;
    const zoom = Math.min(1, Math.max(LEAST_ZOOM, Math.min((width - 2 * MARGIN) / layout.width, (MOST_HEIGHT - 2 * MARGIN) / layout.height)));
    move({ x: Math.max(MARGIN, (width - layout.width * zoom) / 2), y: MARGIN, zoom });
  };
  const zoomBy = (factor: number, x = (frame.current?.clientWidth ?? 0) / 2, y = height / 2, settled = true): void => {
    steered.current = true;
    const { x: oldX, y: oldY, zoom: old } = view.current;
    const zoom = Math.min(2, Math.max(LEAST_ZOOM, old * factor));
    move({ x: x - ((x - oldX) * zoom) / old, y: y - ((y - oldY) * zoom) / old, zoom }, settled);
  };
  const topFor = (node: Node | undefined, zoom: number): number =>
    Math.min(MARGIN, Math.max(MOST_HEIGHT - MARGIN - layout.height * zoom, MOST_HEIGHT / 2 - (node?.y ?? 0) * zoom));
  // At first what can be read: all of it, or else the part that moves.
  const begin = (): void => {
    fit();
    const width = frame.current?.clientWidth ?? 1200;
    if (view.current.zoom >= SMALL || (layout.nodes.length > MOST_NEAR && !run.goal)) return;
    const at = layout.nodes.find((node) => ["run", "ask", "bad"].includes(toneOf(byId.get(node.id)?.state ?? "", true)));
    const least = width - MARGIN - layout.width * READABLE;
    const x = least > MARGIN ? (least + MARGIN) / 2 : Math.min(MARGIN, Math.max(least, MARGIN + WIDTH / 2 - (at?.x ?? 0) * READABLE));
    move({ x, y: topFor(at ?? layout.nodes[0], READABLE), zoom: READABLE });
  };
  useLayoutEffect(() => { if (!steered.current) begin(); }, [layout]);
  // The selected task comes into view.
  useLayoutEffect(() => {
    const node = layout.nodes.find((one) => one.id === selected);
    if (!node) return;
    const width = frame.current?.clientWidth ?? 1200;
    const { x, y, zoom } = view.current;
    const [left, top] = [node.x * zoom + x, node.y * zoom + y];
    if (left >= 0 && left + WIDTH * zoom <= width && top >= 0 && top + HEIGHT * zoom <= MOST_HEIGHT) return;
    move({ x: width / 2 - (node.x + WIDTH / 2) * zoom, y: topFor(node, zoom), zoom });
  }, [layout, selected]);

  useEffect(() => {
    const svg = frame.current;
    if (!svg) return;
    let turning: ReturnType<typeof setTimeout> | undefined;
    const wheel = (event: WheelEvent): void => {
      if (!event.ctrlKey && !event.metaKey) return; // the page scrolls
      event.preventDefault();
      const box = svg.getBoundingClientRect();
      zoomBy(Math.exp(-event.deltaY / 300), event.clientX - box.left, event.clientY - box.top, false);
      clearTimeout(turning);
      turning = setTimeout(() => move(view.current), SETTLE_MS);
    };
    svg.addEventListener("wheel", wheel, { passive: false });
    const resized = new ResizeObserver(() => setSeen((before) => ({ ...before, width: svg.clientWidth })));
    resized.observe(svg);
    return () => {
      svg.removeEventListener("wheel", wheel);
      resized.disconnect();
    };
  }, [layout]);

  const inView = (node: Node): boolean => {
    const x = node.x * seen.zoom + seen.x;
    const y = node.y * seen.zoom + seen.y;
    return x > -seen.width && x < 2 * seen.width && y > -MOST_HEIGHT && y < 2 * MOST_HEIGHT;
  };
  const visible = layout.nodes.filter(inView);
  const far = seen.zoom < FAR || visible.length > MOST_NEAR;
  const tone = (id: string): Tone => toneOf(byId.get(id)?.state ?? "", true);

  const shapes = new Map<Tone, Node[]>();
  for (const node of far ? visible : []) {
    const own = tone(node.id);
    if (!shapes.get(own)?.push(node)) shapes.set(own, [node]);
  }
  const edges = useMemo(() => {
    if (layout.edges.length <= MOST_FAR_EDGES) return layout.edges;
    const near = new Set(far ? [] : visible.map((node) => node.id));
    return layout.edges.filter((edge) => near.has(edge.from) || near.has(edge.to));
  }, [layout, seen]);
  return (
    <div class="graph">
      <svg
        ref={frame} height={height} role="group" aria-label="Graph of the tasks; the list below has the same"
        onPointerDown={(event) => { drag.current = { x: event.clientX, y: event.clientY, moved: false }; }}
        onPointerMove={(event) => {
          const from = drag.current;
          if (!from || event.buttons === 0) return;
          if (!from.moved && Math.hypot(event.clientX - from.x, event.clientY - from.y) < 4) return;
          if (!from.moved) event.currentTarget.setPointerCapture(event.pointerId);
          steered.current = true;
          move({ ...view.current, x: view.current.x + event.clientX - from.x, y: view.current.y + event.clientY - from.y }, false);
          drag.current = { x: event.clientX, y: event.clientY, moved: true };
        }}
        onPointerUp={() => { if (drag.current?.moved) move(view.current); }}
        onClickCapture={(event) => {
          if (drag.current?.moved) {
            event.preventDefault();
            event.stopPropagation();
          } else if (far) {
            const box = event.currentTarget.getBoundingClientRect();
            const x = (event.clientX - box.left - view.current.x) / view.current.zoom;
            const y = (event.clientY - box.top - view.current.y) / view.current.zoom;
            const hit = layout.nodes.find((node) => x >= node.x && x <= node.x + WIDTH && y >= node.y && y <= node.y + HEIGHT);
            if (hit) go(link(hit.id));
          }
          drag.current = null;
        }}
      >
        <g ref={world} transform={`translate(${view.current.x} ${view.current.y}) scale(${view.current.zoom})`}>
          <Edges edges={edges} critical={critical} />
          {[...shapes].map(([name, nodes]) => <path key={name} class={`far ${name}`} d={nodes.map((node) => `M${node.x} ${node.y}h${WIDTH}v${HEIGHT}h-${WIDTH}z`).join("")} />)}
          {!far && visible.map((node) => {
            const task = byId.get(node.id);
            if (!task) return null;
            const text = note(task, instances.get(task.id) ?? [], took(task.id));
            return (
              <g key={task.id} transform={`translate(${node.x} ${node.y})`}>
                <a href={link(task.id)} class={`node ${tone(task.id)}`} aria-current={selected === task.id ? "true" : undefined}>
                  <rect width={WIDTH} height={HEIGHT} rx="8" />
                  <circle cx="16" cy={HEIGHT / 2} r="4.5" />
                  <text x="30" y="18.5">{line(nameOf(task), CHARACTERS)}</text>
                  <text x="30" y="33.5" class="note">{line(text, 24)}</text>
                </a>
              </g>
            );
          })}
        </g>
      </svg>
      <div class="zoom">
        <button type="button" class="bare" onClick={() => zoomBy(1.4)} aria-label="Zoom in">+</button>
        <button type="button" class="bare" onClick={() => zoomBy(1 / 1.4)} aria-label="Zoom out">−</button>
        <button type="button" class="bare" onClick={fit}>Fit</button>
      </div>
    </div>
  );
}
