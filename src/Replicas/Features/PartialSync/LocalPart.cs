using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Actors.Parts;
using Hhs.Protocols;
using Hhs.Protocols.Sync;

namespace Hhs.Replicas;

/// <summary>
/// A local partial copy of an object: a snapshot of the selected data, the entries since that snapshot, and the object that results from
/// both. It does not depend on actors or the browser runtime.
/// </summary>
/// <remarks>The resulting object is an ordinary one whose log starts with a snapshot, so it accepts the same commands and queries as a full copy.</remarks>
internal sealed class LocalPart(
    ContentHash id, PartTerms terms, IJournal journal, TypeRegistry types, IForeignObjects foreign, SecretKey identity, IRandomSource random) : IPartReplica
{
    private readonly StoredPart _stored = new(journal, id);
    private readonly List<Entry> _own = [];
    private PartBase? _base;
    private Entry? _create;
    private int _baseCount;

    /// <summary>The object; null until the first snapshot has arrived.</summary>
    public LocalObject? Object { get; private set; }

    /// <inheritdoc cref="LocalObject.CallFailed"/>
    public Action<Exception>? CallFailed { get; init; }

    /// <inheritdoc cref="StoredPart.OnAttachmentReference"/>
    public Action<ContentHash>? OnAttachmentReference { get => _stored.OnAttachmentReference; set => _stored.OnAttachmentReference = value; }

    /// <summary>The object's create entry; null until it is known.</summary>
    public Entry? Create => _create ?? _base?.Create;

    public ContentHash Id => id;

    public StateHead? Base => _base?.Claim.Head;

    public Position Frontier => Object?.Durable.Frontier ?? Position.Empty;

    public IReadOnlyList<Entry> Followed => Object is null ? [] : [.. Object.ReadLog(new(_baseCount, int.MaxValue)).Entries];

    public IReadOnlyList<Entry> UnconfirmedWrites => _own;

    public IReadOnlyList<WantedRange> Wanted { get; private set; } = [];

    public IReadOnlyList<SnapshotRange> Held => _base?.Ranges ?? [];

    // True if the current snapshot lacks some of the data that was selected for this partial copy. The selection does not change while the copy is open.
    public bool HasMissingRanges => _base is null || Wanted.Any(range => !_base.Ranges.Any(range.IsMetBy));

    /// <summary>
    /// Returns the sync progress. If reads and writes are blocked because entries of the permissions object are missing, it reports one
    /// extra waiting entry, so that the copy does not appear to be synced.
    /// </summary>
    /// <param name="peerProgress">The progress that the sync with peers reports.</param>
    public SyncProgress ProgressOf(SyncProgress peerProgress) =>
        Object?.Replica.Object!.CheckReadable(Object.Durable.Version) is Verdict.Waiting
            ? peerProgress with { Waiting = peerProgress.Waiting + 1 }
            : peerProgress;

    /// <summary>Describes the snapshot on which query results are based; null until the first snapshot has arrived.</summary>
    public PartStatus? Status => _base is null ? null : new(_base.Holds, _base.Claim.Author.KeyId, _base.At, _own.Count) { IsWholeComing = terms.ThenWhole };

    public bool Contains(ContentHash entry) => Base?.Tips.Contains(entry) == true
        || (Object?.Replica.Log.TryIndex(entry, out int number) == true && number >= _baseCount);

    // Accepts a snapshot signed by the node's own key or a trusted key, unless that key has signed a false snapshot before.
    public bool Trusts(SignedSnapshot claim)
    {
        bool isOfThisObject = claim.Head.Object == id && claim.Head.TypeId == ((Literal.Map?)Create?.Payload)?.Text("type");
        if (!isOfThisObject) return false;
        var author = claim.Author.KeyId;
        bool isTrusted = author == identity.KeyId || terms.Trusted.Contains(author);
        return isTrusted && !FalseClaims.Has(journal, author);
    }

    /// <summary>Loads the stored snapshot and the entries since.</summary>
    /// <param name="observe">Loads the permissions objects that are needed to validate those entries again.</param>
    public void Open(Action<IEnumerable<ContentHash>> observe)
    {
        if (_stored.Read() is not var (found, since) || !TryOpenBase(found, out _)) return;
        observe(Object!.Replica.References);
        foreach (var (entry, isOwn) in since) ReplayEntry(entry, isOwn);
    }

    /// <summary>
    /// Validates the object's first entry, which gives its type, and computes the ranges of data to request.
    /// Returns null on success, or the reason why this partial copy is not possible.
    /// </summary>
    public Reject? AcceptCreateEntry(Entry create)
    {
        if (create.Hash != id || create.Payload is not Literal.Map payload) return new(RejectCode.HashMismatch, "the create entry belongs to another object");
        string typeId = payload.Text("type") ?? "";
        if (terms.CheckType(typeId) is { } unsupported) return new(RejectCode.InvalidOperation, unsupported);
        if (!types.TryGet(typeId, out var type)) return new(RejectCode.Unsupported, $"the type '{Reject.Excerpt(typeId)}' is not known here");
        if (type.CheckCreate(payload, types, null) is { } invalid) return invalid;
        var (name, isKeyed) = PartSelection.CollectionOf(typeId)!.Value;
        var wanted = new List<WantedRange> { new(StateNames.Authority, true, StateRange.All) };
        foreach (var selection in terms.Selections)
        {
            selection.TryGetRange(typeId, out var range, out _);
            wanted.Add(new(name, isKeyed, range));
        }
        (_create, Wanted) = (create, wanted);
        return null;
    }

    /// <summary>Switches to a new snapshot and stores it. It does not switch if the snapshot is invalid for this object or lacks a local write.</summary>
    /// <param name="to">The trusted signed snapshot, and the received ranges of its state.</param>
    /// <param name="at">The wall-clock time to store with the snapshot.</param>
    /// <param name="now">The time of the sync machine.</param>
    /// <returns>The input for the sync machine: <see cref="SyncInput.EntriesAdmitted"/> if the switch succeeded.</returns>
    public SyncInput SwitchBase(SyncEffect.BaseMoved to, DateTimeOffset at, TimeSpan now)
    {
        var root = to.Claim.Head.Root;
        if (_own.Any(entry => !to.Own.Contains(entry.Hash))) return new SyncInput.EntryDeferred(root, now);
        var since = Followed;
        var next = new PartBase(Create!, to.Claim, to.Ranges, at, terms.Text) { Rules = Object?.Replica.StoredRuleSetName };
        if (!TryOpenBase(next, out var why)) return new SyncInput.EntryRefused(root, why, now);
        bool isStored = TryStore(() =>
        {
            _stored.ReplaceBase(next with { Rules = Object!.Replica.StoredRuleSetName });
            _own.Clear();   // The snapshot contains all local writes, as checked above.
            // Reapply the entries that arrived while the snapshot was downloading.
            foreach (var entry in since) if (ReplayEntry(entry, isOwn: false)) _stored.Add(entry, isOwn: false);
        }, out _);
        return isStored ? new SyncInput.EntriesAdmitted([], now) : new SyncInput.EntryDeferred(root, now);
    }

    /// <summary>The signed snapshot on which the partial copy is based; null until the first snapshot has arrived.</summary>
    public SignedSnapshot? Claim => _base?.Claim;

    /// <summary>The known number of entries in the full object.</summary>
    public int Entries => Base is null ? 0 : Base.Entries + Object!.Replica.Log.Count - _baseCount;

    /// <summary>
    /// Validates entries from a peer, and stores the valid ones.
    /// An entry whose predecessors are not in this partial copy is reported as deferred instead of refused, because the next snapshot will
    /// include it.
    /// </summary>
    public ObjectProtocol.Judged Judge(IReadOnlyList<Entry> offered)
    {
        var judged = Object!.Judge(offered);
        var admitted = Object.TakeUnstored().Select(entry => entry.Entry).ToHashSet();
        if (!TryStore(() => { foreach (var entry in offered) if (admitted.Contains(entry.Hash)) _stored.Add(entry, isOwn: false); }, out _))
            return new([], [], [.. offered.Select(entry => entry.Hash)]);
        Object.Durable.AdvanceTo(Object.Replica.Log.Count);
        admitted.UnionWith(judged.Admitted);
        var deferred = offered.Select(entry => entry.Hash).Except(admitted).Except(judged.Refused.Select(one => one.Entry));
        return judged with { Admitted = [.. admitted], Deferred = [.. deferred] };
    }

    /// <summary>Writes operations and stores their entries.</summary>
    public LocalObject.WriteResult Write(IReadOnlyList<IObjectCommand> commands, Stamp stamp = default)
    {
        LocalObject.WriteResult written = null!;
        if (!TryStore(() => written = Object!.Write(commands, identity, AdmitOwn, stamp), out var why)) return new([], default, new(why));
        Object!.TakeUnstored();   // Clear the object's list of entries that still need storing. AdmitOwn has already stored them.
        Object.Durable.AdvanceTo(Object.Replica.Log.Count);
        return written;
    }

    private Judgement AdmitOwn(Entry entry)
    {
        var verdict = Object!.Replica.Admit(entry);
        if (verdict is not Judgement.Admitted) return verdict;
        _stored.Add(entry, isOwn: true);
        _own.Add(entry);
        return verdict;
    }

    // Runs an action that writes to the store. If the store fails, it reloads the stored state and returns false.
    // Without that reload, the next write would build on entries that exist only in memory.
    private bool TryStore(Action change, out Reject why)
    {
        why = default;
        try
        {
            change();
            return true;
        }
        catch (JournalException failure)
        {
            why = new(RejectCode.NotStored, $"the store refused: {failure.Message}");
            (Object, _base) = (null, null);
            _own.Clear();
            Open(_ => { });
            return false;
        }
    }

    private bool TryOpenBase(PartBase from, out Reject why)
    {
        why = default;
        var payloads = new PayloadStore(id, journal, 0);
        try
        {
            void Hold(ContentHash name, Literal.Map payload) => payloads.Hold(name, JsonText.Write(payload));
            var replica = Replica.OpenPartialCopy(from.Create, from.Claim.Head.Tips, new(from.Ranges, from.Holds),
                payloads, Hold, types, foreign, random, RulesOf(from));
            (Object, _base, _baseCount) = (new(replica, payloads) { CallFailed = CallFailed }, from, replica.Log.Count);
            Object.Durable.AdvanceTo(_baseCount);
            return true;
        }
        catch (InvalidDataException error)
        {
            return Reject.Refuse(RejectCode.InvalidOperation, error.Message, out why);
        }
    }

    private string? RulesOf(PartBase from)
    {
        bool isFinal = from.Rules is { } name && !StoredRuleSet.IsAssumed(name);
        return isFinal ? from.Rules : ReplicaStorage.NamedRulesOf(id, journal)?.Name ?? from.Rules;
    }

    private bool ReplayEntry(Entry entry, bool isOwn)
    {
        var judged = Object!.Judge([entry]);
        bool isAdmitted = Object.TakeUnstored().Count > 0;
        Object.Durable.AdvanceTo(Object.Replica.Log.Count);
        // Keep this device's own entry in the list of writes to send, unless it was refused.
        // Even if it cannot be validated here yet, peers may be able to validate it.
        if (isOwn && judged.Refused.Count == 0) _own.Add(entry);
        return isAdmitted;
    }
}
