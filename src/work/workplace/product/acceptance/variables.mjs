// Some agents start their MCP servers with only a few variables. The task's are then taken from the agent's own process.
import fs from 'node:fs';

const read = (pid, name) => fs.readFileSync(`/proc/${pid}/${name}`, 'utf8');
const parentOf = (pid) => Number(/^PPid:\s*(\d+)/m.exec(read(pid, 'status'))[1]);

for (let pid = process.ppid; !process.env.EZ_RUN && pid > 1; pid = parentOf(pid)) {
  for (const [, name, value] of read(pid, 'environ').matchAll(/([^=\0]+)=([^\0]*)/g)) process.env[name] ??= value;
}
