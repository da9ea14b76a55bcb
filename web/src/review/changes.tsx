// What was changed, file by file, in the order and the groups that the server gives.
import { Fragment, type ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { ReviewFile, WorkFinding } from "../api/review";
import type { Changes, Run } from "../api/types";
import { go, usePlace, withQuery } from "../lib/router";
import { count, line } from "../lib/text";
import { Button, Copy, Empty } from "../ui/basics";
import { Counts, File, type Jump } from "./file";
import { FindingCard } from "./findings";
import { useViewed } from "./looks";
import type { Commenting } from "./patch";
import { pinsOf } from "./pins";
import { FileTree } from "./tree";

// A change up to this size is drawn whole, so that the browser's search finds all of it.
const WHOLE_FILES = 60;
const WHOLE_LINES = 3000;
const GROUPS: Record<string, string> = { source: "Source", tests: "Tests", settings: "Settings", docs: "Docs", lock: "Lock files", generated: "Generated",
  reformatted: "Reformatted only" };

const groupName = (group = ""): string => GROUPS[group] ?? group;

function Contents({ files }: { files: ReviewFile[] }) {
  const [open, setOpen] = useState(false);
  const groups = [...new Set(files.flatMap((file) => file.group ?? []))];
  return (
    <details class="contents" onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>{groups.map((group) => `${groupName(group)} ${files.filter((file) => file.group === group).length}`).join(" · ") || "Files"}</summary>
      {open && <FileTree files={files} />}
    </details>
  );
}

export function ChangesView({ run, changes, findings, jump, load, comment, nothing, children }: {
  run: Run;
  changes: Changes;
  findings: WorkFinding[];
  jump?: Jump | undefined;
  load: (file: ReviewFile, number: number, signal: AbortSignal) => Promise<ReviewFile | undefined>;
  comment: Commenting;
  nothing?: string | undefined; // what it means that there is no file
  children?: ComponentChildren; // more tools
}) {
  const split = usePlace().query.get("view") === "split";
  const viewed = useViewed(run);
  const files: ReviewFile[] = changes.files;
  const pins = pinsOf(findings, files);
  const outside = pins.filter((pin) => !pin.file);
  const lazy = files.length > WHOLE_FILES || changes.added + changes.removed > WHOLE_LINES;
  const mixed = files.some((file) => file.task !== files[0]?.task);
  const heading = (file: ReviewFile | undefined): string => groupName(file?.group) + (mixed && file?.task ? `, with the work of ${line(file.task)}` : "");
  return (
    <div class="changes">
      {changes.to !== null && (
        <div class="tools">
          <b>{count(files.length + changes.more_files, "file")}</b>
          <Counts added={changes.added} removed={changes.removed} />
          <span class="soft">{files.filter(viewed.has).length} viewed</span>
          {!changes.merged && <span class="badge ask">not merged</span>}
          <span class="soft number"><code>{changes.from?.slice(0, 10)}..{changes.to.slice(0, 10)}</code></span>
          <Copy text={`git diff ${changes.from ?? ""} ${changes.to}`} what="the git command" />
          <span class="grow" />
          {children}
          <Button kind="bare" onClick={() => go(withQuery({ view: split ? "" : "split" }), { replace: true })}>{split ? "Unified" : "Side by side"}</Button>
        </div>
      )}
      {files.length === 0 && <Empty>{nothing ?? (changes.merged ? "Nothing was changed." : "There are no committed changes yet. They come when an attempt ends.")}</Empty>}
      {files.length > 3 && <Contents files={files} />}
      {files.map((file, index) => {
        const own = pins.filter((pin) => pin.file === file);
        return (
          <Fragment key={`${changes.from ?? ""} ${file.task ?? ""} ${file.blob ?? ""} ${file.path}`}>
            {heading(file) !== heading(files[index - 1]) && <h2>{heading(file)}</h2>}
            <File file={file} id={`file-${index}`} pins={own} jump={own.some((pin) => pin.id === jump?.id) ? jump : undefined} lazy={lazy && index > 1}
                  load={(signal) => load(file, index, signal)} split={split} viewed={viewed} comment={comment} />
          </Fragment>
        );
      })}
      {changes.more_files > 0 && <p class="soft">{count(changes.more_files, "more file")} changed; <code>git diff</code> shows them.</p>}
      {outside.length > 0 && <h2>Findings outside of these files</h2>}
      {outside.map((pin) => <FindingCard key={pin.id} pin={pin} apart />)}
    </div>
  );
}
