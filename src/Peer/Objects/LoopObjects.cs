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

/// <summary>The objects of a tab: opens them when they are first asked for, and stores what all of them have admitted as one commit.</summary>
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
    private readonly Dictionary<ContentHash, HashSet<LoopReplica>> _observers = [];   // by the object that they are judged by
    private readonly HashSet<ContentHash> _forOthers = [];   // looked for only since objects are judged by them
    private readonly HashSet<LoopObject> _toStore = [];
    private readonly List<TaskCompletionSource<Reject?>> _waiting = [];   // one for each: those who wait for one task go on in the wrong order
    private readonly HashSet<CallWrites> _writers = [];   // calls whose entries are in the next commit
    private readonly HashSet<CallWrites> _pieceWriters = [];
    private readonly Dictionary<ContentHash, int> _expected = [];   // with the most pieces that each may have
    private bool _isClosingSoon;

    public IJournal Journal => journal;

    public SecretKey Identity => identity;

    public EventLoop Loop => loop;

    public IRandomSource Random => environment.Random;

    public SyncSettings Sync => environment.Sync;

    public bool AreAlone => environment.IsAlone;

    public CopyRank Rank => environment.Rank;

    public VerifySignatures? Verify => verify;

    /// <summary>To whom they are offered.</summary>
    public LoopAudiences Audiences { get; } = new(journal);

    /// <summary>Room for entries that wait, which all of them share.</summary>
    public WaitingRoom WaitingRoom { get; } = new(environment.Sync.WaitingBytesOfAllMax);

    public TypeRegistry Types => types;

    /// <summary>Surroundings of their machines.</summary>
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

    /// <summary>The latest entries that were written here since the start.</summary>
    public BoundedSet<ContentHash> Written { get; } = new(WrittenMax);

    /// <summary>The journal has refused something: whoever synced it has to begin anew, when there may be room again.</summary>
    public event Action<Reject>? Refused;

    /// <inheritdoc cref="ReplicaSetup.MayName"/>
    public event Action<ContentHash>? MayName;

    /// <inheritdoc cref="ReplicaSetup.WriterOf"/>
    public Func<ContentHash, SecretKey?>? WriterOf { get; set; }

    /// <summary>Told of an object that has grown, or has heard from a peer.</summary>
    public Action<ContentHash>? Moved { get; set; }

    public void Note(string what) => note(what);

    /// <summary>Notes the exception of a call, with the stack trace that its caller does not get.</summary>
    public void CallFailed(Exception failure) => note($"a call failed: {failure}");

    // Opening and deleting

    /// <summary>The object, which somebody here wants for itself, and not only to judge another one by it.</summary>
    public LoopReplica Follow(ContentHash id)
    {
        _forOthers.Remove(id);
        EndExpecting(id);
        return Get(id);
    }

    /// <summary>The object; one of which nothing is here is looked for from then on.</summary>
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

    /// <summary>The object if something of it is here, or it is looked for.</summary>
    public LoopReplica? Find(ContentHash id) => Has(id) ? Get(id) : null;

    /// <summary>Whether something of the object is here, or it is looked for.</summary>
    public bool Has(ContentHash id) => _open.ContainsKey(id) || journal.Contains(id, id);

    /// <summary>Takes a part of an object, in place of another one if there is one; null, or why not.</summary>
    public Reject? Take(ContentHash id, PartTerms terms)
    {
        bool isPart = _open.TryGetValue(id, out var open) && open is LoopPart;
        bool isWhole = !isPart && (open is not null || journal.Contains(id, id));
        if (isWhole) return new(RejectCode.InvalidOperation, "a full copy is here, or is being fetched");
        if (TryStore(() => new StoredPart(journal, id).Terms = terms) is { } full) return full;
        if (isPart) ReadAgain(open!, new(RejectCode.Declined, "another part is taken"));
        Get(id);
        return null;
    }

    /// <summary>Shares an object with a version of the TypeScript original, where its log does not tell; null, or why not.</summary>
    public ObjectProtocol.Refused? ShareWith(LoopObject one, string original)
    {
        if (Commit() is { } failed) return new(failed);
        if (one.Local.WhyNotShared(original) is { } why) return new(why);
        if (TryStore(() => StoredReplica.KeepOriginal(journal, one.Id, original)) is { } full) return new(full);
        ReadAgain(one, new(RejectCode.Declined, "the object is shared with another TypeScript version from now on"));
        return null;
    }

    /// <summary>Deletes the entries of an object, and what stands on them; null, or why not.</summary>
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

    /// <summary>Has the stored parts kept up, and looks for what was joined and has not come yet. Other objects are opened when they are needed.</summary>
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

    /// <summary>Keeps the objects that one is judged by here, too, and looks for them.</summary>
    // Anybody may name any number of them in a set that is open to all: what is judged by one more waits.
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

    /// <summary>Nothing more comes of any object.</summary>
    public void End(Reject why)
    {
        foreach (var one in _open.Values.ToArray()) one.End(why);
        _open.Clear();
        _toStore.Clear();
    }

    // Committing

    /// <summary>Changes the store; null, or why it has refused.</summary>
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

    /// <summary>The object has admitted something that the journal is to have with the next commit.</summary>
    public void ToStore(LoopObject grown) => _toStore.Add(grown);

    /// <summary>Entries were written here, and admitted.</summary>
    /// <param name="into">The object.</param>
    /// <param name="entries">The entries.</param>
    /// <param name="by">The asker; null for upkeep.</param>
    public void Wrote(LoopReplica into, IReadOnlyList<ContentHash> entries, object? by)
    {
        bool isAttachment = IsAttachment(into);
        if (!isAttachment) for (int i = 0; i < entries.Count; i++) Written.Add(entries[i]);
        if (CallWrites.Of(by) is not { } call) return;
        call.Wrote();
        if (into is LoopObject) (isAttachment ? _pieceWriters : _writers).Add(call);   // a part has stored them by now
    }

    /// <summary>Done when all is stored that has been admitted by now; answers why it could not be.</summary>
    public Task<Reject?> StoredAsync()
    {
        if (_toStore.Count == 0) return Task.FromResult<Reject?>(null);
        if (loop.IsSerial) return Task.FromResult(Commit());
        var told = new TaskCompletionSource<Reject?>();
        _waiting.Add(told);
        return told.Task;
    }

    /// <summary>Stores all that was admitted since the last time; null, or why it could not be.</summary>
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

    // Attachments are committed apart from other objects, and closed when they are idle, because a page can have thousands.
    // Their topics are quiet: a session opens them only on request.

    /// <summary>The journal has refused pieces. Other objects and connections go on.</summary>
    public event Action? RefusedPieces;

    /// <summary>See <see cref="CutOff"/>.</summary>
    public event Action<ContentHash>? LostPieces;

    /// <inheritdoc cref="PeerEnvironment.PieceWithin"/>
    public TimeSpan PieceWithin => AreAlone ? TimeSpan.Zero : environment.PieceWithin;

    /// <summary>The journal has lost the last pieces of an attachment.</summary>
    public void CutOff(ContentHash id)
    {
        LostPieces?.Invoke(id);
        if (!_open.TryGetValue(id, out var open)) return;
        if (open is LoopObject grown) _toStore.Remove(grown);   // these build on what is lost
        ReadAgain(open, new(RejectCode.NotStored, "a piece of the attachment is damaged"));
    }

    public bool IsQuiet(ContentHash id) => Quiet.Contains(id) || _expected.ContainsKey(id);

    /// <summary>The object of a first entry that was made here.</summary>
    public LoopReplica Begin(Entry create)
    {
        if (QuietObjects.Fits(create, Pieces.CountMax)) Quiet.Add(create.Hash);   // before peers are asked for it
        return Follow(create.Hash);
    }

    /// <summary>An attachment. One of which nothing is here is open to peers until <see cref="EndExpecting"/>, and none is asked for it.</summary>
    public LoopReplica Expect(ContentHash id, int piecesMax)
    {
        if (!Has(id) || _expected.ContainsKey(id)) _expected[id] = piecesMax;
        return Get(id);
    }

    /// <summary>Forgets an expected attachment if nothing of it has come.</summary>
    public void EndExpecting(ContentHash id)
    {
        if (!_expected.ContainsKey(id)) return;
        if (_open.TryGetValue(id, out var sought) && sought.Object is null)
        {
            _open.Remove(id);
            sought.End(new(RejectCode.Declined, "the attachment is not looked for any more"));
            Offer(sought);   // sessions leave it
        }
        _expected.Remove(id);
    }

    /// <summary>Whether a first entry that a peer has shown is what was looked for.</summary>
    public bool IsAsExpected(Entry create) => !_expected.TryGetValue(create.Hash, out int piecesMax) || QuietObjects.Fits(create, piecesMax);

    /// <summary>An object was loaded, or has its first entry.</summary>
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

    // What is in memory is ahead of the journal. What was only looked for still is.
    private void ReadAgain(LoopReplica lost, Reject why)
    {
        _open.Remove(lost.Id);
        foreach (var id in lost.Observed) _observers[id].Remove(lost);
        var listening = lost is LoopObject ? lost.Machine.TakeSubscribers() : [];
        lost.End(why);
        if (!lost.IsSought && listening.Count == 0) return;
        var again = Get(lost.Id);
        foreach (var (subscriber, subscribe) in listening) again.Say(subscribe, subscriber);   // nobody was told of what is not stored
    }

    // What nobody has shown is looked for no longer when the last object is gone that is judged by it.
    private void Forget(ContentHash id, LoopReplica observer)
    {
        _observers[id].Remove(observer);
        if (_observers[id].Count > 0) return;
        _observers.Remove(id);
        if (!_forOthers.Remove(id) || !_open.TryGetValue(id, out var sought) || sought.IsHere) return;
        _open.Remove(id);
        sought.End(new(RejectCode.Declined, "nothing here is judged by the object any more"));
        offer(sought);   // sessions leave it
    }

    // False if none has grown.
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

    private const int WrittenMax = 16_384;   // of older ones a page's log does not say that they are its own
    private const int ObservedMax = 64;
    private const int ObservedByAllMax = 4096;
    private const int OpenAttachmentsMax = 16;   // so many may stay open unused
    private static readonly TimeSpan IdleAfter = TimeSpan.FromSeconds(2);
}
