export function TrySample() {
  return (
    <form method="post" action="/dev/sign-in">
      <button type="submit" className="plain">
        Try it with sample data
      </button>
    </form>
  );
}
