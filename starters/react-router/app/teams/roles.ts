export const roles = ["member", "admin", "owner"] as const;

export type Role = (typeof roles)[number];

export const atLeast = (role: Role, needed: Role): boolean => roles.indexOf(role) >= roles.indexOf(needed);

/** Nobody can grant a role above their own. */
export const grantableBy = (role: Role): Role[] => roles.filter((other) => atLeast(role, other));
