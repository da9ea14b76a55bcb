// How a person gets at the work of a run in git. That of a repository by address, or of several, lies at the server.
import type { Run } from "../api/types";
import { inNamespace } from "../lib/command";
import { shell } from "../lib/text";

type Source = Pick<Run, "id" | "repository">;

export const isMirrored = (run: Source): boolean => !(run.repository ?? "/").startsWith("/");

// `at`: a branch, or with `named` a commit that gets a branch of that name. Leaves the shell in the new folder.
export function checkOut(run: Source, task: string, at: string, named?: string): string {
  const folder = shell(`${run.id}-${task}`);
  if (!isMirrored(run)) {
    return `git -C ${shell(run.repository ?? ".")} worktree add ${named === undefined ? "" : `-b ${shell(named)} `}"$PWD"/${folder} ${shell(at)} && cd ${folder}`;
  }
  return `git clone "$(${inNamespace(`ez fetch ${run.id} --where`)})" ${folder} && cd ${folder} && git switch ${named === undefined ? "" : `-c ${shell(named)} `}${shell(at)}`;
}

export function getRunBranch(run: Source, branch: string): string {
  if (!isMirrored(run)) return `git switch ${shell(branch)}`;
  const first = /^([\w-]+)=/.exec(run.repository ?? "")?.[1]; // of several
  return inNamespace(`ez fetch ${run.id}${first === undefined ? "" : ` ${first}`}`);
}
