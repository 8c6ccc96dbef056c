using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;
using Hhs.Actors.Telemetry;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting;

/// <summary>Applies <see cref="HhsLoginOptions.DailyBytesMax"/> on one instance: it finds each device's <see cref="QuotaAccount"/>.</summary>
/// <remarks>An object counts its entries on the instance where it is loaded, which need not have the device's socket. Any thread may call this class.</remarks>
internal sealed partial class WriteQuota(IServiceProvider services) : IWriteQuota
{
    private readonly ConcurrentDictionary<KeyId, QuotaAccount> _byDevice = new();
    private readonly ConcurrentDictionary<ContentHash, QuotaAccount> _byUser = new();
    private long _cachedDay;

    public bool IsEnabled => Served.Callback is not null;

    public long BytesMax => Users.Options.DailyBytesMax;

    /// <summary>The number of the current day in UTC.</summary>
    public long Today => Users.Time.GetUtcNow().UtcTicks / TimeSpan.TicksPerDay;

    private HhsUsers Users => field ??= services.GetRequiredService<HhsUsers>();

    private ServedObjects Served => field ??= services.GetRequiredService<ServedObjects>();

    public IQuotaAccount? Find(KeyId device, IJournal journal)
    {
        if (!IsEnabled) return null;
        ForgetEarlierDays();
        if (_byDevice.TryGetValue(device, out var account)) return account;
        var records = new LoginRecords(journal);
        // A connected device has no owner on record after a copy of it has signed out.
        if ((records.OwnerOf(device) ?? Users.UserOf(device)) is not { } user) return null;
        return _byDevice[device] = _byUser.GetOrAdd(user, _ => new(user, records, this));
    }

    /// <summary>Tells a device that its entries of an object must wait.</summary>
    public void Report(KeyId device, ContentHash objectId) => Users.Report(new(device, "", CheckOutcome.OverQuota, objectId.ToBytes()));

    /// <summary>Tells the operator that a user has reached the limit.</summary>
    public void ReportToOperator(string user)
    {
        Exceeded.Add(1);
        LogExceeded(services.GetRequiredService<ILogger<HhsUsers>>(), user, BytesMax);
    }

    // So memory holds only the users who have written today.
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

    private static readonly Counter<long> Exceeded = HhsMeter.Instance.CreateCounter<long>(
        "hhs.quota.exceeded", "{user}", "Users who have reached the daily limit for written bytes. Each counts once a day.");
}
