// The terminal of a scenario, the same when it is recorded and when it is replayed.
import { spawn } from 'node:child_process';
import fs from 'node:fs';

const LONGEST_MS = 60_000;
const MAX_OUTPUT = 8_000;

/** Resolves to what the command printed; rejects unless it ends with status 0. */
export function terminal(command) {
  const shell = fs.existsSync('/bin/bash') ? ['/bin/bash', '-eo', 'pipefail'] : ['/bin/sh', '-e'];
  const child = spawn(shell[0], [...shell.slice(1), '-c', command], { stdio: ['ignore', 'pipe', 'pipe'], detached: true });
  let output = '';
  let late = false;
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text) => (output = (output + text).slice(-MAX_OUTPUT)));
  }
  const endAll = () => {
    try {
      process.kill(-child.pid, 'SIGKILL');
    } catch {
      // All of its processes have ended.
    }
  };
  const timer = setTimeout(() => {
    late = true;
    endAll();
    child.stdout.destroy();
    child.stderr.destroy();
  }, LONGEST_MS);
  child.on('exit', endAll);
  return new Promise((resolve, reject) => {
    child.on('error', reject);
    child.on('close', (status, signal) => {
      clearTimeout(timer);
      const how = late ? `took more than ${LONGEST_MS / 1000} s` : `ended with ${signal ?? `status ${status}`}`;
      if (status === 0 && !late) resolve(output);
      else reject(new Error(`the command ${how}\n${output}`));
    });
  });
}
