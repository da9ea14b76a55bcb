/** Expands a leading `~/` to the home page's path. */
export function resolvePath(to: string, _params: Record<string, string | undefined>): string {
  // starter:begin teams
  if (_params.team) return to.replace(/^~\//, `/t/${_params.team}/`);
  // starter:end teams
  return to.replace(/^~\//, "/");
}
