// The changed files by their folders. Each leads to its diff.
import type { ReviewFile } from "../api/review";
import { line } from "../lib/text";
import { Counts } from "./file";

interface Folder {
  folders: Map<string, Folder>;
  files: { name: string; index: number; file: ReviewFile }[];
}

function folderOf(files: ReviewFile[]): Folder {
  const top: Folder = { folders: new Map(), files: [] };
  files.forEach((file, index) => {
    const parts = file.path.split("/");
    let folder = top;
    for (const part of parts.slice(0, -1)) {
      const inner = folder.folders.get(part) ?? { folders: new Map<string, Folder>(), files: [] };
      folder.folders.set(part, inner);
      folder = inner;
    }
    folder.files.push({ name: parts[parts.length - 1] ?? "", index, file });
  });
  return top;
}

// A folder that holds only another one shares its line.
function joined(name: string, folder: Folder): [string, Folder] {
  const [only] = folder.folders;
  return only && folder.folders.size === 1 && folder.files.length === 0 ? joined(`${name}/${only[0]}`, only[1]) : [name, folder];
}

function Entries({ folder }: { folder: Folder }) {
  return (
    <ul>
      {[...folder.folders].map((entry) => joined(...entry)).map(([name, inner]) => (
        <li key={name}><details open><summary><code>{line(name, 80)}/</code></summary><Entries folder={inner} /></details></li>
      ))}
      {folder.files.map(({ name, index, file }) => (
        <li key={index} class="leaf"><a href={`#file-${index}`}><code>{line(name, 80)}</code></a><Counts added={file.added} removed={file.removed} /></li>
      ))}
    </ul>
  );
}

export function FileTree({ files }: { files: ReviewFile[] }) {
  return <nav class="file-tree" aria-label="Changed files"><Entries folder={folderOf(files)} /></nav>;
}
