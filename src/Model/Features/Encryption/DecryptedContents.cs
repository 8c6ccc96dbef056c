namespace Hhs.Model;

/// <summary>
/// The decrypted view of an end-to-end encrypted object. It decrypts the object's (outer) log into an inner log.
/// An ordinary data type, such as a set, runs on the inner log.
/// </summary>
/// <remarks>
/// <para>An entry has the same hash in both logs. Entries without a readable operation are left out of the inner log.
/// If an entry cannot be decrypted yet, it waits. The entries based on it wait too, so nobody sees a wrong state.</para>
/// <para>Revocations of rights are also copied to the inner log, with the earlier revocations as their predecessors.
/// So each version of the inner log shows which revocations were known.</para>
/// <para><see cref="DecryptedLogBuilder"/> builds the inner log. This class translates versions and rights between the two logs.</para>
/// Source: docs/protocol/private.md#reading.
/// </remarks>
internal sealed class DecryptedContents : IPayloadSource, IExternalPermissions
{
    private readonly PrivateObject _sealed;
    private readonly Keyring _keys;
    private readonly DecryptedLogBuilder _builder;
    private readonly EffectiveContents _effective;

    /// <summary>Decrypts the whole log.</summary>
    public DecryptedContents(PrivateObject obj, Keyring keys) : this(obj, keys, writingDevice: null) => CatchUp();

    private DecryptedContents(PrivateObject obj, Keyring keys, Func<string>? writingDevice)
    {
        (_sealed, _keys, WritingDevice) = (obj, keys, writingDevice);
        _builder = new(obj, keys, this);
        _effective = new(obj, OuterNumberOf);
    }

    /// <summary>
    /// The decrypted object, such as a set or a text. Null if its data type is unknown, or while this device lacks the key to decrypt the first entry.
    /// </summary>
    public ReplicatedObject? Object => _builder.Object;

    /// <summary>The log of the decrypted entries, which is built from the object's encrypted log.</summary>
    public DagLog Log => _builder.Log;

    /// <summary>The encrypted object.</summary>
    public PrivateObject Outer => _sealed;

    /// <summary>Returns the key id with which this device writes. Null if the contents are only read.</summary>
    public Func<string>? WritingDevice { get; init; }

    /// <summary>The number of entries that wait for a key or for another entry, or that only a newer release can read.</summary>
    public int Waiting => WaitingEntries.Count;

    /// <summary>The entries of the encrypted log that <see cref="Waiting"/> counts.</summary>
    public IReadOnlyCollection<int> WaitingEntries => _builder.Waits.Unread;

    /// <summary>
    /// The number of decrypted operations that may refer to an attached file.
    /// They are counted during decryption, so that no entry has to be decrypted again just to look for attachments.
    /// </summary>
    public int AttachmentMentions => _builder.AttachmentMentions.Length;

    /// <summary>The ids of the encryption keys (epochs) that this device lacks and needs to decrypt its waiting entries.</summary>
    public IReadOnlyCollection<ContentHash> MissingEpochs => _builder.Waits.ForKey.Events;

    /// <inheritdoc cref="MoveNotes.Moves"/>
    public IReadOnlyList<(ContentHash To, string Author)> Moves => _builder.MoveNotes.Moves;

    /// <inheritdoc cref="DecryptedLogBuilder.Backlog"/>
    public int Backlog => _builder.Backlog;

    /// <summary>Returns contents that have read nothing yet. Call <see cref="CatchUp()"/> before you use them.</summary>
    public static DecryptedContents Unread(PrivateObject obj, Keyring keys, Func<string>? writingDevice = null) => new(obj, keys, writingDevice);

