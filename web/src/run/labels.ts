// What people read in place of the id of a task.
import type { Task } from "../api/types";

export type Labelled = Pick<Task, "id" | "label">[];

export const nameOf = (task: Task): string => task.label ?? task.name;
export const labelOf = (tasks: Labelled, id: string): string => tasks.find((task) => task.id === id)?.label ?? id;
