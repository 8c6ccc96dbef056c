using System.Diagnostics;
using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Model.Parts;

namespace Hhs.Replicas;

/// <summary>This device's copy of one object: it writes local changes, validates received entries, and answers queries.</summary>
/// <remarks>
/// <para>
/// Inputs: commands (<see cref="Write"/>), entries from peers (<see cref="Judge"/>) or from a file (<see cref="Import"/>), and queries
/// (<see cref="Answer"/>). A write builds the entry, chooses its predecessors, and appends it to the log in memory.
/// </para>
/// <para>
/// Outputs: return values only. This class neither stores nor sends entries. Its owner passes <see cref="TakeUnstored"/> to the journal,
/// one batch at a time, and calls <see cref="MarkStored"/> after each. In a running peer, <see cref="ObjectMachine"/> decides when that happens.
/// </para>
/// <para>
/// Threading: not thread-safe. Only the owner's actor or event loop may call it. The gossip channel may read <see cref="Durable"/> on another thread.
/// </para>
/// <para>
/// Invariants: local and received entries pass the same validation, <see cref="Replica.Admit"/>. Entries become durable in the order of the log.
/// Queries see only durable entries, unless <see cref="ReadsUnstored"/> is set. A refused command leaves the earlier commands of its call written.
/// </para>
/// <para>
/// Neighbours: <see cref="Replica"/> holds the log and the data type, <see cref="PayloadStore"/> the payloads, and <see cref="DurablePrefix"/>
/// the stored prefix. <see cref="CommandPlanner"/> expands an undo into operations, and <see cref="PredecessorChooser"/> picks among too many heads.
/// <see cref="EncryptedObject"/> takes over the writes and reads of a private object.
/// </para>
/// </remarks>
/// <param name="replica">The object's log and data type.</param>
/// <param name="payloads">The payloads of the object's entries.</param>
/// <param name="tipsMax">The maximum number of predecessors of a locally written entry.</param>
internal sealed class LocalObject(Replica replica, PayloadStore payloads, int tipsMax = Limits.PrevEntryHashesMax)
{
    private readonly PredecessorChooser _predecessors = new(replica, tipsMax);
    private List<JournalEntry> _unstored = [];
    // True while a new entry is being added to the log. An exception during that time may leave the entry half added, so the object must then be reloaded.
    private bool _isAdmitting;

    /// <summary>The object's log and type.</summary>
    public Replica Replica => replica;

    /// <summary>The prefix of the log that the journal has stored.</summary>
    public DurablePrefix Durable { get; } = new(replica, payloads);

    /// <summary>True if queries also see entries that are not durable yet. The owner must then delay its responses until those entries are stored.</summary>
    public bool ReadsUnstored { get; init; }

    /// <summary>The device key that decrypts private objects. With null, their contents cannot be read.</summary>
    public SecretKey? DecryptionKey { get; init; }

    /// <summary>
    /// A callback that is told of an unexpected exception in a command, query or subscription.
    /// If it is set, only the failing call is refused, and the object keeps running. If it is null, the exception propagates.
    /// </summary>
    public Action<Exception>? CallFailed { get; init; }

    /// <summary>The version that a write treats as the latest, if the log has branches that the write must ignore. Otherwise null.</summary>
    public DagVersion? AssumedLatest { get; set; }

    /// <summary>The store that holds the object.</summary>
    public IJournal Journal => payloads.Journal;

    /// <inheritdoc cref="DeliveryTracker"/>
    public DeliveryTracker Deliveries => field ??= new(this);

    /// <summary>Returns false if another device has written the entry. Only a private object knows that, and an owner's phrase can be anywhere.</summary>
    public bool MayBeOwn(int entry)
    {
        if (Members is not { } members) return true;
        string author = members.Outer.AuthorOf(entry);
        return members.Outer.Owners.ContainsKey(author) || members.Keys.Any(key => key.Id == author);
    }

