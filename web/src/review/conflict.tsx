// A merge that does not fit: each place with its three sides.
import { plain } from "../lib/text";
import { parseConflict } from "./conflict-text";

function Side({ name, lines }: { name: string; lines: string[] }) {
  return <figure><figcaption class="soft">{name}</figcaption><pre>{lines.length > 0 ? plain(lines.join("\n")) : <i class="soft">nothing</i>}</pre></figure>;
}

export function Conflict({ text }: { text: string }) {
  const { clashes, rest } = parseConflict(text);
  return (
    <div class="conflict">
      {clashes.map((clash) => (
        <div key={`${clash.path} ${clash.line}`}>
          <code>{plain(clash.path)}, near line {plain(clash.line)}</code>
          <div class="sides">
            <Side name="The run's branch" lines={clash.ours} />
            {clash.base && <Side name="Both began with" lines={clash.base} />}
            <Side name="This task" lines={clash.theirs} />
          </div>
        </div>
      ))}
      {rest !== "" && (clashes.length > 0 ? <details><summary>More about both sides</summary><pre>{plain(rest)}</pre></details> : <pre>{plain(rest)}</pre>)}
    </div>
  );
}
