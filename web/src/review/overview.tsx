// The first screen of a review: what was done, what was found, and the decision.
import { useState } from "preact/hooks";
import type { Review } from "../api/review";
import type { FullRun, PullRequest } from "../api/types";
import { count, line, plain } from "../lib/text";
import { perform } from "../run/actions";
import { Button } from "../ui/basics";
import type { Question } from "../ui/dialog";
import { Outside } from "../ui/markdown";
import { useOffer } from "../ui/offers";
import { reviewDecisions } from "./decisions";
import { FindingList } from "./findings";

const BRIEF_CHARACTERS = 160; // a long summary must not push the findings off the screen

// `whole`: at first, because its end may say what was left undone.
export function Summary({ by, text, whole: given = false }: { by: string; text: string; whole?: boolean }) {
  const [whole, setWhole] = useState(given);
  if (text.trim() === "") return null;
  const joined = text.trim().split(/\n\n+/).join(" · ");
  const brief = line(joined, BRIEF_CHARACTERS);
  return (
    <p class="told">
      <b>{by}:</b> {whole ? plain(text.trim().replace(/\n\n+/g, "\n")) : brief}{" "}
      {brief !== joined && <button type="button" class="link" aria-expanded={whole} onClick={() => setWhole(!whole)}>{whole ? "less" : "more"}</button>}
    </p>
  );
}

export function Overview({ run, review, sendBack, show }: { run: FullRun; review: Review; sendBack: Question; show: (id: string) => void }) {
  const [opened, setOpened] = useState<PullRequest[]>([]);
  const actions = reviewDecisions(run, review, sendBack, setOpened);
  useOffer(`${run.id} changes`, actions);
  const left = review.verdict?.left_out ?? 0;
  return (
    <section class="overview" id="overview" tabIndex={-1} aria-label="Overview">
      <Summary by="Author" text={review.summary} />
      <Summary by="Reviewer" text={review.review_summary} />
      <FindingList findings={review.findings} show={show} />
      {left > 0 && <p class="soft">The tasks have {count(left, "more step or finding", "more steps and findings")}.</p>}
      <div class="decide">
        {actions.map((action) => (
          <Button key={action.name} kind={action.kind} icon={action.icon} hotkey={action.key ?? ""} onClick={() => perform(action)}>{action.name}<kbd aria-hidden="true">{action.key}</kbd></Button>
        ))}
        {review.applied && <span class="badge">applied</span>}
        {!review.applied && run.head && review.branch === null && <span class="badge">branch deleted</span>}
        {opened.map(({ url, number }) => <p key={url}><Outside to={url}>PR #{number}</Outside></p>)}
      </div>
    </section>
  );
}
