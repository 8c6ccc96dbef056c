using System.Security.Claims;

namespace Hhs.Hosting;

/// <summary>Options of <c>MapHhs</c>. Set them with <c>services.Configure&lt;HhsLoginOptions&gt;</c>.</summary>
public sealed class HhsLoginOptions
{
    private TimeSpan? _recoveryTimeout;
    private bool _wasRecoveryTimeoutRead;

    /// <summary>Returns the id of a user, which must never change. A login without an id is refused.</summary>
    public Func<ClaimsPrincipal, string?> UserId { get; set; } =
        user => user.FindFirstValue(ClaimTypes.NameIdentifier) ?? user.FindFirstValue("sub") ?? user.Identity?.Name;

    /// <summary>
    /// Returns the time when a login began. <see cref="HhsUsers.RevokeAsync(string, CancellationToken)"/> needs this time to refuse the
    /// user's existing logins but accept later ones.
    /// </summary>
    /// <remarks>
    /// If this function is null or returns null, the time comes from the claim <c>auth_time</c>, else from <c>iat</c>, else from the authentication scheme.
    /// For a cookie, that time is never later than the original sign-in, even after a renewal.
    /// Once a user has been revoked, a login without any time is refused.
    /// </remarks>
    public Func<ClaimsPrincipal, DateTimeOffset?>? LoginTime { get; set; }

    /// <summary>The maximum number of devices per user. A further device replaces the least recently used one, or is refused if all are connected.</summary>
    public int DevicesMax { get; set; } = 20;

    /// <summary>The maximum number of collections that one device can have open at a time. Closing a collection frees its place.</summary>
    public int NamesMax { get; set; } = 1000;

    /// <summary>
    /// The maximum number of collections that one user can make the server create, or null for <see cref="NamesMax"/>.
    /// Collections that your own code creates, or that <see cref="HhsBuilder.Keep"/> lists, do not count.
    /// </summary>
    public int? CreatedMax { get; set; }

    /// <summary>
    /// The maximum number of bytes that one user's devices can add to the store in a day, including attachments. The default is 2 GiB.
    /// Further writes stay unsaved on the devices until midnight UTC.
    /// </summary>
    /// <remarks>A restart can forget a 64th of it, and each further node of a cluster can let a user exceed it by that much.</remarks>
    public long DailyBytesMax { get; set; } = 2L << 30;

    /// <summary>
    /// The maximum memory, in bytes, that one user's merges of many concurrent branches can take in all collections together. The default is 32 MiB.
    /// Further such writes stay unsaved on the devices. The count has no daily reset. See docs/protocol/security.md#memory.
    /// </summary>
    public long MergeBytesMax { get; set; } = 32L << 20;

    /// <summary>
    /// Makes a device erase its copy of a collection when the access callback denies all access to it, and all its copies when its login is revoked.
    /// A callback that fails and a login that expires erase nothing.
    /// The user's own unsaved writes stay in the device's list of rejected writes.
    /// </summary>
    public bool WipeOnLostAccess { get; set; }

    /// <summary>The interval at which the access callback is called again for each open collection.</summary>
    /// <remarks>You can raise it if your app calls <c>RefreshAsync</c> after each change of rights.</remarks>
    public TimeSpan CheckEvery { get; set; } = TimeSpan.FromMinutes(1);

    /// <summary>The time limit of the access callback, and of each call of a check. A slower call is treated as if it had thrown an exception.</summary>
    /// <remarks>If a check ignores its <c>CancellationToken</c>, the next call can start while it still runs.</remarks>
    public TimeSpan CallbackTimeout { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>The longest time for which a restored server waits for its recently active devices. The default is 12 hours.</summary>
    /// <remarks>Only time in which the server runs counts. Meanwhile, erasing, ends of rights and the feed wait. See docs/server/restore.md.</remarks>
    public TimeSpan RecoveryTimeout
    {
        get
        {
            _wasRecoveryTimeoutRead = true;
            return _recoveryTimeout ?? DefaultRecoveryTimeout;
        }
        set
        {
            // The configuration binder reads a property that has no key, and writes its value back. The app has not set it then.
            bool isWrittenBack = _wasRecoveryTimeoutRead && _recoveryTimeout is null && value == DefaultRecoveryTimeout;
            _wasRecoveryTimeoutRead = false;
            if (!isWrittenBack) _recoveryTimeout = value;
        }
    }

    /// <summary>The longest time for which a restored server holds new checked writes. It counts from the first write that has to wait.</summary>
    /// <remarks>
    /// Null means 15 minutes. If you have set <see cref="RecoveryTimeout"/>, null means that the writes wait until the recovery ends.
    /// After this time, your check can see data that lacks the saved writes of a missing device. The report names the items if those writes return.
    /// </remarks>
    public TimeSpan? RecoveryWriteTimeout { get; set; }

    /// <summary>The folder with <c>hhs.js</c> and its runtime, or null to use the files of the package.</summary>
    public string? WebFolder { get; set; }

    /// <summary>The number of closed collections in which a device keeps its right.</summary>
    internal int ClosedRightsMax { get; set; } = 200;

    internal TimeSpan EffectiveWriteTimeout => RecoveryWriteTimeout ?? (_recoveryTimeout is null ? DefaultWriteTimeout : Timeout.InfiniteTimeSpan);

    private static readonly TimeSpan DefaultRecoveryTimeout = TimeSpan.FromHours(12), DefaultWriteTimeout = TimeSpan.FromMinutes(15);
}
