/** Sends a request to the app's own server, as a customer. */
export async function api(user, method, path, body) {
  const request = { method, headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) };
  const response = await fetch(`${path}?${new URLSearchParams({ user })}`, request);
  if (!response.ok) throw new Error(`${path}: status ${response.status}`);
  return response.json();
}
