using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Protocols;

namespace Hhs.Replicas;

/// <summary>Runs the <see cref="IGroupMachine"/> of one object: it passes on the driver's inputs, and turns the machine's calls into effects.</summary>
/// <remarks>
/// <para>Effects wait until the machine has returned, because on the event loop an answer or a message can lead straight to the next input.</para>
/// <para>After an exception, the machine's memory cannot be trusted. It then gets no more inputs, and the driver must load the object again.</para>
/// <para>Threading: not thread-safe. Only the object's actor or event loop calls it.</para>
/// </remarks>
internal sealed class GroupHost : IGroupHost
{
    private readonly Action<ObjectEffect> _carryOut;
    private readonly Func<Reject?> _whyReadOnly;
    private readonly Queue<ObjectEffect> _effects = [];
    private readonly GroupPeers _peers;
    private (GroupStore.Changes Changes, Action Done)? _commit;
    private HashSet<KeyId> _inviters = [];
    private bool _isClosed, _isStopped, _wasDiskFull;

    /// <summary>Prepares the host. <see cref="Start"/> makes the machine.</summary>
    public GroupHost(LocalObject local, ObjectMachineSetup setup, Func<Reject?> whyReadOnly, Action<ObjectEffect> carryOut)
    {
        (Journal, _whyReadOnly, _carryOut) = (local.Journal, whyReadOnly, carryOut);
        Create = Entry.Make(local.Replica.Object!.Scope.PayloadOf(0), Position.Empty);
        // A node knows its inviters only while it dials them, and in a cluster another node may do that.
        Setup = setup with { IsChosenPeer = key => setup.IsChosenPeer(key) || _inviters.Contains(key) };
        _peers = new(setup.Random, _effects.Enqueue);
        _wasDiskFull = setup.IsDiskFull();
    }

    public Entry Create { get; }

    public ObjectMachineSetup Setup { get; }

    public IJournal Journal { get; }

    public GroupStore Store { get; private set; } = null!;

    public IGroupMachine Machine { get; private set; } = null!;

    /// <summary>While this is true, the peers are told that there is no room, and their data is dropped. Afterwards they must join again.</summary>
    public bool IsWaitingForSpace { get; set; }

    public bool IsCommitting => _commit is not null;

    /// <summary>A group with peers stays loaded, because it would otherwise miss the messages that arrive while it is being unloaded.</summary>
    public bool MustStayLoaded => IsCommitting || !_peers.IsEmpty || Machine.MustStayLoaded;

    IGroupStore IGroupHost.Store => Store;

    DateTimeOffset IGroupHost.UtcNow => Setup.Clock.GetUtcNow();

    bool IGroupHost.IsFull => IsWaitingForSpace || Setup.IsGroupFull(Create.Hash);

    Reject? IGroupHost.WhyReadOnly => _whyReadOnly();

