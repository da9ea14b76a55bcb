// Which workflows can be started from a sentence and a repository, and with which inputs.
import type { Workflow } from "../api/types";

const TITLE = 120; // characters

// The text inputs that a prompt reads: those that must be given, and those that are empty otherwise.
function textInputs({ definition }: Workflow): string[] {
  const read = new Set((definition?.tasks ?? []).flatMap((task) => task.prompt?.match(/\binputs\.\w+/g) ?? []));
  const texts = (definition?.inputs ?? []).filter((input) => input.type === "string" && !input.default && (input.name === "title" || read.has(`inputs.${input.name}`)));
  const others = texts.filter(({ name }) => name !== "title");
  const main = others.find((input) => input.default === undefined) ?? others[0];
  if (!main && !read.has("inputs.title")) return [];
  return texts.filter((input) => input === main || input.name === "title").map(({ name }) => name);
}

export function inputsFor(workflow: Workflow, sentence: string, repository: string): Record<string, string> {
  const names = textInputs(workflow);
  const title = Array.from(sentence.split("\n", 1)[0] ?? "").slice(0, TITLE).join("");
  const git = workflow.definition?.inputs?.find((input) => input.type === "git");
  return { ...Object.fromEntries(names.map((name) => [name, name === "title" && names.length > 1 ? title : sentence])), ...(git && { [git.name]: repository }) };
}

export function takesSentence(workflow: Workflow): boolean {
  const filled = inputsFor(workflow, "", "");
  return textInputs(workflow).length > 0 && (workflow.definition?.inputs ?? []).every((input) => input.default !== undefined || Object.hasOwn(filled, input.name));
}