    /// <summary>The maximum number of predecessors of a locally written entry.</summary>
    public int TipsMax => tipsMax;

    /// <summary>The log index of the last entry that this instance wrote, or -1 before its first write.</summary>
    public int LastOwnEntry { get; private set; } = -1;

    /// <summary>The number of entries that queries can see: all entries if <see cref="ReadsUnstored"/> is set, and otherwise only the durable ones.</summary>
    public int Count => ReadsUnstored ? replica.Log.Count : Durable.Count;

    /// <summary>The latest version that queries can see. It includes entries that are not durable yet only if <see cref="ReadsUnstored"/> is set.</summary>
    public DagVersion VisibleVersion => ReadsUnstored ? replica.Log.FrontierVersion : Durable.Version;

    /// <inheritdoc cref="EncryptedObject.Members"/>
    public MemberView? Members => Encrypted?.Members;

    /// <summary>The snapshot from which a private object's contents are opened.</summary>
    public ContentsSnapshot Snapshot { get => field ??= new(Journal.Persistent?.Snapshots); init; }

    /// <inheritdoc cref="EncryptedObject.HasJoined"/>
    public bool HasJoined => Encrypted is { HasJoined: true };

    /// <summary>Returns the data that this device can read at a version, or null if the object is private and the device cannot decrypt it.</summary>
    public (ReplicatedObject Object, DagVersion At)? ContentsAt(DagVersion version)
    {
        if (Encrypted is { } encrypted) return encrypted.ContentsAt(version);
        return (replica.Object!, version);
    }

    /// <summary>Writes commands in order, each based on the previous one, and stops at the first that is refused.</summary>
    /// <remarks>A command is based on the latest version, or on the version that <see cref="ObjectMessages.At"/> names.</remarks>
    /// <param name="commands">The commands.</param>
    /// <param name="author">The key that signs the operations.</param>
    /// <param name="admit">A wrapper around <see cref="Replica.Admit"/>, for example for tracing; null for none.</param>
    /// <param name="stamp">The time and author name to record in the operations.</param>
    public WriteResult Write(
        IReadOnlyList<IObjectCommand> commands,
        SecretKey author,
        Func<Entry, Judgement>? admit = null,
        Stamp stamp = default)
    {
        var batch = new Batch(this, admit ?? Admit, commands.Count);
        try
        {
            return WriteEach(commands, author, stamp, batch);
        }
        catch (Exception failure) when (IsCallFailure(failure))
        {
            return new(batch.Admitted, batch.Admitted.LastOrDefault(), RefuseCall(failure));
        }
    }

    private WriteResult WriteEach(IReadOnlyList<IObjectCommand> commands, SecretKey author, Stamp stamp, Batch batch)
    {
        if (WhyNotUsable() is { } unusable) return new([], default, unusable);
        if (CommandPlanner.Plan(this, ref commands, author) is { } why) return new([], default, new(why));
        foreach (var command in commands)
        {
            if (WriteOrSplit(command, author, stamp, batch) is { } refused) return new(batch.Admitted, batch.Last, refused);
        }
        return new(batch.Admitted, batch.Last, null);
    }

    private ObjectProtocol.Refused? WriteOrSplit(IObjectCommand command, SecretKey author, Stamp stamp, Batch batch)
    {
        var refused = WriteOne(command, author, stamp, batch);
        if (refused?.Why.Code != RejectCode.OverLimit || command is not ISplittableCommand large) return refused;
        if (ContentsAt(replica.Log.FrontierVersion) is not var (contents, now)) return refused;
        var parts = large.Split(contents, now, Encrypted is null ? Limits.PayloadBytesMax : MemberView.OperationBytesMax);
        if (parts.Count < 2) return refused;
        foreach (var part in parts)
        {
            if (WriteOne(part, author, stamp, batch) is { } partRefused) return partRefused;
        }
        return null;
    }

