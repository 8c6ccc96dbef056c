using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Hhs.Actors;
using Hhs.Actors.Journal;
using Hhs.Actors.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting;

/// <summary>Applies the users' limits on one instance: it finds each device's <see cref="QuotaAccount"/>, and reports who has reached a limit.</summary>
/// <remarks>An object counts its entries on the instance where it is loaded, which need not have the device's socket. Any thread may call this class.</remarks>
internal sealed partial class WriteQuota(IServiceProvider services) : IWriteQuota
{
    private readonly ConcurrentDictionary<KeyId, QuotaAccount> _byDevice = new();
    private readonly ConcurrentDictionary<ContentHash, QuotaAccount> _byUser = new();
    private long _cachedDay;

    public bool IsEnabled => Served.Callback is not null;

    public long BytesMax => Users.Options.DailyBytesMax;

    public long MergeBytesMax => Users.Options.MergeBytesMax;

    /// <summary>The number of the current day in UTC.</summary>
    public long Today => Users.Time.GetUtcNow().UtcTicks / TimeSpan.TicksPerDay;

    /// <summary>The bytes that one user may send after a restore, beside her daily quota. The bound is for a client that passes new data off as lost.</summary>
    public long ReturnedBytesMax => long.CreateSaturating((Int128)BytesMax * ReturnedQuotas);

    /// <summary>A number for the latest recovery, or null if no lost data is expected.</summary>
    public long? RecentRecovery => Users.Recovery?.Policy.ExpectsLostDataSince(Users.Time.GetUtcNow())?.UtcTicks;

    private HhsUsers Users => field ??= services.GetRequiredService<HhsUsers>();

    private ILogger Log => services.GetRequiredService<ILogger<HhsUsers>>();

    private ServedObjects Served => field ??= services.GetRequiredService<ServedObjects>();

    public IQuotaAccount? Find(KeyId device, IJournal journal)
    {
        if (!IsEnabled) return null;
        ForgetEarlierDays();
        if (_byDevice.TryGetValue(device, out var account)) return account;
        // Two stores can have the same device key, for example after a backup was restored on another phone. If one signs out, the server deletes
        // the record of the key's user, although the other may still be connected. Its socket then tells the user.
        if ((new LoginRecords(journal).OwnerOf(device) ?? Users.UserOf(device)) is not { } user) return null;
        return _byDevice[device] = _byUser.GetOrAdd(user, _ => new(user, journal, this));
    }

    /// <summary>Tells a device that its entries of an object must wait.</summary>
    public void Report(KeyId device, ContentHash objectId) => Users.Report(new(device, "", CheckOutcome.OverQuota, objectId.ToBytes()));

    /// <summary>Tells the operator that a user has reached the limit.</summary>
    public void ReportToOperator(ContentHash user, LoginRecords records)
    {
        Exceeded.Add(1);
        LogExceeded(Log, records.DescribeUser(user, Users.Options.UserId), BytesMax);
    }

    /// <summary>Tells a device that its merge in an object must wait.</summary>
    public void ReportMerges(KeyId device, ContentHash objectId) => Users.Report(new(device, "", CheckOutcome.OverMergeLimit, objectId.ToBytes()));

    /// <summary>Tells the operator that a user has reached the limit for merges.</summary>
    public void ReportMergesToOperator(ContentHash user, ContentHash objectId, LoginRecords records) =>
        LogMergesExceeded(Log, records.DescribeUser(user, Users.Options.UserId), MergeBytesMax, records.NameOf(objectId) ?? $"{objectId}");

    // Drops the accounts when a new day begins, so that memory holds only the users who have written today.
    private void ForgetEarlierDays()
    {
        long today = Today;
        if (Volatile.Read(ref _cachedDay) == today) return;
        long last = Interlocked.Exchange(ref _cachedDay, today);
        if (last == today || last == 0) return;
        _byUser.Clear();
        _byDevice.Clear();
    }

    [LoggerMessage(20, LogLevel.Warning, "The user {User} has written {DailyBytesMax} bytes today, which is HhsLoginOptions.DailyBytesMax. "
        + "Further writes stay on the user's devices until midnight UTC")]
    private static partial void LogExceeded(ILogger log, string user, long dailyBytesMax);

    [LoggerMessage(21, LogLevel.Warning, "The merges of the user {User} take {MergeBytesMax} bytes of memory, which is HhsLoginOptions.MergeBytesMax. "
        + "A further one in '{Name}' stays on the user's device, which may run a modified client. Forgetting the history frees that memory")]
    private static partial void LogMergesExceeded(ILogger log, string user, long mergeBytesMax, string name);

    private const int ReturnedQuotas = 32;

    private static readonly Counter<long> Exceeded = HhsMeter.Instance.CreateCounter<long>(
        "hhs.quota.exceeded", "{user}", "Users who have reached the daily limit for written bytes. Each counts once a day.");
}
