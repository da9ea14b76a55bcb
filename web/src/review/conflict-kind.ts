import type { Task } from "../api/types";

// Work that is held for a person has the state of a conflict; its error tells them apart.
export function conflictKind(error: Task["error"]): "conflict" | "review" | "test" {
  if (error?.code === "REVIEW_NEEDED") return "review";
  return error?.code === "TEST_REVIEW_NEEDED" ? "test" : "conflict";
}