    // Writes one command. Returns the refusal, or null if the command was written.
    private ObjectProtocol.Refused? WriteOne(IObjectCommand command, SecretKey author, Stamp stamp, Batch batch)
    {
        if (WhyNoBaseVersion(command, batch.Last, out var on) is { } unknown) return new(unknown);
        var target = replica.Object!;
        target.Scope.Nonces?.Prepare(stamp, followsOwn: FollowsOwnEntry(on));
        if (Encrypted is { } encrypted)
            return encrypted.Write(command, on, author, batch) is { } refusal ? new(refusal) { More = encrypted.Explain(command, on, author) } : null;

        // Build the entry's payload.
        if (TryBuild(command, on, author, out var why) is not { } payload) return new(why);
        if (target.Scope.PartialData?.CheckWritable(target, (Literal.Map)payload) is { } missing) return new(missing);

        // Choose the entry's predecessors. Normally these are all heads of the version `on`. If there are more heads than an entry can list, pick a subset.
        if (on.Tips.Length > tipsMax)
        {
            int own = command is ObjectMessages.At ? on.Tips[^1] : LastOwnEntry;
            var chosen = TransactionPart.In(payload) is { Number: > 1 } && LastOwnEntry >= 0
                ? replica.Log.VersionOf(LastOwnEntry)   // A part has no other predecessor than the previous part.
                : _predecessors.Choose((Literal.Map)payload, on, own, author, batch.Append, out why);
            if (chosen is null) return new(why);
            (payload, on) = (target.SignAgainAt((Literal.Map)payload, chosen, author), chosen);
        }

        // Append the entry to the log.
        if (batch.Append(payload, on, out why) >= 0) return null;
        return new(why) { More = command.Explain(replica.Object!, on, author) };
    }

    /// <summary>Returns true if a command changes the members of a private object, and so leaves its contents alone.</summary>
    public static bool ChangesMembers(IObjectCommand command) => command is IMemberCommand;

    /// <summary>Returns true if an exception affects only one call, so that the object can continue.</summary>
    /// <remarks>Store errors and broken invariants give false, because the object must be reloaded after them.</remarks>
    public bool IsCallFailure(Exception failure)
    {
        bool needsReload = failure is JournalException or InvalidDataException or UnreachableException or OutOfMemoryException;
        return CallFailed is not null && !_isAdmitting && !needsReload;
    }

    /// <summary>Reports an exception for which <see cref="IsCallFailure"/> is true, and returns the refusal for the caller.</summary>
    public ObjectProtocol.Refused RefuseCall(Exception failure)
    {
        CallFailed!(failure);
        return Refusal(RejectCode.InvalidOperation, $"the call failed with {failure.GetType().Name}: {failure.Message}");
    }

    /// <summary>
    /// Validates entries from a peer, or the object's first entry, and adds the valid ones to the log.
    /// The result lists the entries that were already durable, those that were refused, and those that wait for another object.
    /// </summary>
    /// <remarks>The result omits the newly added entries, because they are announced only when they are durable.</remarks>
    /// <param name="offered">The entries, in topological order.</param>
    /// <param name="admit">See <see cref="Write"/>.</param>
    public ObjectProtocol.Judged Judge(IReadOnlyList<Entry> offered, Func<Entry, Judgement>? admit = null)
    {
        List<ContentHash> known = [], deferred = [], postponed = [];
        List<(ContentHash, Reject)> refused = [];
        admit ??= Admit;
        foreach (var entry in offered)
        {
            switch (admit(entry))
            {
                case Judgement.Admitted(_, var tags): _unstored.Add(payloads.Record(entry, tags)); break;
                case Judgement.Known: if (Durable.Contains(entry.Hash)) known.Add(entry.Hash); break;
                case Judgement.Refused(var why): refused.Add((entry.Hash, why)); break;
                case Judgement.Waiting:
                    // Report the entry as deferred only if all its predecessors are in the log.
                    // Otherwise the missing predecessor was already reported as refused or deferred. That report also applies to this entry.
                    if (replica.Log.MissingOf(entry.Header.PrevEntryHashes).Count == 0) (NeedsSuccessors(entry) ? postponed : deferred).Add(entry.Hash);
                    break;
            }
        }
        return new(known, refused, deferred) { Postponed = postponed };
    }

