using System.Globalization;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;

namespace Hhs.Hosting;

/// <summary>Records the time and an id of the sign-in in each of the app's authentication cookies. Source: docs/protocol/security.md#renewed-cookies.</summary>
/// <remarks>
/// <para>Renewing a cookie overwrites <c>IssuedUtc</c> and can replace the claims.
/// The custom items of the authentication ticket survive, so the time is stored as such an item.</para>
/// <para>This class adds the item whenever a ticket is written or read. So a cookie from an earlier release gets the item before its next renewal.
/// A handler for cookie events would be unreliable, because an app can replace it.</para>
/// </remarks>
internal sealed class CookieStamps : IValidateOptions<CookieAuthenticationOptions>
{
    /// <summary>Returns the time of the sign-in, or null if the ticket is not from a cookie.</summary>
    public static DateTimeOffset? TimeOf(AuthenticationTicket ticket) =>
        DateTimeOffset.TryParseExact(ticket.Properties.GetString(Key), "r", CultureInfo.InvariantCulture, DateTimeStyles.None, out var time) ? time : null;

    /// <summary>Returns an id that all renewals of a cookie share, or null if the ticket is not from a cookie.</summary>
    /// <remarks>A cookie from an earlier release has no id. Its time and its first claim, which usually names the user, stand in.</remarks>
    public static string? IdOf(AuthenticationTicket ticket) => ticket.Properties.GetString(Key) is { } time
        ? ticket.Properties.GetString(IdKey) ?? $"{time} {ticket.Principal.Claims.FirstOrDefault()?.Value}"
        : null;

    // Wraps the cookie's ticket format and session store, so that they record the sign-in, and its manager, so that it reports a sign-out.
    // The framework and apps set these options in PostConfigure.
    // Options validation is used as the hook, because it is the only step that runs after every PostConfigure.
    public ValidateOptionsResult Validate(string? name, CookieAuthenticationOptions options)
    {
        if (options.TicketDataFormat is { } format and not StampingFormat) options.TicketDataFormat = new StampingFormat(format);
        if (options.SessionStore is { } store and not StampingTicketStore) options.SessionStore = new StampingTicketStore(store);
        if (options.CookieManager is { } manager and not LogoutCookieManager) options.CookieManager = new LogoutCookieManager(manager, name!);
        return ValidateOptionsResult.Skip;
    }

    // For a ticket that is written. If it has no stamp yet, it is from a sign-in, and not from a renewal.
    private static AuthenticationTicket StampNew(AuthenticationTicket ticket)
    {
        var stamped = Stamp(ticket);
        if (stamped != ticket) stamped.Properties.SetString(IdKey, RandomNumberGenerator.GetHexString(IdLength));
        return stamped;
    }

    // Returns the ticket with its sign-in time added as an item.
    // The ticket is copied instead of modified, because a session store can share one ticket between requests.
    private static AuthenticationTicket Stamp(AuthenticationTicket ticket)
    {
        if (ticket.Properties.Items.ContainsKey(Key) || ticket.Properties.IssuedUtc is not { } issued) return ticket;
        var properties = ticket.Properties.Clone();
        properties.SetString(Key, issued.ToString("r", CultureInfo.InvariantCulture));
        return new(ticket.Principal, properties, ticket.AuthenticationScheme);
    }

    private sealed class StampingFormat(ISecureDataFormat<AuthenticationTicket> inner) : ISecureDataFormat<AuthenticationTicket>
    {
        public string Protect(AuthenticationTicket data) => inner.Protect(StampNew(data));

        public string Protect(AuthenticationTicket data, string? purpose) => inner.Protect(StampNew(data), purpose);

        public AuthenticationTicket? Unprotect(string? text) => inner.Unprotect(text) is { } ticket ? Stamp(ticket) : null;

        public AuthenticationTicket? Unprotect(string? text, string? purpose) => inner.Unprotect(text, purpose) is { } ticket ? Stamp(ticket) : null;
    }

    private sealed class StampingTicketStore(ITicketStore inner) : ITicketStore
    {
        public Task<string> StoreAsync(AuthenticationTicket ticket) => inner.StoreAsync(StampNew(ticket));

        public Task<string> StoreAsync(AuthenticationTicket ticket, CancellationToken cancel) => inner.StoreAsync(StampNew(ticket), cancel);

        public Task<string> StoreAsync(AuthenticationTicket ticket, HttpContext http, CancellationToken cancel) =>
            inner.StoreAsync(StampNew(ticket), http, cancel);

        public Task RenewAsync(string key, AuthenticationTicket ticket) => inner.RenewAsync(key, StampNew(ticket));

        public Task RenewAsync(string key, AuthenticationTicket ticket, CancellationToken cancel) => inner.RenewAsync(key, StampNew(ticket), cancel);

        public Task RenewAsync(string key, AuthenticationTicket ticket, HttpContext http, CancellationToken cancel) =>
            inner.RenewAsync(key, StampNew(ticket), http, cancel);

        public Task<AuthenticationTicket?> RetrieveAsync(string key) => StampAsync(inner.RetrieveAsync(key));

        public Task<AuthenticationTicket?> RetrieveAsync(string key, CancellationToken cancel) => StampAsync(inner.RetrieveAsync(key, cancel));

        public Task<AuthenticationTicket?> RetrieveAsync(string key, HttpContext http, CancellationToken cancel) =>
            StampAsync(inner.RetrieveAsync(key, http, cancel));

        public Task RemoveAsync(string key) => inner.RemoveAsync(key);

        public Task RemoveAsync(string key, CancellationToken cancel) => inner.RemoveAsync(key, cancel);

        public Task RemoveAsync(string key, HttpContext http, CancellationToken cancel) => inner.RemoveAsync(key, http, cancel);

        private static async Task<AuthenticationTicket?> StampAsync(Task<AuthenticationTicket?> retrieved) =>
            await retrieved.ConfigureAwait(false) is { } ticket ? Stamp(ticket) : null;
    }

    private const string Key = "hhs.signed-in", IdKey = "hhs.login";
    private const int IdLength = 24;
}
