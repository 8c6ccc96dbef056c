namespace Hhs.Hosting.Tests.Login;

/// <summary>Requests whose cookies and redirects the test handles itself.</summary>
internal static class CookieRequests
{
    public static readonly HttpClient Http = new(new SocketsHttpHandler { UseCookies = false, AllowAutoRedirect = false, PooledConnectionLifetime = default });

    public static Task<HttpResponseMessage> GetAsync(Uri address, string? cookies = null) => SendAsync(HttpMethod.Get, address, cookies);

    public static async Task<HttpResponseMessage> SendAsync(HttpMethod method, Uri address, string? cookies)
    {
        using var request = new HttpRequestMessage(method, address);
        if (cookies is not null) request.Headers.Add("Cookie", cookies);
        return await Http.SendAsync(request);
    }

    /// <summary>The cookies that a response sets, as the value of a Cookie header. Deleted ones are left out.</summary>
    public static string CookiesOf(HttpResponseMessage response) => response.Headers.TryGetValues("Set-Cookie", out var lines)
        ? string.Join("; ", lines.Select(line => line.Split(';')[0]).Where(cookie => !cookie.EndsWith('=')))
        : "";
}
