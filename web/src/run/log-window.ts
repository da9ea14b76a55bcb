// A window of a log that may be far larger than memory: whole lines, with the bytes that they begin and end at.
const MOST_CHARACTERS = 24 << 20;
const MOST_LINES = 500_000; // a page can be only so high

export class LogText {
  lines: string[] = [];
  rest = ""; // a line that is not complete yet
  begin = 0; // offset of the first byte that is here
  end = 0; // offset after the last one
  private characters = 0;

  reset(offset: number): void {
    this.lines = [];
    this.rest = "";
    this.begin = offset;
    this.end = offset;
    this.characters = 0;
  }

  // What follows. Gives how many lines were dropped at the front to make room.
  append(text: string, end: number): number {
    const lines = (this.rest + text).split("\n");
    this.rest = lines.pop() ?? "";
    for (const line of lines) this.lines.push(line);
    this.characters += text.length;
    this.end = end;
    let dropped = 0;
    while (dropped < this.lines.length - 1 && (this.characters > MOST_CHARACTERS || this.lines.length - dropped > MOST_LINES)) {
      const line = this.lines[dropped] ?? "";
      this.characters -= line.length + 1;
      this.begin += new TextEncoder().encode(line).length + 1;
      dropped += 1;
    }
    if (dropped > 0) this.lines.splice(0, dropped);
    return dropped;
  }

  // What came before; it ends where the window begins. Gives how many lines came in.
  prepend(text: string, begin: number): number {
    const lines = text.split("\n");
    const half = lines.pop() ?? ""; // the window may begin within a line
    if (half !== "" && this.lines.length > 0) this.lines[0] = half + (this.lines[0] ?? "");
    else if (half !== "") this.rest = half + this.rest;
    this.lines = lines.concat(this.lines);
    this.characters += text.length;
    this.begin = begin;
    return lines.length;
  }

  get size(): number {
    return this.lines.length + (this.rest === "" ? 0 : 1);
  }
  line(index: number): string {
    return this.lines[index] ?? this.rest;
  }
}
