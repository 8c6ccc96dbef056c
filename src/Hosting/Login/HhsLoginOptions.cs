using System.Security.Claims;

namespace Hhs.Hosting;

/// <summary>Options of <c>MapHhs</c>. Set them by <c>services.Configure&lt;HhsLoginOptions&gt;</c>.</summary>
public sealed class HhsLoginOptions
{
    /// <summary>Finds the id of a user, which must never change. A login without one is refused.</summary>
    public Func<ClaimsPrincipal, string?> UserId { get; set; } =
        user => user.FindFirstValue(ClaimTypes.NameIdentifier) ?? user.FindFirstValue("sub") ?? user.Identity?.Name;

    /// <summary>Finds when a login began, which <see cref="HhsUsers.RevokeAsync(string, CancellationToken)"/> needs to refuse only earlier logins.</summary>
    /// <remarks>
    /// If it is null or returns null, the time comes from the claim <c>auth_time</c>, then <c>iat</c>, then the authentication scheme.
    /// A cookie is never newer than its sign-in. A revoked user's login without any time is refused.
    /// </remarks>
    public Func<ClaimsPrincipal, DateTimeOffset?>? LoginTime { get; set; }

    /// <summary>Devices of one user. A further one retires the device that was unused longest, and is refused while all are connected.</summary>
    public int DevicesMax { get; set; } = 20;

    /// <summary>Collections that one device can have open, and that one user can make the server create.</summary>
    public int NamesMax { get; set; } = 1000;

    /// <summary>How often the callback is asked again for each open collection.</summary>
    public TimeSpan CheckEvery { get; set; } = TimeSpan.FromMinutes(1);

    /// <summary>A callback that takes longer counts as one that has thrown.</summary>
    public TimeSpan CallbackTimeout { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>The folder with <c>hhs.js</c> and its runtime; null for the files of the package.</summary>
    public string? WebFolder { get; set; }
}
