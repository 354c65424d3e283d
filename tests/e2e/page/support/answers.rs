//! Replaces answers of the real cluster by those of another server.

use crate::support::browser::Browser;

/// From the next page on, passes each request to the JavaScript function `answer(method, path, real, turn, hasToken)`, whose
/// body is `answered`. It returns nothing to keep the real answer, or `{status, json}`, or `{status, body}` for a text.
/// `real()` returns the node's answer as JSON. Tests change the behaviour through `sessionStorage.turn`, and
/// `window.asked` counts the requests by method and path.
pub async fn answer_with(browser: &Browser, answered: &str) {
    let script = format!(
        "const send = window.fetch;
         const answer = async (method, path, real, turn, hasToken) => {{ {answered} }};
         window.asked = {{}};
         window.fetch = async (request, ...rest) => {{
             const url = new URL(request.url ?? request, location.href);
             const method = request.method ?? rest[0]?.method ?? 'GET';
             if (url.origin === location.origin) return send(request, ...rest);
             const what = `${{method}} ${{url.pathname}}`;
             let sent;
             const real = async () => {{
                 sent ??= await send(request, ...rest);
                 return await sent.clone().json().catch(() => null);
             }};
             const hasToken = new Headers(request.headers ?? rest[0]?.headers).has('Authorization');
             const given = await answer(method, url.pathname, real, sessionStorage.turn ?? '', hasToken);
             asked[what] = (asked[what] ?? 0) + 1;
             if (!given) return sent ?? send(request, ...rest);
             const headers = {{'Content-Type': 'application/json'}};
             const body = 'json' in given ? JSON.stringify(given.json) : given.body ?? null;
             return new Response(body, {{status: given.status ?? 200, headers}});
         }};"
    );
    browser.before_every_page(&script).await;
}

/// Sets the value that the function of [`answer_with`] reads to select its answers.
pub async fn turn(browser: &Browser, turn: &str) {
    browser.run(&format!("sessionStorage.turn = '{turn}'")).await;
}

/// Waits for `times` more requests whose method and path begin with `what`.
pub async fn wait_until_asked(browser: &Browser, what: &str, times: u32) {
    let count = format!(
        "Object.entries(asked).filter(([name]) => name.startsWith('{what}')).reduce((sum, [, count]) => sum + count, 0)"
    );
    let before = browser.run(&format!("return {count}")).await;
    browser.wait_for(what, &format!("return {count} >= {before} + {times}")).await;
}