    // The sync offers a deferred entry again without its successors, so the first part of a transaction would never get the others.
    private bool NeedsSuccessors(Entry entry) => TransactionPart.In(entry.Payload) is { IsLast: false } && replica.Object?.Scope.PartialData is null;

    /// <summary>Validates imported entries, and stops at the first that is refused or needs another object.</summary>
    /// <remarks>An entry that waits for another entry of the same object is retried after the others, for a limited number of rounds.</remarks>
    /// <returns>The last accepted entry, or null if there is none, and the result of the last validation.</returns>
    public (ContentHash? Last, Judgement? End) Import(IReadOnlyList<Entry> entries)
    {
        ContentHash? last = null;
        Judgement? verdict = null;
        int previousCount = int.MaxValue;
        for (int round = 0; round < ImportRoundsMax && entries.Count > 0; round++)
        {
            bool madeProgress = entries.Count < previousCount;
            if (!madeProgress) break;
            previousCount = entries.Count;
            var retry = new List<Entry>();
            foreach (var entry in entries)
            {
                verdict = replica.AdmitImported(entry);
                bool waitsWithinObject = verdict is Judgement.Waiting(var on) && on.All(dependency => dependency.Object is null);
                if (waitsWithinObject)
                {
                    retry.Add(entry);
                    continue;
                }
                if (verdict is Judgement.Refused or Judgement.Waiting) return (last, verdict);
                if (verdict is Judgement.Admitted(_, var tags)) _unstored.Add(payloads.Record(entry, tags));
                last = entry.Hash;
            }
            entries = retry;
        }
        return (last, verdict);
    }

    /// <summary>True if some validated entries have not been handed over for storing yet.</summary>
    public bool HasUnstored => _unstored.Count > 0;

    /// <summary>The validated entries that have not been handed over for storing yet.</summary>
    public IReadOnlyList<JournalEntry> Unstored => _unstored;

    /// <summary>Removes and returns the entries that were added to the log since the last call, for the caller to store.</summary>
    public IReadOnlyList<JournalEntry> TakeUnstored()
    {
        var taken = _unstored;
        _unstored = [];
        return taken;
    }

    /// <summary>
    /// Works like <see cref="TakeUnstored"/>. But if the object is an attachment, it takes only about 1 MiB at a time, so that a large file
    /// does not delay the commits of other objects.
    /// </summary>
    /// <remarks>Take the rest after <see cref="MarkStored"/>.</remarks>
    public IReadOnlyList<JournalEntry> TakeNextUnstored()
    {
        if (replica.Object is not AttachmentObject || _unstored.Count <= PiecesPerCommitMax) return TakeUnstored();
        var taken = _unstored[..PiecesPerCommitMax];
        _unstored.RemoveRange(0, PiecesPerCommitMax);
        return taken;
    }

    /// <summary>Marks a batch from <see cref="TakeUnstored"/> as durable, and returns the hashes of its entries.</summary>
    public IReadOnlyList<ContentHash> MarkStored(IReadOnlyList<JournalEntry> entries)
    {
        var hashes = new ContentHash[entries.Count];
        for (int i = 0; i < hashes.Length; i++)
        {
            hashes[i] = entries[i].Entry;
            payloads.MarkStored(hashes[i], shouldCache: hashes.Length <= CachedBatchMax);
        }
        Durable.AdvanceTo(Durable.Count + hashes.Length);
        return hashes;
    }

