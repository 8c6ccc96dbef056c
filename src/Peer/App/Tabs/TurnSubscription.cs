using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Login;
using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>The version up to which a stream has shown all changes.</summary>
/// <param name="Heads">The version.</param>
/// <param name="Unsaved">For a server's collection: its saved version, and the change back to it. Another tab may remove the later entries.</param>
internal sealed record ShownVersion(Position Heads, (Position Saved, ViewChange WayBack)? Unsaved = null)
{
    public bool IsOfServer { get; init; }
}

/// <summary>The part of a <see cref="TabChanges"/> stream that lies in one turn.</summary>
/// <param name="turn">The turn.</param>
/// <param name="id">The object.</param>
/// <param name="delta">Computes the changes.</param>
/// <param name="first">A query whose result comes in order with the changes; null for none.</param>
/// <param name="from">The version that an earlier turn has shown; null to begin at the present.</param>
internal sealed class TurnSubscription(TabTurn turn, ContentHash id, IObjectDelta delta, IObjectQuery? first, ShownVersion? from)
    : ChangeSubscription(first), IDisposable
{
    private CancellationTokenRegistration _end;
    private ShownVersion? _shown;
    private bool _awaitsFirst = first is not null, _isOfServer;

    /// <summary>The version from which the next turn resumes; null if it must begin again.</summary>
    public ShownVersion? Shown => _awaitsFirst ? null : _shown;

    private OpenObjects Objects => turn.Peer.Replicas;

    private ContentHash CurrentId => Objects.Redirects.Resolve(id);

    private ServerCollection? Collection => (turn.Peer.LoginClient as LoginClient)?.Collections.GetValueOrDefault(CurrentId);

    /// <summary>Subscribes. Call it on the peer's event loop.</summary>
    public void Start()
    {
        LimitBacklog(turn.Peer.Replicas, id, delta);
        Objects.Commit();   // Commit first, so that earlier writes are not reported as changes.
        var driver = Objects.FindAndPin(CurrentId);
        if (driver is null) throw from is { IsOfServer: true } ? new HhsException(RemovedData.ByOtherTab) : new ObjectNotHereException(id);
        _isOfServer = Collection is not null;
        _shown = from;
        var decryption = (driver as FullCopyDriver)?.Decryption;
        if (decryption?.TryDefer(() => Subscribe(driver), readsContents: true, this) != true) Subscribe(driver);
        _end = turn.Peer.Ended.Register(OnPeerStopping);
    }

    /// <summary>Returns the next committed change, or null at the end of the turn.</summary>
    public async Task<object?> NextAsync(CancellationToken cancel)
    {
        while (await Changes.Reader.WaitToReadAsync(cancel).ConfigureAwait(false) && Changes.Reader.TryRead(out object? next))
        {
            Backlog!.OnRead();
            var item = (Item)next;
            if (await item.Commit.ConfigureAwait(false) is not null) return null;
            _shown = item.Reached ?? _shown;
            _awaitsFirst &= item.Reached is not null;
            if (item.Value is not null) return item.Value;
        }
        return null;
    }

    public override void AddChange(object change, LocalObject local) => Add(change, VersionOf(local));

    public override void AddChange(object change, Position reached) => Add(change, new(reached));

    // Only the group knows the version of its items.
    public override void OnSubscribed(Position version)
    {
        if (IsGroup(Objects.FindOpen(CurrentId))) Add(null, new(version));
    }

    public override void AddFirst(object result) => base.AddFirst(new Item(result, null, turn.WhenCommittedAsync()));

    public void Dispose()
    {
        _end.Unregister();
        turn.Peer.Loop.Post(() => Objects.FindOpen(CurrentId)?.RemoveCaller(this));
    }

    private void Subscribe(ObjectDriver driver)
    {
        if (!IsGroup(driver)) _shown ??= VersionOf(driver.Local);
        if (from is { IsOfServer: true } && driver.Local is { } local && !local.Replica.Log.TryVersion(from.Heads, out _)) ResumeOnOtherLog(driver, from);
        else Objects.Recovery.Submit(driver, new ObjectProtocol.Subscribe(delta) { From = from?.Heads }, this);
    }

    private static bool IsGroup(ObjectDriver? driver) => driver is FullCopyDriver { Group: not null };

    private void Add(object? value, ShownVersion? reached) => Enqueue(new Item(value, reached, turn.WhenCommittedAsync()));

    // In another tab, the server has refused a write that this stream has shown, or has erased the collection's history.
    private void ResumeOnOtherLog(ObjectDriver driver, ShownVersion shown)
    {
        var log = driver.Local!.Replica.Log;
        if (shown.Unsaved is var (saved, wayBack) && log.TryVersion(saved, out var kept))
            driver.Machine.Resume(this, delta, () => wayBack.Complete(driver.Object!, kept, log.FrontierVersion));
        else if (delta is QueryMessages.Concerns or ObjectMessages.Something) driver.Machine.Resume(this, delta, () => [true]);
        else throw new HhsException(HistoryGone);
        Add(null, VersionOf(driver.Local));
    }

    // Runs on the peer's event loop, after its last commit. Only now can the way back be read, because the next turn may lack its entries.
    private void OnPeerStopping()
    {
        try
        {
            if (Collection is not { } collection || Objects.FindOpen(CurrentId) is not { Local: { } local } driver) return;
            driver.Machine.CatchUpSubscribers();   // The way back must not start before the saved version.
            if (driver.Machine.Subscriptions.FirstOrDefault(each => each.Subscriber == this).Told is not { } told) return;
            var saved = collection.Receipts.Covered(local.Replica.Log);
            var savedHeads = local.Replica.Log.PositionOf(saved);
            if (!savedHeads.Equals(told)) Add(null, new(told, (savedHeads, new(delta, local, told, saved))) { IsOfServer = true });
            else Add(null, new(told) { IsOfServer = true });
        }
        finally
        {
            Changes.Writer.TryComplete();
        }
    }

    private ShownVersion VersionOf(LocalObject? local)
    {
        var contents = local?.Replica.Object is null or GroupObject ? null : local.ContentsAt(local.Durable.Version);
        return new(contents?.Object.Scope.Log.PositionOf(contents.Value.At) ?? Position.Empty) { IsOfServer = _isOfServer };
    }

    /// <param name="Value">A change or the first result; null if only the version advances.</param>
    /// <param name="Reached">The version after the change; null for the first result.</param>
    /// <param name="Commit">The commit of the entries that the value shows.</param>
    private sealed record Item(object? Value, ShownVersion? Reached, Task<CommitFailure?> Commit);

    private static readonly Reject HistoryGone =
        new(RejectCode.Declined, "the collection's history was erased while another tab had the store: read the collection again");
}
