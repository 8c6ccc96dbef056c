using Microsoft.AspNetCore.Http;

namespace Hhs.Hosting;

/// <summary>The cookie logins that the app has signed out on this instance. Source: docs/protocol/login.md#logout.</summary>
/// <remarks>
/// A logout closes the login's sockets. The login is remembered, because its page dials again before the browser has deleted the cookie.
/// A marker cookie tells the pages that this instance cannot reach: those that are closed, offline, or connected to another instance.
/// Any thread may call this class. A login is named by <see cref="CookieStamps.IdOf"/>, and null stands for a login without a cookie.
/// </remarks>
internal sealed class CookieLogouts
{
    private readonly Lock _lock = new();
    private readonly HashSet<string> _ended = [];
    private readonly Queue<string> _oldestFirst = [];
    private readonly Dictionary<string, List<CancellationTokenSource>> _sockets = [];

    public static void SetMarker(HttpContext http) =>
        http.Response.Cookies.Append(Marker, "1", new() { MaxAge = MarkerLife, SameSite = SameSiteMode.Lax, IsEssential = true });

    /// <summary>Call it for a request with a valid login. If that request has the marker, the login has begun after the logout.</summary>
    public static void DeleteMarker(HttpContext http)
    {
        if (http.Request.Cookies.ContainsKey(Marker)) http.Response.Cookies.Delete(Marker);
    }

    public void End(string login)
    {
        lock (_lock)
        {
            if (_ended.Add(login)) _oldestFirst.Enqueue(login);
            if (_ended.Count > EndedMax) _ended.Remove(_oldestFirst.Dequeue());
            foreach (var socket in _sockets.GetValueOrDefault(login, [])) _ = socket.CancelAsync();
        }
    }

    public bool HasEnded(string? login)
    {
        lock (_lock) return login is not null && _ended.Contains(login);
    }

    /// <summary>Runs a socket, and cancels <paramref name="end"/> if its login has ended, or when it does.</summary>
    public async Task RunUntilLogoutAsync(string? login, CancellationTokenSource end, Func<CancellationToken, Task> run)
    {
        if (login is not null) Add(login, end);
        try
        {
            if (HasEnded(login)) await end.CancelAsync().ConfigureAwait(false);
            await run(end.Token).ConfigureAwait(false);
        }
        finally
        {
            if (login is not null) Remove(login, end);
        }
    }

    private void Add(string login, CancellationTokenSource socket)
    {
        lock (_lock) _sockets[login] = [.. _sockets.GetValueOrDefault(login, []), socket];
    }

    private void Remove(string login, CancellationTokenSource socket)
    {
        lock (_lock)
        {
            _sockets[login].Remove(socket);
            if (_sockets[login].Count == 0) _sockets.Remove(login);
        }
    }

    private const string Marker = "hhs-logout";   // login.js reads it.
    private const int EndedMax = 10_000;
    private static readonly TimeSpan MarkerLife = TimeSpan.FromDays(400);   // Browsers allow no more.
}
