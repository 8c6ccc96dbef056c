using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Loop;
using Hhs.Peer;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Keeps the collections that the server lists on this device: it opens new names, and closes the names that have left a list.</summary>
/// <remarks>
/// <para>
/// The inputs are the server's lists, and the changes of each collection's sync state.
/// The outputs are requests to open and to close, and the <see cref="KeptNames"/> of each family. The lists are stored, so they also work offline.
/// </para>
/// <para>
/// Only a few new collections are downloaded at a time, so that the first are usable while the others arrive.
/// A name is closed only while it is online, and has neither unsaved nor rejected writes. A name that was never listed is left alone.
/// </para>
/// <para>All state belongs to the event loop. Only the asynchronous methods may be called on other threads.</para>
/// </remarks>
internal sealed class KeptCollections(CollectionTable collections, ServerLink link, OpenObjects objects, SyncStateTracker states, CollectionCloser closer)
{
    private readonly Dictionary<string, KeptFamily> _families = KeptFamily.ReadAll(objects.Journal).ToDictionary(family => family.Name);
    // The following fields describe the current connection.
    private readonly Dictionary<string, List<string>> _incomplete = [];   // The parts of each list that have arrived so far.
    private readonly Dictionary<string, string?> _awaited = [];   // The families whose first list is missing, with the server's reason.
    private readonly Queue<string> _toOpen = [];
    private readonly HashSet<string> _opening = [], _toClose = [];
    private IReadOnlyList<string>? _served;
    private bool _isUpdatePosted, _isRetryScheduled;

    /// <summary>Whether the server has sent all its lists on the current connection.</summary>
    public bool IsCurrent => _served is not null && _awaited.Count == 0;

    /// <summary>The number of listed collections that have not arrived yet.</summary>
    public int LoadingCount => Listed.Count(IsLoading);

    /// <summary>The number of listed collections that wait for their turn, or for the server's answer.</summary>
    public int UnansweredCount => _toOpen.Count + _opening.Count(name => collections.Find(name) is { Id: null });

    /// <summary>The reason why a list or a listed collection does not arrive, or null.</summary>
    public string? Trouble => _awaited.Values.Concat(Listed.Select(TroubleOf)).FirstOrDefault(trouble => trouble is not null);

    /// <summary>The reason why a list is missing on the current connection, or null.</summary>
    public SyncObstacle? WhyNotListed
    {
        get
        {
            if (_awaited.ContainsValue(null)) return SyncObstacle.List;
            return _awaited.Values.FirstOrDefault() is { } trouble ? SyncObstacle.Trouble(trouble) : null;
        }
    }

    /// <summary>The trouble to show while a list is overdue, and otherwise null. It outlasts the connection.</summary>
    public string? Stall { get; set; }

    public bool IsListed(string name) => Active.Any(family => family.Listed.Contains(name));

    /// <summary>Returns the collections of a family. The first time, it waits for the server's list, but not for the collections.</summary>
    /// <exception cref="HhsException">No list is stored, and the server cannot send one.</exception>
    public Task<KeptNames> OpenAsync(string family, CancellationToken cancel) => Signals.WaitUntilAsync(StateSignals.Store, () => NamesOf(family), cancel);

    /// <summary>Yields the result of <see cref="OpenAsync"/>, and again after each change.</summary>
    public IAsyncEnumerable<KeptNames> WatchAsync(string family, CancellationToken cancel) =>
        Signals.WatchAsync(StateSignals.Store, () => NamesOf(family), cancel);

    /// <summary>Returns the collections of a family, or null while its first list is on its way.</summary>
    /// <exception cref="HhsException">No list is stored, and the server cannot send one.</exception>
    public KeptNames? NamesOf(string family)
    {
        if (_families.TryGetValue(family, out var kept))
        {
            var open = kept.Listed.Concat(kept.Leaving).Order(StringComparer.Ordinal).Select(collections.Find).OfType<ServerCollection>();
            var ready = open.Where(states.IsDownloaded).Select(collection => new KeptName(collection.Name, collection.Id!.Value, collection.Kind));
            return new([.. ready], kept.Listed.Count(IsLoading));
        }
        string? reason = _served?.Contains(family) == false ? NoList : link.WhyUnreachable ?? _awaited.GetValueOrDefault(family);
        return reason is null ? null : throw new HhsException(new(RejectCode.Declined, $"'{Reject.Excerpt(family)}' cannot be opened: {reason}"));
    }

    /// <summary>Handles a message of the server. Null means that the connection has closed.</summary>
    public void OnMessage(LoginMessage? message)
    {
        switch (message)
        {
            case null or LoginMessage.Welcome:
                Reset((message as LoginMessage.Welcome)?.KeptFamilies);
                break;
            case LoginMessage.Keep part when _served?.Contains(part.Family) == true:
                OnListPart(part);
                break;
            case LoginMessage.Trouble([.. var family, '/'], var why) when _awaited.ContainsKey(family):
                _awaited[family] = why;
                Signals.SignalStore();
                break;
        }
        if (_served is not null && !_awaited.ContainsValue(null)) Stall = null;
    }

