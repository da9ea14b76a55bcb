// Keys without a modifier can be switched off: speech input presses them by accident (WCAG 2.1.4).
const KEY = "ez.keys";

export function singleKeysOn(): boolean {
  return localStorage.getItem(KEY) !== "off";
}

export function switchSingleKeys(): void {
  localStorage.setItem(KEY, singleKeysOn() ? "off" : "on");
}
