using Hhs.Actors.Collections;
using Hhs.Login;

namespace Hhs.Hosting;

/// <summary>Decides whether the device of one socket has sent a restored server all the saved writes that it has.</summary>
/// <remarks>It needs only the heads and receipts that every release sends.</remarks>
internal sealed class DeviceCatchUp(
    DeviceLink link, SocketRecovery recovery, LoginSession session, OpenCollections collections, ProgressTracker progress, SocketReceipts receipts)
{
    private readonly HashSet<string> _requested = new(StringComparer.Ordinal);   // The names of which the device has a copy.
    private readonly HashSet<string> _synced = new(StringComparer.Ordinal);
    private readonly Dictionary<string, ContentHash[]> _lacked = new(StringComparer.Ordinal);
    private IReadOnlyDictionary<string, OpenCollection>? _lastOpen;
    private Task _uploads = Task.CompletedTask;

    /// <summary>Whether the device has any copy from an earlier connection.</summary>
    public bool HasCopies { get; private set; }

    /// <summary>The recovery for which the monitor has looked the device up.</summary>
    public DateTimeOffset? NotedFor { get; set; }

    /// <summary>The recovery for which the monitor no longer needs to watch the device.</summary>
    public DateTimeOffset? DoneFor { get; set; }

    /// <summary>Keeps the device from counting as synced, until an upload has ended.</summary>
    public void WaitFor(Task upload) => _uploads = Task.WhenAll(_uploads, upload);

    public void OnRequested(LoginMessage.Open request)
    {
        if (request.Copy is null) return;
        HasCopies = true;
        if (_requested.Count < link.Host.Options.NamesMax) _requested.Add(request.Name);
    }

    /// <summary>Stops waiting for a collection, until the device requests it again.</summary>
    public void Skip(string name) => _requested.Remove(name);

    /// <summary>Stops waiting for those heads of a collection's receipts that the device has never received.</summary>
    public void SetLacked(string name, ContentHash[] heads)
    {
        if (_requested.Contains(name)) _lacked[name] = heads;
    }

    /// <summary>Keeps the open collections for a last look, because a device may leave as soon as its writes are saved.</summary>
    public void OnClosed(IReadOnlyDictionary<string, OpenCollection> open)
    {
        // The queue can still hold other work. That does not matter for a device with copies, because HasSynced requires an answer for each.
        if (IsIdle || (HasCopies && _uploads.IsCompleted)) _lastOpen = open;
    }

    /// <summary>Returns true if the store has the saved writes of all the device's copies. It reports the collections that have got some.</summary>
    public bool HasSynced()
    {
        link.Loop.AssertCurrent();
        if (link.IsClosed ? _lastOpen is null : !IsIdle) return false;
        foreach (string name in _requested.Except(_synced).Order(StringComparer.Ordinal))
        {
            if (!(_lastOpen ?? collections.ByName).TryGetValue(name, out var open) || !IsComplete(open)) return false;
            _synced.Add(name);
        }
        return true;
    }

    private bool IsIdle => link.Key is not null && !session.IsBusy && _uploads.IsCompleted;

    private bool IsComplete(OpenCollection open)
    {
        if (open.Response.Access == Access.None) return true;
        var id = open.Response.Objects[0];
        if (!link.Host.Journal.TryGetSummary(id, out var summary)) return false;
        var announced = progress.HeadsOf(id);
        bool isEqual = announced is not null && summary.Frontier is { } own && DeviceProgress.HashOf(announced) == DeviceProgress.HashOf(own);
        // In a checked collection, the device's heads can include new writes, which the recovery pauses. There it is enough to have its receipts' heads.
        if (!isEqual && !IsStored(id, announced) && !IsStored(id, AwaitedHeadsOf(open.Request.Name, id))) return false;
        if (recovery.IsAhead && link.Host.Journal.TryGetSummary(id, out summary) && summary.EntryCount > open.EntryCount)
            link.Host.Recovery.Report(RecoveryFindingKind.WritesReturned, open.Request.Name, "Devices have sent writes that the restored store lacked.");
        return true;
    }

    private IEnumerable<ContentHash>? AwaitedHeadsOf(string name, ContentHash id) => receipts.LostHeadsOf(id)?.Except(_lacked.GetValueOrDefault(name, []));

    private bool IsStored(ContentHash id, IEnumerable<ContentHash>? heads) => heads is not null && heads.All(head => link.Host.Journal.Contains(id, head));
}