    /// <summary>Restores a result of <see cref="Save"/>, and decrypts only the first entry. Call <see cref="CatchUp()"/> for later entries and keys.</summary>
    /// <remarks>The caller must have verified that this build saved exactly these bytes.</remarks>
    /// <returns>Null if the snapshot does not fit this log, these keys or these data types.</returns>
    public static DecryptedContents? Restore(PrivateObject obj, Keyring keys, ReadOnlyMemory<byte> snapshot, Func<string>? writingDevice = null)
    {
        var reader = new SnapshotReader(snapshot);
        try
        {
            if (!SnapshotHeader.Matches(reader, obj, keys)) return null;
            var contents = Unread(obj, keys, writingDevice);
            contents._effective.Restore(reader);
            contents._builder.Restore(reader);
            return reader.IsAtEnd ? contents : null;
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    /// <summary>Returns a snapshot of all that was read so far, or null if there is nothing to save. It has plaintext, but no key.</summary>
    /// <remarks>The snapshot fits only a log that begins with all present entries, so save it when those are durable.</remarks>
    public byte[]? Save()
    {
        if (!_builder.CanSave) return null;
        var writer = new SnapshotWriter();
        SnapshotHeader.Write(writer, _sealed, _keys);
        // A space judges its entries itself.
        _effective.Save(writer, JudgeFrom(Log.FrontierVersion), Object!.HasFinality ? 0 : Log.Count);
        _builder.Save(writer);
        return writer.ToArray();
    }

    /// <inheritdoc cref="MoveNotes.EntryOf"/>
    public int NoticeOf(ContentHash to, string author) => _builder.MoveNotes.EntryOf(to, author);

    /// <summary>Returns true if <see cref="AttachmentMentions"/> counts an entry of the decrypted log.</summary>
    public bool MayMentionAttachment(int entry) => _builder.AttachmentMentions.BinarySearch(entry) >= 0;

    /// <summary>Decrypts the new entries, and the waiting entries that new keys make readable.</summary>
    public void CatchUp() => CatchUp(int.MaxValue);

    /// <inheritdoc cref="DecryptedLogBuilder.CatchUp"/>
    public void CatchUp(int entriesMax) => _builder.CatchUp(entriesMax);

    /// <summary>
    /// Converts a version of the encrypted log to the matching version of the decrypted log. Entries that cannot be decrypted yet are left out.
    /// </summary>
    public DagVersion At(DagVersion version) =>
        IsFullyDecrypted(version) ? Log.VersionOf(Log.Merges.HeadsOf(_builder.Heads.Of(version.Tips))) : SearchHeadsIn(version);

    /// <summary>
    /// Returns true if no entry in this version of the encrypted log still waits to be decrypted.
    /// If one waits, a new operation is based on only part of the version. The operation must then list the decrypted entries that it builds on.
    /// </summary>
    public bool IsFullyDecrypted(DagVersion version) => Waiting == 0 || _builder.Heads.HasAll(version.Tips);

    /// <summary>Returns true if an operation on this version of the encrypted log must list the decrypted entries that it builds on.</summary>
    public bool MustNameHeads(DagVersion version) =>
        !IsFullyDecrypted(version) || _builder.InheritsTooManyHeads(_builder.Heads.Of(version.Tips), version.Tips.Length);

    /// <summary>Returns as many decrypted heads of a version as an operation may list. Those of the given device come first, and then the newest.</summary>
    public Position HeadsToName(DagVersion version, string device)
    {
        var heads = At(version).Tips.ToArray().OrderByDescending(head => (_sealed.AuthorOf(OuterNumberOf(head)) == device, head));
        return Log.PositionOf(Log.VersionOf([.. heads.Take(Limits.PrevEntryHashesMax)]));
    }

    /// <inheritdoc/>
    public Literal.Map PayloadOf(ContentHash entry) => _builder.Operations.PayloadOf(entry);

    /// <inheritdoc/>
    public Func<int, bool>? Counts(DagVersion from)
    {
        if (!from.HasSharedMerges) return CountsFrom(from);
        // Listing the heads of a wide merge is costly, and the checks of most operations never call the predicate.
        var counts = new Lazy<Func<int, bool>?>(() => CountsFrom(from), isThreadSafe: false);
        return entry => counts.Value?.Invoke(entry) ?? true;
    }

    /// <inheritdoc/>
    public DagVersion BoundOf(DagVersion start, DagVersion end)
    {
        var (from, to) = (JudgeFrom(start), JudgeFrom(end));
        bool areRightsSame = from == to || !(from.HasRevocations || to.HasRevocations);
        return areRightsSame ? ObjectDelta.BoundOf(Log, start, end) : ObjectDelta.StableBoundOf(Log, start, end);
    }

    /// <inheritdoc/>
    /// <remarks>
    /// A caller's heads are read in the encrypted log, where their history can have waiting entries. A stream would skip those once their key arrives.
    /// In that case the object's id is added as a mark, which <see cref="MarkedVersionOf"/> recognizes. The id adds nothing to the history.
    /// </remarks>
    public Position ResumePositionOf(DagVersion version)
    {
        bool needsMark = Waiting > 0 && version.Tips.Length < Limits.PrevEntryHashesMax && !IsFullyDecrypted(OuterVersionOf(version));
        return needsMark ? Position.Of([.. Log.PositionOf(version).Union([_sealed.Id])]) : Log.PositionOf(version);
    }

    /// <summary>Returns the version of the decrypted log for heads that <see cref="ResumePositionOf"/> has marked, and null for other heads.</summary>
    public DagVersion? MarkedVersionOf(Position heads) =>
        heads.Count > 1 && heads.Contains(_sealed.Id) && Log.TryVersion(heads, out var version) ? Log.MinimalCover(version) : null;

    /// <summary>Returns the number that an entry of the decrypted log has in the encrypted log.</summary>
    public int OuterNumberOf(int entry) => _builder.OuterNumberOf(entry);

    /// <summary>Returns the version of the encrypted log that has the same heads as a version of the decrypted log.</summary>
    public DagVersion OuterVersionOf(DagVersion version) => _sealed.Scope.Log.VersionOf([.. version.Tips.ToArray().Select(OuterNumberOf)]);

    // Returns a predicate that is true for the entries of the decrypted log that still take effect.
    // Only the revocations in version `from` count. Returns null if there are none.
    private Func<int, bool>? CountsFrom(DagVersion from) => _effective.AccordingTo(JudgeFrom(from));

    private RightsJudge JudgeFrom(DagVersion inner) => _sealed.JudgeFrom(OuterVersionOf(inner));

    // The heads of a version with waiting entries change with each key, so they are not recorded.
    // The search goes back from the latest heads, and its cost depends on the entries that the version lacks.
    private DagVersion SearchHeadsIn(DagVersion version)
    {
        List<int> found = [];
        HashSet<int> seen = [.. Log.FrontierVersion.Tips];
        Stack<int> pending = new(seen);
        while (pending.TryPop(out int link))
        {
            if (link >= 0 && _sealed.Scope.Log.Includes(version, OuterNumberOf(link)))
            {
                found.Add(link);
                continue;
            }
            foreach (int earlier in Log.LinksOf(link))
            {
                if (seen.Add(earlier)) pending.Push(earlier);
            }
        }
        return Log.MinimalVersionOf(found);
    }

    /// <summary>In a space, the decrypted heads that an operation may have beyond the number of its predecessors, without listing them.</summary>
    public const int InheritedHeadsMax = 16;
}