    /// <summary>Runs a query. Returns <see cref="ObjectProtocol.Answered"/> or <see cref="ObjectProtocol.Refused"/>.</summary>
    /// <exception cref="MissingDependencyException">The query needs another object that has not arrived yet.</exception>
    public object Answer(ObjectProtocol.Ask ask)
    {
        if (Durable.Count == 0) return ObjectProtocol.NotHere(replica.Id);
        if (WhyNotUsable() is { } unusable) return unusable;
        var version = VisibleVersion;
        if (ask.At is { } heads && WhyNoVersion(heads, out version) is { } unknown)
            return new ObjectProtocol.Refused(unknown);
        try
        {
            return AnswerAt(ask.Query, version);
        }
        catch (ArgumentException error)   // The query had a bad argument.
        {
            return new ObjectProtocol.Refused(Reject.Of(error));
        }
        catch (NotHeldException missing)
        {
            return Refusal(RejectCode.Declined, missing.Message);
        }
        catch (Exception failure) when (failure is not MissingDependencyException && IsCallFailure(failure))
        {
            return RefuseCall(failure);
        }
    }

    /// <summary>The object's <see cref="ObjectProtocol.Status"/>, or <see cref="ObjectProtocol.Refused"/> if none of its entries is durable yet.</summary>
    public object Status
    {
        get
        {
            if (Durable.Count == 0) return ObjectProtocol.NotHere(replica.Id);
            string typeId = Members?.TypeId ?? replica.Object!.TypeId;
            var heads = ReadsUnstored ? replica.Log.Frontier : Durable.Frontier;
            var status = new ObjectProtocol.Status(replica.Id, typeId, Count, heads)
            {
                MissingEntries = payloads.Journal.QuarantinedOf(replica.Id),
            };
            return Encrypted?.WithAccess(status) ?? status;
        }
    }

    /// <summary>Returns a range of the entries that queries can see, with their payloads.</summary>
    public ObjectProtocol.Log ReadLog(ObjectProtocol.GetLog get)
    {
        var entries = new List<Entry>();
        for (int i = Math.Max(0, get.From); i < Count && entries.Count < get.CountMax; i++)
        {
            var (header, payload) = (replica.Log.HeaderOf(i), payloads.PayloadOf(replica.Log.HashOf(i)));
            if (!Entry.TryMake(header, payload, out var entry, out var why))
                throw new InvalidDataException(why.ToString());
            entries.Add(entry);
        }
        return new(entries, Count);
    }

    /// <summary>Returns a refusal if the object has not arrived or its type is unknown, and null if it can be written and queried.</summary>
    /// <remarks>An object of an unknown type is still stored, served, counted and listed. Source: docs/protocol/types.md.</remarks>
    public ObjectProtocol.Refused? WhyNotUsable()
    {
        if (replica.Object is null) return ObjectProtocol.NotHere(replica.Id);
        if (replica.Object is not OpaqueObject) return null;
        string type = Reject.Excerpt(replica.Object.TypeId);
        return Refusal(RejectCode.Unsupported, $"the type '{type}' of object {replica.Id} is not known here: it is kept and relayed unread");
    }

    // The next members are steps of a write or read. They are public because CommandPlanner and EncryptedObject use them too.

    /// <summary>Finds the version with the given heads. Returns a refusal if queries cannot see that version, and otherwise null.</summary>
    public Reject? WhyNoVersion(Position heads, out DagVersion version)
    {
        bool isInLog = replica.Log.TryVersion(heads, out version!);
        if (isInLog && (version.Tips.Length == 0 || version.Tips[^1] < Count)) return null;
        var missing = heads.FirstOrDefault(entry => !Durable.Contains(entry), heads[0]);
        return new(RejectCode.InvalidOperation, $"object {replica.Id} has no such version here: it lacks entry {missing}");
    }

