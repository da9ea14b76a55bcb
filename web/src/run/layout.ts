// Where the tasks of a graph stand: layers from left to right, each task after all that it depends on. Tasks of a
// layer are ordered by where their neighbours stand (barycentres), edges over several layers keep a lane of their own.
import type { Task } from "../api/types";

export const WIDTH = 172;
export const HEIGHT = 44;
const GAP_X = 44;
const GAP_Y = 14;
const LANE = 10; // height of an edge that passes a layer
const SWEEPS = 6;
const MOST_LANES = 6000;
const LEAST_COLUMNS = 5;

export interface Node {
  id: string;
  x: number;
  y: number;
}
export interface Edge {
  from: string;
  to: string;
  line: string; // of an SVG path
}
export interface Layout {
  nodes: Node[];
  edges: Edge[];
  width: number;
  height: number;
}

interface Place {
  id: string | null; // null: an edge passes here
  layer: number;
  y: number;
  height: number;
  before: Place[];
  after: Place[];
}

type Item = Pick<Task, "id" | "dependencies">;

function layersOf(tasks: Item[]): Map<string, number> {
  const byId = new Map(tasks.map((task) => [task.id, task]));
  const layers = new Map<string, number>();
  // Without recursion: a chain may be thousands of tasks long.
  for (const first of tasks) {
    const stack = [first];
    while (stack.length > 0) {
      const task = stack[stack.length - 1];
      if (!task) break;
      if (layers.has(task.id)) {
        stack.pop();
        continue;
      }
      const open = task.dependencies.map((id) => byId.get(id)).find((found) => found !== undefined && !layers.has(found.id));
      if (open) {
        stack.push(open);
        continue;
      }
      layers.set(task.id, 1 + Math.max(-1, ...task.dependencies.map((id) => layers.get(id) ?? -1)));
      stack.pop();
    }
  }
  return layers;
}

function mean(places: Place[], fallback: number): number {
  if (places.length === 0) return fallback;
  return places.reduce((sum, place) => sum + place.y + place.height / 2, 0) / places.length;
}

// Puts the places of a layer one below the other, each as near to where it wants to be as the others allow.
function settle(layer: Place[], wanted: (place: Place) => number): void {
  const wishes = new Map(layer.map((place) => [place, wanted(place)]));
  layer.sort((a, b) => (wishes.get(a) ?? 0) - (wishes.get(b) ?? 0));
  let bottom = -Infinity;
  let drift = 0;
  for (const place of layer) {
    const wish = (wishes.get(place) ?? 0) - place.height / 2;
    place.y = Math.max(wish, bottom);
    drift += place.y - wish;
    bottom = place.y + place.height + GAP_Y;
  }
  for (const place of layer) place.y -= drift / layer.length;
}

function curve(places: Place[]): string {
  const first = places[0];
  if (!first) return "";
  let x = first.layer * (WIDTH + GAP_X) + WIDTH;
  let y = first.y + first.height / 2;
  let line = `M${x} ${y.toFixed(1)}`;
  for (const place of places.slice(1)) {
    const nextX = place.layer * (WIDTH + GAP_X);
    const nextY = place.y + place.height / 2;
    const middle = (x + nextX) / 2;
    line += `C${middle} ${y.toFixed(1)} ${middle} ${nextY.toFixed(1)} ${nextX} ${nextY.toFixed(1)}`;
    x = nextX;
    y = nextY;
    if (place.id === null) {
      x += WIDTH;
      line += `H${x}`;
    }
  }
  return line;
}

