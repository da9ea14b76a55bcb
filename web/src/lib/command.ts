// Lines for a terminal that do what the page does.
import { currentNamespace } from "../api/client";
import { shell } from "./text";

const OF_THE_SERVER = /^ez (account|audit|key|logout)\b/;

// A command of ez, for the namespace that is shown. Those of other programs stay as they are.
export function inNamespace(command: string, namespace = currentNamespace()): string {
  if (namespace === "default" || !command.startsWith("ez ") || OF_THE_SERVER.test(command)) return command;
  return `${command} --namespace ${shell(namespace)}`;
}

// The option once for each value that is not empty, with a blank before it.
export function option(name: string, ...values: string[]): string {
  return values.filter((value) => value !== "").map((value) => ` ${name} ${shell(value)}`).join("");
}

// Where ez reads `@FILE`, a text that begins with @ has two.
export function literal(text: string): string {
  return text.startsWith("@") ? `@${text}` : text;
}