    /// <summary>Finds the version that a command is based on. Returns a refusal if that version is unusable, and otherwise null.</summary>
    /// <param name="command">The command. It is based on the latest version, unless it is an <see cref="ObjectMessages.At"/>.</param>
    /// <param name="last">
    /// The entry that the previous command of the same call wrote, or default. It is added to the version, so that the commands follow each other.
    /// </param>
    /// <param name="on">Receives the version.</param>
    public Reject? WhyNoBaseVersion(IObjectCommand command, ContentHash last, out DagVersion on)
    {
        var log = replica.Log;
        on = log.FrontierVersion;
        if (command is not ObjectMessages.At(var seen, _)) return null;
        if (WhyNoVersion(seen, out on) is { } unknown) return unknown;
        if (on.Tips.Length == 0)
            return new(RejectCode.InvalidOperation, "nothing can be written at the version before the first entry");
        if (log.TryIndex(last, out int own)) on = log.VersionOf([.. on.Tips, own]);
        on = log.MinimalCover(on);
        // If this is the latest version, use the log's own DagVersion instance for it, because queries are faster on that instance.
        if (on.Tips.SequenceEqual(log.FrontierVersion.Tips)) on = log.FrontierVersion;
        return null;
    }

    /// <summary>
    /// Builds a command's payload. If the caller made a mistake, such as a bad argument, it returns null and a reason instead of throwing,
    /// so that the object keeps running.
    /// </summary>
    public static Literal? Build(
        IObjectCommand command, ReplicatedObject target, DagVersion on, SecretKey author, out Reject why)
    {
        try
        {
            return command.Build(target, on, author, out why);
        }
        catch (Exception error) when (IsCallerError(error))
        {
            why = Reject.Of(error);
            return null;
        }
    }

    /// <summary>Builds a command's payload for an unencrypted object. Returns null and a reason if it may not be written at the version.</summary>
    public Literal? TryBuild(IObjectCommand command, DagVersion on, SecretKey author, out Reject why)
    {
        try
        {
            if (command is ObjectMessages.At at) command = at.Command;
            if (Build(command, replica.Object!, on, author, out why) is not { } payload) return null;
            var latest = AssumedLatest ?? replica.Log.FrontierVersion;
            if (payload is not Literal.Map operation) return payload;
            bool isOnLatest = ReferenceEquals(on, latest) || replica.Log.Includes(on, latest);
            if (isOnLatest) return payload;
            // The write is based on an earlier version. Refuse an operation such as a revocation, because it could cancel newer writes that
            // its author has not seen. Also refuse the write if the author has since lost the permission, because the entry would have no effect.
            if (replica.Object!.AffectsConcurrentWrites(operation)) why = NeedsLatestVersion;
            else if (replica.Object.CheckPermission(operation, latest) is { } lost) why = lost;
            else return payload;
            return null;
        }
        catch (Exception error) when (IsCallerError(error))
        {
            why = Reject.Of(error);
            return null;
        }
    }

    /// <summary>Returns true if an exception means a bad argument, or a command that needs data which this device lacks.</summary>
    public static bool IsCallerError(Exception failure) =>
        failure is ArgumentException or MissingDependencyException or NotHeldException;

    // Null unless the object is private.
    private EncryptedObject? Encrypted => replica.Object is PrivateObject ? field ??= new(this) : null;

    private Func<Entry, Judgement> Admit => field ??= replica.Admit;

    private bool FollowsOwnEntry(DagVersion on) =>
        LastOwnEntry >= 0 && on.Tips.Length <= tipsMax && replica.Log.Includes(on, LastOwnEntry);

    // Validates a new entry and appends it to the log. Returns its log index, or -1 and the reason for the refusal.
    private int Append(Batch batch, Literal payload, DagVersion on, out Reject why)
    {
        why = default;
        var entry = Entry.Make(payload, replica.Log.PositionOf(on), replica.Rules.Spelling);
        _isAdmitting = true;
        var verdict = batch.Admit(entry);
        if (verdict is Judgement.Admitted(_, var tags))
        {
            batch.Admitted.Add(entry.Hash);
            _unstored.Add(payloads.Record(entry, tags));
        }
        _isAdmitting = false;
        switch (verdict)
        {
            case Judgement.Refused(var refusal):
                why = refusal;
                return -1;
            case Judgement.Waiting:
                why = new(RejectCode.InvalidOperation, "something that the operation depends on is not here yet");
                return -1;
        }
        batch.Last = entry.Hash;
        replica.Log.TryIndex(entry.Hash, out int index);
        return LastOwnEntry = index;
    }