    /// <summary>Handles a change of a collection's sync state, or its removal.</summary>
    public void OnChanged(ServerCollection collection)
    {
        string name = collection.Name;
        if (_families.Values.Any(family => family.Leaving.Contains(name)) && _toClose.Add(name)) PostUpdate();
        if (collection is { Phase: CopyPhase.Requested, Answer.Error: not null } && IsListed(name)) ScheduleRetry();
        if (!_opening.Contains(name)) return;
        bool isUnderWay = collections.IsOpen(collection) && collection.Answer.Error is null && IsLoading(name);
        if (!isUnderWay && _opening.Remove(name)) PostUpdate();
    }

    private StateSignals Signals => states.Signals;

    // A stored list no longer binds the device if the server has stopped sending it.
    private IEnumerable<KeptFamily> Active => _families.Values.Where(family => _served?.Contains(family.Name) != false);

    private IEnumerable<string> Listed => Active.SelectMany(family => family.Listed);

    private bool IsLoading(string name) => collections.Find(name) switch
    {
        null => true,
        { Answer.IsReceived: true, Access: Access.None } => false,
        var collection => !states.IsDownloaded(collection),
    };

    private string? TroubleOf(string name) => collections.Find(name)?.Answer.Error is { } error ? $"'{name}': {error}" : null;

    private void Reset(IReadOnlyList<string>? served)
    {
        _served = served;
        _incomplete.Clear();
        _awaited.Clear();
        _toOpen.Clear();
        _opening.Clear();
        foreach (string family in served ?? []) _awaited[family] = null;
    }

    private void OnListPart(LoginMessage.Keep part)
    {
        if (!_incomplete.TryGetValue(part.Family, out var names)) _incomplete[part.Family] = names = [];
        names.AddRange(part.Names.Where(name => IsValid(name, part.Family)).Take(NamesMax - names.Count));
        if (part.More) return;

        _incomplete.Remove(part.Family);
        _awaited.Remove(part.Family);
        if (!_families.TryGetValue(part.Family, out var family)) _families[part.Family] = family = new(part.Family, objects.Journal);
        family.Replace(names);
        family.Save();
        _toClose.UnionWith(family.Leaving);
        QueueMissing();
    }

    private static bool IsValid(string name, string family) =>
        name.StartsWith($"{family}/", StringComparison.Ordinal) && LocalNames.WhyInvalid(name) is null && NameNormalizer.Clean(name) == name;

    private void QueueMissing()
    {
        _toOpen.Clear();
        // A stored list may be outdated, and opening a name can create its collection.
        var current = Active.Where(family => !_awaited.ContainsKey(family.Name)).SelectMany(family => family.Listed);
        foreach (string name in current.Where(NeedsRequest)) _toOpen.Enqueue(name);
        PostUpdate();
    }

    // The login client repeats the request by itself once a collection has an id.
    private bool NeedsRequest(string name) => collections.Find(name) is null or { Phase: CopyPhase.Requested, Answer.Error: not null };

    private void ScheduleRetry()
    {
        if (_isRetryScheduled) return;
        _isRetryScheduled = true;
        objects.Loop.Schedule(RetryDelay, () =>
        {
            _isRetryScheduled = false;
            _toClose.UnionWith(Active.SelectMany(family => family.Leaving));
            QueueMissing();
        });
    }

    private void PostUpdate()
    {
        if (_isUpdatePosted) return;
        _isUpdatePosted = true;
        objects.Loop.Post(Update);
    }

    // Closing comes first, because it frees places for the new names.
    private void Update()
    {
        _isUpdatePosted = false;
        if (!link.IsConnected || objects.IsSignedOut) return;
        foreach (var family in Active.Where(family => !_awaited.ContainsKey(family.Name))) CloseLeaving(family);
        _toClose.Clear();
        // Each batch of requests costs the server a commit, so the next one waits until half of the places are free.
        if (_opening.Count <= OpeningMax / 2) RequestMissing();
        Signals.SignalStore();
    }

    private void RequestMissing()
    {
        while (_opening.Count < OpeningMax && _toOpen.TryDequeue(out string? name))
        {
            if (NeedsRequest(name) && _opening.Add(name)) link.RequestOpen(collections.GetOrAdd(name));
        }
    }

    private void CloseLeaving(KeptFamily family)
    {
        var closed = _toClose.Where(family.Leaving.Contains).ToList().FindAll(TryClose);
        family.Leaving.ExceptWith(closed);
        if (closed.Count > 0) family.Save();
    }

    private bool TryClose(string name)
    {
        if (collections.Find(name) is not { } collection) return true;
        bool isDue = !states.IsDownloaded(collection) || states.CurrentStateOf(collection) is { Status: SyncStatus.Online };
        // No event says that a full store has room again.
        return isDue && closer.TryClose(collection, onStoreError: ScheduleRetry) is null;
    }

    private const string NoList = "the server has no list for this family: add Keep to its registration";
    private const int OpeningMax = 64, NamesMax = 100_000;
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(5);
}
