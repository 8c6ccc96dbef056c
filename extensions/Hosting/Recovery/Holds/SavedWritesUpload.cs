using Hhs.Actors.Objects;
using Hhs.Login;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting;

/// <summary>During a recovery, takes the lost saved writes of a checked collection from a device that has no access to it.</summary>
/// <remarks>
/// The device must show a receipt for entries that the store lacks. It gets no data, and the paused check admits only the entries below a receipt.
/// A collection without a check has no receipts, so its saved writes could not be told from new ones.
/// </remarks>
internal sealed partial class SavedWritesUpload(DeviceLink link, ShownReceipts receipts, OpenCollections collections)
{
    // The device repeats its requests, but must not delay the recovery's end again and again.
    private readonly HashSet<string> _started = new(StringComparer.Ordinal);

    /// <summary>Starts the upload if the device has lost writes. It does not block.</summary>
    public void Start(LoginMessage.Open request)
    {
        var shown = receipts.Peek(request.Name);
        if (shown.Count == 0 || link.Host.RegistrationOf(request.Name) is not { IsChecked: true }) return;
        if (_started.Count >= link.Host.Options.NamesMax || !_started.Add(request.Name)) return;
        var delay = link.Host.Recovery.DelayEnd();
        _ = link.Loop.RunAsync(async () =>
        {
            try
            {
                using (delay) await RunAsync(request.Name, shown).On(link.Loop);
            }
            catch (Exception failure)
            {
                _started.Remove(request.Name);
                if (!link.HasEnded) LogFailure(link.Host.Log, failure, link.UserId);
            }
        });
    }

    private async Task RunAsync(string name, IReadOnlyList<LoginMessage.Receipt> shown)
    {
        var collection = await link.Host.FindAsync(name).On(link.Loop);
        var (id, issuer) = (collection.Id ?? link.Host.IdOf(name, collection.Generation), new ReceiptIssuer(link.Host.TokenKey));
        var heads = Position.Of([.. shown.Where(receipt => issuer.Verify(id, receipt)).SelectMany(receipt => receipt.Heads).Distinct()]);
        if (IsStored(id, heads)) return;
        // The receipt proves that the collection has existed.
        if (collection.Id is null) collection = await link.Host.CreateForDeviceAsync(name).On(link.Loop);
        if (collection.Id != id || collection.Permissions is not { } permissions) return;

        var handle = await link.Host.OpenAsync(id).On(link.Loop);
        var receipt = new ObjectProtocol.ShowReceipt(link.Device.Key, heads);
        await handle.SendAsync<ObjectProtocol.Applied>(receipt, CancellationToken.None).On(link.Loop);
        string[] topics = [.. new[] { id, permissions }.Distinct().Select(each => each.ToString())];
        collections.BeginUpload(topics);
        try
        {
            await WaitAsync(id, heads).On(link.Loop);
        }
        finally
        {
            collections.EndUpload(topics);
        }
    }

    // A receipt precedes its entries, so the device may lack some of the heads. The wait therefore also ends when the log stops growing.
    private async Task WaitAsync(ContentHash id, Position heads)
    {
        var (count, grownAt) = (0L, link.Host.Elapsed);
        while (!link.HasEnded && link.Host.Recovery.Policy.HoldsAccessChanges && link.Host.Elapsed - grownAt < IdleTimeout && !IsStored(id, heads))
        {
            if (link.Host.Journal.TryGetSummary(id, out var summary) && summary.EntryCount > count) (count, grownAt) = (summary.EntryCount, link.Host.Elapsed);
            await link.Host.DelayAsync(PollInterval).On(link.Loop);
        }
    }

    private bool IsStored(ContentHash id, Position heads) => heads.All(head => link.Host.Journal.Contains(id, head));

    [LoggerMessage(31, LogLevel.Warning, "A device of the user '{UserId}' has no access, and cannot send its saved writes now")]
    private static partial void LogFailure(ILogger log, Exception failure, string? userId);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100), IdleTimeout = TimeSpan.FromSeconds(10);
}