    private object AnswerAt(IObjectQuery query, DagVersion version)
    {
        if (query is PresenceMessages.GetKeys) return new ObjectProtocol.Answered(PresenceMessages.GetKeys.Of(Members));
        // This query starts a subscription that needs no contents, such as that of presence.
        if (query is ObjectMessages.Since { Delta: ObjectMessages.Something, Version.Count: 0 } && Members?.TypeId is not null)
            return new ObjectProtocol.Answered(new ObjectMessages.Changed(true, replica.Log.PositionOf(version)));
        if (Encrypted is { } encrypted) return encrypted.Answer(query, version);
        if (query is AccessMessages.AsMembersSee) return new ObjectProtocol.Refused(NoReadAccess);
        replica.Object!.Scope.Reader = DecryptionKey?.KeyId;
        return new ObjectProtocol.Answered(query.Answer(replica.Object, version));
    }

    private static ObjectProtocol.Refused Refusal(RejectCode code, string detail) => new(new(code, detail));

    /// <summary>The refusal for reading or writing a private object if this device is no member or has no key yet.</summary>
    public static readonly Reject NoReadAccess =
        new(RejectCode.Declined, "the object is private, and this device is no member of it, or has not got its key yet");

    private static readonly Reject NeedsLatestVersion =
        new(RejectCode.InvalidOperation, "a change that affects the writes of others must be based on all that is known, not on an earlier version");

    // The largest batch of stored entries whose payloads are cached. The payloads of a larger batch would only push each other out of the cache.
    private const int CachedBatchMax = 256;
    private const int PiecesPerCommitMax = 16;
    // The maximum number of passes over imported entries that still wait for other entries. It limits how long one import blocks other requests.
    private const int ImportRoundsMax = 8;

    /// <summary>The state of one call of <see cref="Write"/>: the entries that it has appended so far.</summary>
    public sealed class Batch(LocalObject owner, Func<Entry, Judgement> admit, int capacity)
    {
        /// <summary>Validates an entry and adds it to the log in memory.</summary>
        public Func<Entry, Judgement> Admit => admit;

        /// <summary>The hashes of the new entries, in the order of writing.</summary>
        public List<ContentHash> Admitted { get; } = new(capacity);

        /// <summary>
        /// The entry of the last command written so far; default if there is none yet. The write is acknowledged when this entry is durable.
        /// </summary>
        public ContentHash Last { get; set; }

        /// <summary>Appends an entry whose predecessors are the heads of a version. Returns its log index, or -1 and the reason.</summary>
        public int Append(Literal payload, DagVersion on, out Reject why) => owner.Append(this, payload, on, out why);
    }

    /// <summary>The result of <see cref="Write"/>.</summary>
    /// <param name="Admitted">The new entries, in the order of writing.</param>
    /// <param name="Last">
    /// The entry of the last written command, or default if there is none. It is not new if the log already had an identical entry.
    /// </param>
    /// <param name="Refused">The refusal of the command that stopped the write; null if all commands were written.</param>
    public sealed record WriteResult(IReadOnlyList<ContentHash> Admitted, ContentHash Last, ObjectProtocol.Refused? Refused)
    {
        /// <summary>Returns the response for the writer: <see cref="ObjectProtocol.Applied"/> or <see cref="ObjectProtocol.Refused"/>.</summary>
        public object ToResponse(Byline? by)
        {
            var entries = by is null ? null : Admitted;
            if (Refused is not null) return Refused with { Entries = entries };
            return new ObjectProtocol.Applied(Last) { Entries = entries };
        }
    }
}
