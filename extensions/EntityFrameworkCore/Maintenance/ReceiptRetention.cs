using Hhs.Hosting;
using Hhs.Replicas;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Hhs.EntityFrameworkCore;

/// <summary>Says which receipts and marks are older than <c>KeepReceipts</c>. Only time in which the app runs counts.</summary>
/// <remarks>Devices cannot send their writes during an outage, so those writes still need the receipts and marks afterwards.</remarks>
internal sealed partial class ReceiptRetention(RowFamily family)
{
    private readonly Lock _lock = new();
    private RetentionPeriod? _period;

    /// <summary>Receipts and marks from before this time have expired. It is <see cref="DateTime.MinValue"/> while none has.</summary>
    public DateTime Cutoff { get; private set; }

    /// <summary>Reads the clock, and returns false if nothing has expired. Call it every minute.</summary>
    public async Task<bool> AdvanceAsync(CancellationToken cancel)
    {
        var keep = family.Definition.KeepReceipts;
        if (keep == TimeSpan.MaxValue) return false;
        var node = await family.Services.GetRequiredService<HostedNode>().NodeAsync(cancel).ConfigureAwait(false);
        lock (_lock)
        {
            _period ??= new(node.Journal, $"rows/{family.Name}", keep, PauseMax);
            _period.Advance(family.Clock.GetUtcNow());
            Cutoff = _period.Cutoff?.UtcDateTime ?? DateTime.MinValue;
            return _period.Cutoff is not null;
        }
    }

    public void LogDeletion(int count, string kind)
    {
        if (count > 0) LogDeleted(family.Log, count, kind, family.Name, Cutoff);
    }

    [LoggerMessage(152, LogLevel.Information, "{Count} {Kind} of '{Family}' are deleted, because they are from before {Cutoff:u} (KeepReceipts).")]
    private static partial void LogDeleted(ILogger log, int count, string kind, string family, DateTime cutoff);

    private static readonly TimeSpan PauseMax = TimeSpan.FromMinutes(10);
}
