// Dark or light: as the system says, until somebody chooses.
import { Icon } from "./icons";

const KEY = "ez.theme";

export function applyTheme(): void {
  const chosen = localStorage.getItem(KEY);
  if (chosen === "dark" || chosen === "light") document.documentElement.dataset["theme"] = chosen;
  else delete document.documentElement.dataset["theme"];
}

function isDark(): boolean {
  return (document.documentElement.dataset["theme"] ?? (matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light")) === "dark";
}

export function switchTheme(): void {
  const next = isDark() ? "light" : "dark";
  const system = matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light";
  if (next === system) localStorage.removeItem(KEY);
  else localStorage.setItem(KEY, next);
  applyTheme();
}

export function ThemeButton() {
  return <button type="button" class="bare theme" onClick={switchTheme}><Icon name="moon" /><span>Dark or light</span></button>;
}
