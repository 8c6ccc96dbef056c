using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting;

/// <summary>Reports the sign-outs of one cookie scheme to <see cref="CookieLogouts"/>.</summary>
/// <remarks>Each sign-out deletes the cookie through this class. A handler for cookie events would be unreliable, because an app can replace it.</remarks>
internal sealed class LogoutCookieManager(ICookieManager inner, string scheme) : ICookieManager
{
    public string? GetRequestCookie(HttpContext context, string key) => inner.GetRequestCookie(context, key);

    // An app that signs out and in again within one request only replaces the cookie, and may keep its login.
    public void AppendResponseCookie(HttpContext context, string key, string? value, CookieOptions options)
    {
        inner.AppendResponseCookie(context, key, value, options);
        context.Items.Remove(this);
    }

    public void DeleteCookie(HttpContext context, string key, CookieOptions options)
    {
        inner.DeleteCookie(context, key, options);
        bool hasMapHhs = context.RequestServices.GetRequiredService<ServedObjects>().Callback is not null;
        if (hasMapHhs && context.Items.TryAdd(this, null)) context.Response.OnStarting(() => ReportAsync(context));
    }

    // The scheme's handler still has the ticket that it has read from the request.
    private async Task ReportAsync(HttpContext http)
    {
        if (!http.Items.ContainsKey(this)) return;
        var result = await http.AuthenticateAsync(scheme).ConfigureAwait(false);
        if (result.None) return;
        CookieLogouts.SetMarker(http);
        if (result.Ticket is { } ticket && CookieStamps.IdOf(ticket) is { } login) http.RequestServices.GetRequiredService<HhsUsers>().Logouts.End(login);
    }
}