    /// <summary>Opens the logs, and makes the machine. Its first effects wait for <see cref="Flush"/>.</summary>
    public void Start()
    {
        // A group whose database was replaced fails its next commit, and is loaded again. It must not seal what it finds then.
        Setup.Restores?.Refresh();
        ReadInviters();
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                Store = new(Journal, Create.Hash, Setup.RequireOwnership);
                Machine = Setup.NewGroup!(this);
                return;
            }
            // The store has quarantined the end of a log, so the next attempt gets further.
            catch (JournalException damage) when (damage.Fault == JournalFault.DamagedRecord && attempt < StartAttemptsMax)
            {
                _effects.Clear();
                _commit = null;
            }
        }
    }

    /// <summary>Carries out the waiting effects.</summary>
    public void Flush()
    {
        while (_effects.TryDequeue(out var effect)) _carryOut(effect);
    }

    /// <inheritdoc cref="IGroupMachine.TrySubmit"/>
    public bool TrySubmit(object message, object caller)
    {
        if (_isStopped && ObjectProtocol.IsRequest(message)) _carryOut(new ObjectEffect.Answer(caller, new ObjectProtocol.Refused(Stopped)));
        bool isHandled = true;
        Run(() => isHandled = Machine.TrySubmit(message, caller));
        return isHandled;
    }

    public void RemoveCaller(object caller) => Run(() => Machine.RemoveCaller(caller));

    /// <summary>Handles a peer that has joined the topic. The machine learns of it when the peer's group has greeted.</summary>
    public void OnPeerJoined(PeerId peer, KeyId key) => RunIfOpen(() =>
    {
        if (!Setup.IsChosenPeer(key)) ReadInviters();
        _peers.OnJoined(Machine, peer, key);
    });

    public void OnPeerLeft(PeerId peer) => Run(() => _peers.OnLeft(Machine, peer));

    public void OnMessage(PeerId peer, ReadOnlyMemory<byte> message) => RunIfOpen(() => _peers.OnMessage(Machine, peer, message, dropsData: IsWaitingForSpace));

    public void OnTimer() => RunIfOpen(Machine.TimerFired);

    /// <summary>Returns the batches of the running commit. The driver appends them together, and then calls <see cref="OnStored"/>.</summary>
    /// <exception cref="JournalException">The commit has failed.</exception>
    public IReadOnlyList<ObjectBatch> PrepareCommit() => _commit is var (changes, _) && !_isStopped ? Store.Prepare(changes) : [];

    public void OnStored() => Run(() =>
    {
        var (changes, done) = _commit!.Value;
        _commit = null;
        Store.Finish(changes);
        done();

        // The group's status has named the full disk until now.
        if (_wasDiskFull && !_isClosed) Machine.TimerFired();
        _wasDiskFull = false;
    });

    /// <summary>Stops passing on messages and timers, so that the commits come to an end.</summary>
    public void Close() => _isClosed = true;

    /// <inheritdoc cref="IGroupMachine.End"/>
    public void End(Reject why, Reject forSubscribers)
    {
        _isStopped = true;
        Machine.End(why, forSubscribers);
        Flush();
    }

    void IGroupHost.Commit(Action done)
    {
        if (_isStopped) return;
        if (IsCommitting) throw new InvalidOperationException("a commit of the group is running");
        _commit = (Store.Take(), done);
        _effects.Enqueue(ObjectEffect.StoreGroup.Instance);
    }

    Task<string?> IGroupHost.ScrubAsync()
    {
        Store.DeleteObsolete();
        return Setup.Scrubber!.ScrubAsync();
    }

    void IGroupHost.Send(PeerId peer, ReadOnlyMemory<byte> message)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(message.Length, IGroupHost.MessageBytesMax);
        _peers.Send(peer, message.Span);
    }

    void IGroupHost.ArmTimer(TimeSpan after)
    {
        if (!_isStopped) _effects.Enqueue(new ObjectEffect.ArmTimer(ObjectTimer.Group, after));
    }

    void IGroupHost.Do(ObjectEffect effect) =>
        _effects.Enqueue(effect is ObjectEffect.Await awaited ? awaited with { Then = () => Run(awaited.Then) } : effect);

    private void RunIfOpen(Action input)
    {
        if (!_isClosed) Run(input);
    }

    private void Run(Action input)
    {
        if (_isStopped) return;
        try
        {
            input();
        }
        catch (Exception failure)
        {
            _isStopped = true;
            _effects.Enqueue(new ObjectEffect.GroupFailed(IsDamage: failure is JournalException { Fault: JournalFault.DamagedRecord }));
            throw;
        }
        finally
        {
            Flush();
        }
    }

    private void ReadInviters()
    {
        var invitation = new StoredInviters(Journal).Of(Create.Hash);
        _inviters = invitation is null ? [] : [.. ObjectInvitations.PeersOf(invitation).Select(inviter => new KeyId(inviter.KeyId))];
    }

    /// <summary>The refusal of a group whose machine has failed.</summary>
    public static readonly Reject Stopped = new(RejectCode.Declined, "the group has stopped after a failure, and the log says why");
    private const int StartAttemptsMax = 8;
}
