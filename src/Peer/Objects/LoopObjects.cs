using System.Diagnostics.CodeAnalysis;
using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Actors.Parts;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Types;
using Hhs.Model.Types.Attachments;
using Hhs.Protocols.Mux;
using Hhs.Protocols.Sync;

namespace Hhs.Peer.Objects;

/// <summary>Holds the open objects of a peer. It opens each object on first use, and stores the new entries of all objects in one commit.</summary>
/// <remarks>Use it only on the event loop.</remarks>
internal sealed class LoopObjects(
    IJournal journal,
    SecretKey identity,
    TypeRegistry types,
    EventLoop loop,
    PeerEnvironment environment,
    VerifySignatures? verify,
    Action<LoopReplica> offer,
    Action<string> note) : IForeignObjects
{
    private readonly Dictionary<ContentHash, LoopReplica> _open = [];
    // Maps an object to the objects that depend on it for validation.
    private readonly Dictionary<ContentHash, HashSet<LoopReplica>> _observers = [];
    private readonly HashSet<ContentHash> _forOthers = [];   // These objects are open only because other objects depend on them.
    private readonly HashSet<LoopObject> _toStore = [];
    // Each waiter has its own task, because the waiters of a shared task would continue in the wrong order.
    private readonly List<TaskCompletionSource<Reject?>> _waiting = [];
    private readonly HashSet<CallWrites> _writers = [];   // The calls whose entries are in the next commit.
    private readonly HashSet<CallWrites> _pieceWriters = [];
    private readonly Dictionary<ContentHash, int> _expected = [];   // The attachments that are being fetched, each with its maximum number of pieces.
    private bool _isClosingSoon;

    public IJournal Journal => journal;

    public SecretKey Identity => identity;

    public EventLoop Loop => loop;

    public IRandomSource Random => environment.Random;

    public SyncSettings Sync => environment.Sync;

    public bool AreAlone => environment.IsAlone;

    public CopyRank Rank => environment.Rank;

    public VerifySignatures? Verify => verify;

    /// <summary>The allow list of each object.</summary>
    public LoopAudiences Audiences { get; } = new(journal);

    /// <summary>The memory budget for pending entries, which all objects share.</summary>
    public WaitingRoom WaitingRoom { get; } = new(environment.Sync.WaitingBytesOfAllMax);

    public TypeRegistry Types => types;

    /// <summary>The services and callbacks that the state machines of all objects use.</summary>
    public ReplicaSetup Setup => field ??= new(this, identity, Random, () => loop.Now)
    {
        IsAlone = AreAlone,
        MayName = id => MayName?.Invoke(id),
        WriterOf = id => WriterOf is null ? identity : WriterOf(id),
        StampFor = asker => (CallWrites.Of(asker)?.Stamps ?? environment.Stamps).Now(environment.Time),
        HasLeft = asker => asker is TaskCompletionSource<object> { Task.IsCompleted: true },
        HoldsAnswerBack = asker => CallWrites.Of(asker) is not null,
    };

    public IReadOnlyCollection<LoopReplica> Open => _open.Values;

    /// <summary>The most recent entries that this peer has written since it started.</summary>
    public BoundedSet<ContentHash> Written { get; } = new(WrittenMax);

    /// <summary>
    /// Raised when the journal has refused a commit. The sessions must then sync the lost entries again, after a pause in which space may be freed.
    /// </summary>
    public event Action<Reject>? Refused;

    /// <inheritdoc cref="ReplicaSetup.MayName"/>
    public event Action<ContentHash>? MayName;

    /// <inheritdoc cref="ReplicaSetup.WriterOf"/>
    public Func<ContentHash, SecretKey?>? WriterOf { get; set; }

    /// <summary>Called with the id of an object after a sync input, such as new entries or a message from a peer.</summary>
    public Action<ContentHash>? Moved { get; set; }

    public void Note(string what) => note(what);

    /// <summary>Logs the exception of a call with its stack trace, which the caller does not receive.</summary>
    public void CallFailed(Exception failure) => note($"a call failed: {failure}");

    // Opening and deleting

    /// <summary>Opens an object for its own sake, so that it stays open even when no other object depends on it.</summary>
    public LoopReplica Follow(ContentHash id)
    {
        _forOthers.Remove(id);
        EndExpecting(id);
        return Get(id);
    }

    /// <summary>Returns an object, and opens it if necessary. An object that is not stored is requested from peers from now on.</summary>
    public LoopReplica Get(ContentHash id)
    {
        if (_open.TryGetValue(id, out var known))
        {
            known.WasUsed = true;
            return known;
        }
        LoopReplica made = new StoredPart(journal, id).Terms is { } terms ? new LoopPart(id, terms, this) : new LoopObject(id, this);
        _open.Add(id, made);
        offer(made);
        Observe(made);
        if (IsQuiet(id)) CloseIdleSoon();
        return made;
    }

    /// <summary>Returns an object that is stored or open, and opens it if necessary. Returns null for any other object.</summary>
    public LoopReplica? Find(ContentHash id) => Has(id) ? Get(id) : null;

    /// <summary>Returns whether an object is stored or open. An open object may still be waiting for its first entry.</summary>
    public bool Has(ContentHash id) => _open.ContainsKey(id) || journal.Contains(id, id);

    /// <summary>Requests a partial copy of an object, which replaces any earlier partial copy. Returns the error, or null on success.</summary>
    public Reject? Take(ContentHash id, PartTerms terms)
    {
        bool isPart = _open.TryGetValue(id, out var open) && open is LoopPart;
        bool isWhole = !isPart && (open is not null || journal.Contains(id, id));
        if (isWhole) return new(RejectCode.InvalidOperation, "a full copy is here, or is being fetched");
        if (TryStore(() => new StoredPart(journal, id).Terms = terms) is { } full) return full;
        if (isPart) ReadAgain(open!, new(RejectCode.Declined, "the partial copy was replaced by another one"));
        Get(id);
        return null;
    }

    /// <summary>
    /// Sets the TypeScript version that an object is shared with, for a log that does not reveal the version. Returns the error, or null on success.
    /// </summary>
    public ObjectProtocol.Refused? ShareWith(LoopObject one, string original)
    {
        if (Commit() is { } failed) return new(failed);
        if (one.Local.WhyNotShared(original) is { } why) return new(why);
        if (TryStore(() => StoredReplica.KeepOriginal(journal, one.Id, original)) is { } full) return new(full);
        ReadAgain(one, new(RejectCode.Declined, "the object is shared with another TypeScript version from now on"));
        return null;
    }

    /// <summary>Deletes the entries of an object, and the settings that depend on them. Returns the error, or null on success.</summary>
    public Reject? Drop(ContentHash id)
    {
        Commit();
        if (_open.Remove(id, out var open))
        {
            open.End(new(RejectCode.Declined, "the object was deleted"));
            foreach (var observed in open.Observed) Forget(observed, open);
        }
        return TryStore(() =>
        {
            DroppedKeys.ForgetBeforeEntries(journal, id);
            journal.Drop(id);
            QuietObjects.Forget(journal, id);
            Quiet.Remove(id);
        });
    }

    /// <summary>
    /// Opens the partial copies, so that they stay in sync, and the joined objects that have not arrived yet. Other objects are opened on demand.
    /// </summary>
    public void OpenOwed()
    {
        foreach (var id in StoredPart.All(journal)) Get(id);
        foreach (var id in Audiences.Joined) if (!journal.Contains(id, id)) Follow(id);
    }

    /// <inheritdoc/>
    public bool TryGet(ContentHash id, [NotNullWhen(true)] out ReplicatedObject? obj)
    {
        obj = _open.TryGetValue(id, out var open) && open.IsHere ? open.Object : null;
        return obj is not null;
    }

    /// <summary>Opens the objects that an object depends on for validation, and requests the missing ones from peers.</summary>
    // The number is limited, because any writer of a public set can name any number of objects. Entries that depend on an object over the limit wait.
    public void Observe(LoopReplica observer)
    {
        foreach (var id in observer.References)
        {
            if (observer.Observed.Count >= ObservedMax) return;
            if (observer.Observed.Contains(id)) continue;
            if (!_observers.TryGetValue(id, out var its))
            {
                if (_observers.Count >= ObservedByAllMax) return;
                _observers.Add(id, its = []);
            }
            its.Add(observer);
            observer.Observed.Add(id);
            EndExpecting(id);
            if (!_open.ContainsKey(id)) _forOthers.Add(id);
            Get(id);
        }
    }

    /// <summary>Closes all objects, and fails their waiting requests with the given reason.</summary>
    public void End(Reject why)
    {
        foreach (var one in _open.Values.ToArray()) one.End(why);
        _open.Clear();
        _toStore.Clear();
    }

    // Committing

    /// <summary>Runs a change of the store. Returns the error if the journal refuses the change, or null on success.</summary>
    public static Reject? TryStore(Action change)
    {
        try
        {
            change();
            return null;
        }
        catch (JournalException failure)
        {
            return new(RejectCode.NotStored, $"the store refused: {failure.Message}");
        }
    }

    /// <summary>Marks an object as having new entries for the next commit.</summary>
    public void ToStore(LoopObject grown) => _toStore.Add(grown);

    /// <summary>Records that entries were written locally and passed validation.</summary>
    /// <param name="into">The object.</param>
    /// <param name="entries">The ids of the entries.</param>
    /// <param name="by">The sender of the request; null for background maintenance.</param>
    public void Wrote(LoopReplica into, IReadOnlyList<ContentHash> entries, object? by)
    {
        bool isAttachment = IsAttachment(into);
        if (!isAttachment) for (int i = 0; i < entries.Count; i++) Written.Add(entries[i]);
        if (CallWrites.Of(by) is not { } call) return;
        call.Wrote();
        if (into is LoopObject) (isAttachment ? _pieceWriters : _writers).Add(call);   // A partial copy has already stored its entries.
    }

    /// <summary>Waits until all entries that have been accepted so far are stored. Returns the error of the commit, or null on success.</summary>
    public Task<Reject?> StoredAsync()
    {
        if (_toStore.Count == 0) return Task.FromResult<Reject?>(null);
        if (loop.IsSerial) return Task.FromResult(Commit());
        var told = new TaskCompletionSource<Reject?>();
        _waiting.Add(told);
        return told.Task;
    }

    /// <summary>Stores all entries that were accepted since the last commit. Returns the error, or null on success.</summary>
    public Reject? Commit()
    {
        while (_toStore.Count > 0 || _waiting.Count > 0)
        {
            if (CommitAttachments()) continue;
            var waiting = _waiting.ToArray();
            _waiting.Clear();
            CallWrites[] writers = [.. _writers];
            _writers.Clear();
            LoopObject[] stored = [.. _toStore];
            _toStore.Clear();
            var why = stored.Length > 0 ? Store(stored, writers) : null;
            if (why is { } refused) Refused?.Invoke(refused);
            foreach (var one in waiting) one.SetResult(why);
            if (why is not null) return why;
        }
        return null;
    }

    // Attachments are committed separately from other objects, and are closed when idle, because a page can have thousands of them.
    // Their topics are called quiet, because sessions do not announce them.

    /// <summary>Raised when the journal has refused pieces of attachments. Other objects and the connections are not affected.</summary>
    public event Action? RefusedPieces;

    /// <summary>Raised by <see cref="CutOff"/> with the id of an attachment that has lost pieces.</summary>
    public event Action<ContentHash>? LostPieces;

    /// <inheritdoc cref="PeerEnvironment.PieceWithin"/>
    public TimeSpan PieceWithin => AreAlone ? TimeSpan.Zero : environment.PieceWithin;

    /// <summary>Closes or reloads an attachment after the journal has discarded its last pieces because of damage.</summary>
    public void CutOff(ContentHash id)
    {
        LostPieces?.Invoke(id);
        if (!_open.TryGetValue(id, out var open)) return;
        if (open is LoopObject grown) _toStore.Remove(grown);   // Its pending pieces follow the lost pieces, so they cannot be stored.
        ReadAgain(open, new(RejectCode.NotStored, "a piece of the attachment is damaged"));
    }

    public bool IsQuiet(ContentHash id) => Quiet.Contains(id) || _expected.ContainsKey(id);

    /// <summary>Opens the object for a create entry that was made on this device.</summary>
    public LoopReplica Begin(Entry create)
    {
        // Mark an attachment before opening it, so that peers are not asked for it.
        if (QuietObjects.Fits(create, Pieces.CountMax)) Quiet.Add(create.Hash);
        return Follow(create.Hash);
    }

    /// <summary>Opens an attachment that is about to be fetched.</summary>
    /// <remarks>If the attachment is not stored, peers can supply it until <see cref="EndExpecting"/>, but this method asks no peer for it.</remarks>
    public LoopReplica Expect(ContentHash id, int piecesMax)
    {
        if (!Has(id) || _expected.ContainsKey(id)) _expected[id] = piecesMax;
        return Get(id);
    }

    /// <summary>Stops expecting an attachment, and closes it if none of its entries has arrived.</summary>
    public void EndExpecting(ContentHash id)
    {
        if (!_expected.ContainsKey(id)) return;
        if (_open.TryGetValue(id, out var sought) && sought.Object is null)
        {
            _open.Remove(id);
            sought.End(new(RejectCode.Declined, "the attachment is no longer requested"));
            Offer(sought);   // The sessions see that the attachment is gone, and leave its topic.
        }
        _expected.Remove(id);
    }

    /// <summary>Returns false if an attachment is expected under this id, and the create entry is not an attachment of the allowed size.</summary>
    public bool IsAsExpected(Entry create) => !_expected.TryGetValue(create.Hash, out int piecesMax) || QuietObjects.Fits(create, piecesMax);

    /// <summary>Registers an object as an attachment if it is one. Call it when the object is loaded, or gets its create entry.</summary>
    public void NoteIfQuiet(LoopObject one)
    {
        if (one.Object is not AttachmentObject) return;
        Quiet.Add(one.Id);
        QuietObjects.Note(Journal, one.Object);
        CloseIdleSoon();
    }

    // Helpers

    private HashSet<ContentHash> Quiet => field ??= [.. QuietObjects.In(Journal).Keys];

    private void Offer(LoopReplica changed) => offer(changed);

    private Reject? Store(LoopObject[] stored, CallWrites[] writers)
    {
        var batches = Array.ConvertAll(stored, grown => new ObjectBatch(grown.Id, grown.Local.TakeUnstored()));
        if (TryStore(() => journal.Append(batches)) is { } why)
        {
            foreach (var call in writers) call.NotStored = why;
            foreach (var lost in stored) ReadAgain(lost, why);
            return why;
        }
        for (int i = 0; i < stored.Length; i++) stored[i].Stored(batches[i].Entries);
        foreach (var grown in stored) Observe(grown);
        TellObservers(stored);
        environment.WakeUp?.Signal();
        return null;
    }

    private void TellObservers(LoopObject[] grown)
    {
        if (_observers.Count == 0) return;
        var observers = new HashSet<LoopReplica>();
        foreach (var one in grown) if (_observers.TryGetValue(one.Id, out var its)) observers.UnionWith(its);
        foreach (var observer in observers) observer.Machine.ReferencesGrew();
    }

    // Closes an object, for example because its state in memory is ahead of the journal.
    // The object is reopened at once if it is still being requested from peers, or has subscribers.
    private void ReadAgain(LoopReplica lost, Reject why)
    {
        _open.Remove(lost.Id);
        foreach (var id in lost.Observed) _observers[id].Remove(lost);
        var listening = lost is LoopObject ? lost.Machine.TakeSubscribers() : [];
        lost.End(why);
        if (!lost.IsSought && listening.Count == 0) return;
        var again = Get(lost.Id);
        // The subscriptions can continue, because unstored entries were never reported.
        foreach (var (subscriber, subscribe) in listening) again.Say(subscribe, subscriber);
    }

    // Removes a dependency. An object that has not arrived, and was only open as a dependency, is closed with its last dependent.
    private void Forget(ContentHash id, LoopReplica observer)
    {
        _observers[id].Remove(observer);
        if (_observers[id].Count > 0) return;
        _observers.Remove(id);
        if (!_forOthers.Remove(id) || !_open.TryGetValue(id, out var sought) || sought.IsHere) return;
        _open.Remove(id);
        sought.End(new(RejectCode.Declined, "no local object depends on the object any more"));
        offer(sought);   // The sessions see that the object is gone, and leave its topic.
    }

    // Returns false if no attachment has new entries.
    private bool CommitAttachments()
    {
        if (!_toStore.Any(IsAttachment)) return false;
        LoopObject[] stored = [.. _toStore.Where(IsAttachment)];
        CallWrites[] writers = [.. _pieceWriters];
        _toStore.ExceptWith(stored);
        _pieceWriters.Clear();
        if (Store(stored, writers) is not null) RefusedPieces?.Invoke();
        return true;
    }

    private void CloseIdleSoon()
    {
        if (_isClosingSoon || _open.Values.Count(IsAttachment) <= OpenAttachmentsMax) return;
        _isClosingSoon = true;
        Loop.After(IdleAfter, () =>
        {
            foreach (var one in _open.Values.OfType<LoopObject>().Where(IsAttachment).ToArray())
            {
                if (IsIdle(one)) ReadAgain(one, new(RejectCode.Declined, "nobody uses the attachment"));
                one.WasUsed = false;
            }
            _isClosingSoon = false;
            CloseIdleSoon();
        });
    }

    private bool IsIdle(LoopObject one) =>
        one is { IsHere: true, WasUsed: false, HasPeers: false, Machine: { HasWaiting: false, HasSubscribers: false } }
        && !_toStore.Contains(one) && !_observers.ContainsKey(one.Id);

    private static bool IsAttachment(LoopReplica one) => one is LoopObject { Object: AttachmentObject };

    private const int WrittenMax = 16_384;   // A page's log does not mark older entries as its own.
    private const int ObservedMax = 64;
    private const int ObservedByAllMax = 4096;
    private const int OpenAttachmentsMax = 16;   // Up to this many attachments stay open even when they are idle.
    private static readonly TimeSpan IdleAfter = TimeSpan.FromSeconds(2);
}