export function layOut(tasks: Item[]): Layout {
  const layerOf = layersOf(tasks);
  const layers: Place[][] = [];
  const places = new Map<string, Place>();
  const add = (id: string | null, layer: number): Place => {
    const own = (layers[layer] ??= []);
    const height = id === null ? LANE : HEIGHT;
    const place: Place = { id, layer, y: own.length * (HEIGHT + GAP_Y), height, before: [], after: [] };
    own.push(place);
    return place;
  };
  for (const task of tasks) places.set(task.id, add(task.id, layerOf.get(task.id) ?? 0));

  const ways: { from: string; to: string; places: Place[] }[] = [];
  let lanes = 0;
  for (const task of tasks) {
    const to = places.get(task.id);
    for (const id of task.dependencies) {
      const from = places.get(id);
      if (!from || !to || from.layer >= to.layer) continue;
      const way = [from];
      for (let layer = from.layer + 1; layer < to.layer && lanes < MOST_LANES; layer++, lanes++) way.push(add(null, layer));
      way.push(to);
      way.forEach((place, index) => {
        const next = way[index + 1];
        if (!next) return;
        place.after.push(next);
        next.before.push(place);
      });
      ways.push({ from: id, to: task.id, places: way });
    }
  }

  for (let sweep = 0; sweep < SWEEPS; sweep++) {
    const forward = sweep % 2 === 0;
    for (const layer of forward ? layers : [...layers].reverse()) {
      settle(layer, (place) => mean(forward ? place.before : place.after, place.y + place.height / 2));
    }
  }
  for (const layer of layers) settle(layer, (place) => mean([...place.before, ...place.after], place.y + place.height / 2));

  const all = layers.flat();
  const top = all.reduce((least, place) => Math.min(least, place.y), Infinity);
  for (const place of all) place.y = Math.round(place.y - (all.length > 0 ? top : 0));
  return {
    nodes: [...places.values()].map((place) => ({ id: place.id ?? "", x: place.layer * (WIDTH + GAP_X), y: place.y })),
    edges: ways.map((way) => ({ from: way.from, to: way.to, line: curve(way.places) })),
    width: Math.max(0, layers.length * (WIDTH + GAP_X) - GAP_X),
    height: all.reduce((most, place) => Math.max(most, place.y + place.height), 0),
  };
}

// The same, with the tasks that have no edge in rows below the others: as one layer they would be a long, thin column.
export function layOutInRows(tasks: Item[]): Layout {
  const ids = new Set(tasks.map((task) => task.id));
  const joined = new Set(tasks.flatMap((task) => task.dependencies.flatMap((id) => (ids.has(id) ? [id, task.id] : []))));
  const layout = layOut(tasks.filter((task) => joined.has(task.id)));
  const alone = tasks.filter((task) => !joined.has(task.id));
  const columns = Math.max(LEAST_COLUMNS, Math.ceil(Math.sqrt(alone.length / 2)));
  const top = joined.size === 0 ? 0 : layout.height + 2 * GAP_Y;
  alone.forEach(({ id }, index) => {
    const node = { id, x: (index % columns) * (WIDTH + GAP_X), y: top + Math.floor(index / columns) * (HEIGHT + GAP_Y) };
    layout.nodes.push(node);
    layout.width = Math.max(layout.width, node.x + WIDTH);
    layout.height = node.y + HEIGHT;
  });
  return layout;
}

// The chain of tasks that took longest: what would have to be quicker for the whole to be quicker.
export function criticalPath(tasks: Item[], took: (id: string) => number): Set<string> {
  const layers = layersOf(tasks);
  const order = [...tasks].sort((a, b) => (layers.get(a.id) ?? 0) - (layers.get(b.id) ?? 0));
  const best = new Map<string, { ms: number; from: string | null }>();
  let last: string | null = null;
  for (const task of order) {
    let from: string | null = null;
    for (const id of task.dependencies) if ((best.get(id)?.ms ?? -1) > (from === null ? -1 : (best.get(from)?.ms ?? 0))) from = id;
    const ms = took(task.id) + (from === null ? 0 : (best.get(from)?.ms ?? 0));
    best.set(task.id, { ms, from });
    if (last === null || ms > (best.get(last)?.ms ?? 0)) last = task.id;
  }
  const path = new Set<string>();
  for (let at = last; at !== null && (best.get(last ?? "")?.ms ?? 0) > 0; at = best.get(at)?.from ?? null) path.add(at);
  return path;
}
