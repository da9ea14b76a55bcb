// A field of a list's filter. What is typed goes into the query of the address.
import { useEffect, useState } from "preact/hooks";
import { go, usePlace, withQuery } from "../lib/router";

const WAIT_MS = 250; // after the last key

// `place`: among the values of a name that the address has several times.
export function Filter({ name, label, hint, place = 0, wide = false }: { name: string; label: string; hint: string; place?: number; wide?: boolean }) {
  const { query } = usePlace();
  const given = query.getAll(name)[place] ?? "";
  const [text, setText] = useState(given);
  useEffect(() => { if (text.trim() !== given) setText(given); }, [given]);
  useEffect(() => {
    if (text.trim() === given) return;
    const timer = setTimeout(() => {
      const values = new URLSearchParams(location.search).getAll(name);
      values[place] = text.trim();
      go(withQuery({ [name]: values }), { replace: true });
    }, WAIT_MS);
    return () => clearTimeout(timer);
  }, [text]);
  return (
    <label class={wide ? "field grow" : "field"}>
      <span class={wide ? "unseen" : undefined}>{label}</span>
      <input type="search" class={wide ? "search" : undefined} value={text} placeholder={hint}
             onInput={(event) => setText(event.currentTarget.value)} />
    </label>
  );
}
