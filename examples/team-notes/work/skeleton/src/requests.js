export function refuse(status, message) {
  throw Object.assign(new Error(message), { status, expose: true });
}

export function field(values, name, min = 1, max = 200) {
  const value = values?.[name];
  const fits = typeof value === 'string' && value.length >= min && value.length <= max && !value.includes('\0');
  return fits ? value : refuse(400, `${name} needs ${min} to ${max} characters`);
}
