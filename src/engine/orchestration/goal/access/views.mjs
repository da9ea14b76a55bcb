// What a side can read, before and after a call. A difference shows a write, whatever the call has answered.
import { rightfulUser } from './attempts.mjs';

const PARALLEL_READS = 6;
const CLOCK = /\d\d?:\d\d(:\d\d(\.\d+)?)?|\b[12]\d{9}(\d{3})?\b/g;

export function read(route, side, user = rightfulUser(route, route.request, side)) {
  return user.send(side.fill(side.template(route, route.request)));
}

export async function snapshot(views, side) {
  const answers = new Map();
  const queue = views.values();
  const reader = async () => {
    for (const route of queue) answers.set(route, await read(route, side));
  };
  await Promise.all(Array.from({ length: PARALLEL_READS }, reader));
  return answers;
}

// How many words only one of the answers has.
function distance(one, other) {
  const counts = new Map();
  for (const [answer, step] of [[one, 1], [other, -1]]) {
    for (const word of `${answer.status} ${answer.text.replace(CLOCK, 'time')}`.split(/[\s"'<>,{}[\]]+/))
      counts.set(word, (counts.get(word) ?? 0) + step);
  }
  return [...counts.values()].reduce((sum, count) => sum + Math.abs(count), 0);
}

// The [route, answer] of the views that have changed by more than they do from one read to the next, as nonces do.
// It brings `before` up to date.
export async function changesSince(before, side) {
  const changes = [];
  for (const [route, now] of await snapshot([...before.keys()], side)) {
    const moved = now.text === before.get(route).text ? 0 : distance(before.get(route), now);
    if (moved > 0 && moved > distance(now, await read(route, side))) changes.push([route, now]);
    before.set(route, now);
  }
  return changes;
}
