using Hhs.Actors.Collections;
using Hhs.Model.Hashing;
using Hhs.Protocols.Login;

namespace Hhs.Hosting;

/// <summary>Decides whether the device of one socket has sent a restored server all the saved writes that it has.</summary>
/// <remarks>It needs only the heads and receipts that every release sends. Any thread may call this class.</remarks>
internal sealed class DeviceCatchUp(LoginSocket socket, ILoginHost host)
{
    private readonly Lock _lock = new();
    private readonly HashSet<string> _requested = new(StringComparer.Ordinal);   // The names of which the device has a copy.
    private readonly PendingWork _work = new();
    private readonly HashSet<string> _synced = new(StringComparer.Ordinal);
    private readonly Dictionary<string, ContentHash[]> _lacked = new(StringComparer.Ordinal);
    private volatile IReadOnlyDictionary<string, OpenCollection>? _lastOpen;
    private volatile bool _isAhead;

    /// <summary>Whether the device has shown a mark or a receipt that the store lacks. That can also happen after the recovery has ended.</summary>
    public bool IsAhead => _isAhead;

    /// <summary>Whether the device has any copy from an earlier connection.</summary>
    public bool HasCopies { get; private set; }

    /// <summary>The recovery for which the monitor has looked the device up.</summary>
    public DateTimeOffset? NotedFor { get; set; }

    /// <summary>The recovery for which the monitor no longer needs to watch the device.</summary>
    public DateTimeOffset? DoneFor { get; set; }

    /// <summary>Keeps the device from counting as synced, until the result is disposed of.</summary>
    public IDisposable Delay() => _work.Begin();

    public void OnRequested(LoginMessage.Open request)
    {
        if (request.Copy is null) return;
        HasCopies = true;
        lock (_lock)
        {
            if (_requested.Count < host.Options.NamesMax) _requested.Add(request.Name);
        }
    }

    /// <summary>Stops waiting for a collection, until the device requests it again.</summary>
    public void Skip(string name)
    {
        lock (_lock) _requested.Remove(name);
    }

    /// <summary>Stops waiting for those heads of a collection's receipts that the device has never received.</summary>
    public void SetLacked(string name, ContentHash[] heads)
    {
        lock (_lock)
        {
            if (_requested.Contains(name)) _lacked[name] = heads;
        }
    }

    /// <summary>Notes that the device has proved that it has newer data than the store.</summary>
    public void OnProvedAhead() => _isAhead = true;

    /// <summary>Keeps the open collections for a last look, because a device may leave as soon as its writes are saved.</summary>
    public void OnClosing()
    {
        // The queue can still hold other work. That does not matter for a device with copies, because HasSynced requires an answer for each.
        bool isAnswered = IsIdle || (HasCopies && _work.IsEmpty);
        if (!socket.IsClosed && isAnswered) _lastOpen = socket.Collections.ByName;
    }

    /// <summary>Returns true if the store has the saved writes of all the device's copies. It reports the collections that have got some.</summary>
    public bool HasSynced()
    {
        // The queue is read first, so that the collections are those of all answered requests.
        var collections = socket.IsClosed ? _lastOpen : IsIdle ? socket.Collections.ByName : null;
        if (collections is null) return false;
        List<string> remaining;
        lock (_lock) remaining = [.. _requested.Where(name => !_synced.Contains(name))];
        foreach (string name in remaining.Order(StringComparer.Ordinal))
        {
            if (!collections.TryGetValue(name, out var open) || !IsComplete(open)) return false;
            lock (_lock) _synced.Add(name);
        }
        return true;
    }

    private bool IsIdle => socket.Session is { Key: not null, IsBusy: false } && _work.IsEmpty;

    private bool IsComplete(OpenCollection open)
    {
        if (open.Response.Access == Access.None) return true;
        var id = open.Response.Objects[0];
        if (!host.Journal.TryGetSummary(id, out var summary)) return false;
        var announced = socket.Progress.HeadsOf(id);
        bool isEqual = announced is not null && summary.Frontier is { } own && DeviceProgress.HashOf(announced) == DeviceProgress.HashOf(own);
        // New checked writes wait for the recovery's end, so there the receipts tell which writes were saved.
        if (!isEqual && !IsStored(id, announced) && !IsStored(id, AwaitedHeadsOf(open.Request.Name, id))) return false;
        if (_isAhead && host.Journal.TryGetSummary(id, out summary) && summary.EntryCount > open.EntryCount)
            host.Recovery.Report(RecoveryFindingKind.WritesReturned, open.Request.Name, "Devices have sent writes that the restored store lacked.");
        return true;
    }

    private IEnumerable<ContentHash>? AwaitedHeadsOf(string name, ContentHash id)
    {
        var lost = socket.Receipts.LostHeadsOf(id);
        lock (_lock) return lost?.Except(_lacked.GetValueOrDefault(name, []));
    }

    private bool IsStored(ContentHash id, IEnumerable<ContentHash>? heads) => heads is not null && heads.All(head => host.Journal.Contains(id, head));
}
