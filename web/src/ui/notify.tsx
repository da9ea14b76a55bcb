// A word on the desktop when something begins to wait for a person while nobody looks at the page.
import { useEffect, useRef, useState } from "preact/hooks";
import type { Awaited } from "../api/types";
import { refresh } from "../lib/refresh";
import { go } from "../lib/router";
import { path } from "../api/client";
import { line } from "../lib/text";
import { addressOf, titleOf } from "../run/standing";
import { Button } from "./basics";

const KEY = "ez.notify";

export function notifies(): boolean {
  return "Notification" in window && Notification.permission === "granted" && localStorage.getItem(KEY) === "on";
}

export function useNotices(items: Awaited[] | undefined): void {
  const known = useRef<Set<string> | null>(null);
  useEffect(() => {
    if (!items) return;
    const before = known.current;
    known.current = new Set(items.map((item) => `${item.run}/${item.task}`));
    if (before === null || !document.hidden || !notifies()) return;
    for (const item of items) {
      const id = `${item.run}/${item.task}`;
      if (before.has(id)) continue;
      const notice = new Notification(`${titleOf(item.run_summary)} waits for a decision`, { body: line(item.kind === "question" ? item.text : item.message, 200), tag: id, icon: "/console/icon.svg" });
      notice.onclick = () => {
        focus();
        go(addressOf(item.run_summary, path`/tasks/${item.task}`));
        notice.close();
      };
    }
  }, [items]);
}

export function NotifyButton() {
  const [on, setOn] = useState(notifies);
  if (!("Notification" in window)) return null;
  const change = async (): Promise<void> => {
    if (on) localStorage.removeItem(KEY);
    else if ((await Notification.requestPermission()) === "granted") localStorage.setItem(KEY, "on");
    setOn(notifies());
    refresh();
  };
  return <Button kind="bare" icon="bell" onClick={() => void change()}>{on ? "Stop notifying me" : "Notify me"}</Button>;
}
