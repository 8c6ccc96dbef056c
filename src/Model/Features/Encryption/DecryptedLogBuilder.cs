namespace Hhs.Model;

/// <summary>Reads the entries of an encrypted (outer) log, and appends their valid operations to the decrypted (inner) log.</summary>
/// <remarks>
/// This class holds all state of <see cref="DecryptedContents"/> that takes a decryption to compute. So a new field needs a place in <see cref="Save"/>.
/// Source: docs/protocol/private.md#reading.
/// </remarks>
internal sealed class DecryptedLogBuilder
{
    private readonly PrivateObject _sealed;
    private readonly Keyring _keys;
    private readonly IExternalPermissions _permissions;
    private readonly ContentReader _reader;
    private readonly InnerHeads _revocationHeads;   // Counts only revocations. Recorded for every entry once the first entry is decrypted.
    private IntList _outerNumbers;   // For each entry of the inner log, its number in the outer log.
    private IntList _attachmentMentions;
    private int _seenEntries, _seenEpochs;
    private int _unfinishedCalls;   // An exception can leave an entry half read. Such a state must not outlast the process.

    public DecryptedLogBuilder(PrivateObject obj, Keyring keys, IExternalPermissions permissions)
    {
        (_sealed, _keys, _permissions) = (obj, keys, permissions);
        _reader = new(obj, keys);
        _revocationHeads = new(obj.Scope.Log, Log);
        Heads = new(obj.Scope.Log, Log);
        MoveNotes = new(obj);
        Operations = new(Log, _reader);
    }

    public DagLog Log { get; } = new();

    public ReplicatedObject? Object { get; private set; }

    /// <summary>The inner heads of each entry. They are recorded once nothing in the entry's history waits, because they are final then.</summary>
    public InnerHeads Heads { get; }

    public ContentWaits Waits { get; } = new();

    public MoveNotes MoveNotes { get; }

    public OperationCache Operations { get; }

    /// <summary>The ascending numbers of the inner entries that may refer to an attached file.</summary>
    public ReadOnlySpan<int> AttachmentMentions => _attachmentMentions.Span;

    /// <summary>The number of entries that are due to be read. New keys count only after the next <see cref="CatchUp"/>.</summary>
    public int Backlog => Waits.Ready.Count + _sealed.Scope.Log.Count - _seenEntries;

    public bool CanSave => Object is not null && _unfinishedCalls == 0;

    public int OuterNumberOf(int entry) => _outerNumbers.Span[entry];

    /// <summary>Decrypts the waiting entries that new keys make readable, and the new entries. A limit lets a UI thread pause in between.</summary>
    public void CatchUp(int entriesMax)
    {
        _keys.CatchUp();
        for (; _seenEpochs < _keys.Epochs.Count; _seenEpochs++) Waits.ForKey.Signal(_keys.Epochs[_seenEpochs]);
        _unfinishedCalls++;
        for (int count = 0; count < entriesMax && Backlog > 0; count++)
        {
            if (Waits.Ready.Count > 0) ReadReady(Waits.Ready.Min);
            else ReadNew(_seenEntries);
        }
        _unfinishedCalls--;
    }

    public void Save(SnapshotWriter writer)
    {
        writer.WriteInt(_seenEntries);
        writer.WriteInts(_outerNumbers.Span);
        Log.Save(writer);
        Heads.Save(writer);
        _revocationHeads.Save(writer);
        Waits.Save(writer);
        MoveNotes.Save(writer);
        writer.WriteInts(AttachmentMentions);
        Operations.Save(writer);
        writer.WriteBytes(Object!.SaveIndex(newEntriesMin: 0));
    }

    /// <summary>Fills a builder that has read nothing.</summary>
    /// <exception cref="InvalidDataException">The snapshot must be discarded.</exception>
    public void Restore(SnapshotReader reader)
    {
        _seenEntries = reader.ReadInt();
        _outerNumbers.AddRange(reader.ReadInts());
        Log.Restore(reader, InnerHashes());
        Heads.Restore(reader);
        _revocationHeads.Restore(reader);
        Waits.Restore(reader);
        MoveNotes.Restore(reader);
        _attachmentMentions.AddRange(reader.ReadInts());
        Operations.Restore(reader);
        OpenInnerObject(_reader.PayloadOf(_sealed.Id));
        if (Object is null) throw new InvalidDataException("the first entry is unreadable");
        Object.RestoreIndex(reader.ReadBytes().Span);
    }

    public bool InheritsTooManyHeads(int[] links, int predecessors) =>
        Object is { HasFinality: true } && Log.Merges.HasMoreHeads(links, predecessors + DecryptedContents.InheritedHeadsMax);

    private void ReadNew(int entry)
    {
        if (Waits.IsUnread(0)) Waits.ForContent.Add(entry, 0);
        foreach (int predecessor in _sealed.Scope.Log.PrevOf(entry))
        {
            if (!Heads.Has(predecessor)) Waits.ForHistory.Add(entry, predecessor);
        }
        Read(entry, isUnread: !_sealed.IsRevocation(entry));
        _seenEntries++;
    }

    private void ReadReady(int entry)
    {
        Waits.Ready.Remove(entry);
        Read(entry, Waits.IsUnread(entry));
    }

    // Takes an entry as far as it can go now. It is called again whenever one of the entry's waits ends.
    private void Read(int entry, bool isUnread)
    {
        var log = _sealed.Scope.Log;
        if (isUnread && !TryAppend(entry)) Waits.AddUnread(entry);
        else if (Waits.IsUnread(entry)) Waits.RemoveUnread(entry);
        if (Waits.IsUnread(0)) return;
        if (!_revocationHeads.Has(entry)) _revocationHeads.Record(entry, isUnread ? null : AppendRevocation(entry));
        if (Waits.IsUnread(entry) || !Heads.HasAll(log.PrevOf(entry))) return;
        if (!Heads.Has(entry)) Heads.Record(entry, Log.TryIndex(log.HashOf(entry), out int own) ? own : null);
        Waits.ForHistory.Signal(entry);
    }

    // Copies an entry into the decrypted log if it revokes rights, and returns its number there.
    // A writer may see the revocation without being able to decrypt the content before it, and must still be able to build on it.
    // So the copy depends only on earlier revocations, and not on content entries.
    private int? AppendRevocation(int entry)
    {
        if (Log.Count == 0 || !_sealed.IsRevocation(entry)) return null;
        int[] earlier = _revocationHeads.Before(entry);
        return Append(entry, earlier.Length > 0 ? earlier : [0], [new(ObjectScope.ExternalPermissionsKey, "t")]);
    }

    // Decrypts an entry and appends it to the decrypted log. Returns false if the entry has to wait, for example for a key.
    // Returns true if the entry was appended, or is skipped permanently.
    private bool TryAppend(int entry)
    {
        var result = _reader.Decrypt(entry, out var content, out var missingEpoch);
        if (missingEpoch is { } epoch) Waits.ForKey.Add(entry, epoch);
        if (result != DecryptResult.Decrypted) return result == DecryptResult.Invalid;
        if (content!.Count == 1 && ContentHash.TryParse(content.Text("moved"), out var to)) MoveNotes.Add(entry, to);
        if (content["do"] is not Literal.Map operation || content.Count != (content.Has("on") ? 2 : 1)) return true;
        return content["on"] is { } named ? TryAppendOnNamed(entry, operation, named) : TryAppendOnHistory(entry, operation);
    }

    private bool TryAppendOnHistory(int entry, Literal.Map operation)
    {
        var predecessors = _sealed.Scope.Log.PrevOf(entry);
        if (!Heads.HasAll(predecessors)) return false;
        int[] links = Heads.Of(predecessors);
        if (InheritsTooManyHeads(links, predecessors.Length)) return true;
        if (AppendIfValid(entry, operation, links) is { } own) Heads.RecordSoleHead(entry, own);
        return true;
    }

    private bool TryAppendOnNamed(int entry, Literal.Map operation, Literal named)
    {
        var log = _sealed.Scope.Log;
        if (!Position.TryRead(named, Limits.PrevEntryHashesMax, out var on, out _) || on.Count == 0) return true;
        if (!log.TryVersion(on, out var outerBase) || !log.Includes(log.VersionBefore(entry), outerBase)) return true;
        // While the first entry waits, the revocations are missing too.
        if (Waits.IsUnread(0)) return false;
        int[] awaited = [.. outerBase.Tips.ToArray().Where(Waits.IsUnread)];
        foreach (int other in awaited) Waits.ForContent.Add(entry, other);
        if (awaited.Length > 0) return false;
        if (!Log.TryVersion(on, out var innerBase) || !Log.IsMinimal(innerBase)) return true;
        AppendIfValid(entry, operation, Log.Merges.Reduce([.. innerBase.Tips, .. _revocationHeads.Before(entry)]));
        return true;
    }

    private int? AppendIfValid(int entry, Literal.Map operation, int[] links)
    {
        if (TagsOf(operation, _sealed.Scope.Log.HashOf(entry), Log.VersionOfLinks(links), entry) is not { } tags) return null;
        if (MentionsAttachment(operation)) _attachmentMentions.Add(Log.Count);
        int number = Append(entry, links, tags);
        // A space keeps its own items, and does not read old operations again.
        if (!Object!.HasFinality) Operations.Add(number, operation);
        return number;
    }

    private int Append(int entry, int[] links, Tag[] tags)
    {
        _outerNumbers.Add(entry);
        return Log.AppendOnLinks(_sealed.Scope.Log.HashOf(entry), links, tags);
    }

    private static bool MentionsAttachment(Literal value)
    {
        if (value is Literal.Array array)
        {
            foreach (var item in array.Items) if (MentionsAttachment(item)) return true;
        }
        if (value is not Literal.Map map) return false;
        foreach (var (name, inner) in map.Entries) if (name == "attachment" || MentionsAttachment(inner)) return true;
        return false;
    }

    // Validates a decrypted operation, and returns its index tags. Returns null if the object's data type refuses the operation.
    // Every reader then ignores the operation.
    private Tag[]? TagsOf(Literal.Map operation, ContentHash entry, DagVersion at, int outer)
    {
        if (outer == 0) return OpenInnerObject(operation);
        if (Object is null || at.IsEmpty || PayloadBounds.Check(operation, Limits.JsonDepthMax, false) is not null) return null;
        return Object.Check(operation, at) == Verdict.Valid ? [.. Object.Describe(operation, entry)] : null;
    }

    private Tag[]? OpenInnerObject(Literal.Map create)
    {
        var types = _sealed.Scope.Types;
        if (ContentsOutline.TypeOf(create, types) is not { } type) return null;
        var scope = new ObjectScope(_sealed.Id, Log, Operations, types, NoForeignObjects.Instance)
        {
            ExternalPermissions = _permissions, Authors = AuthorOf, Nonces = _sealed.Scope.Nonces,
        };
        Object = type.Open(scope, create);
        return [.. Object.TagsOfCreate()];
    }

    // Returns the id of the member who wrote an entry, instead of the id of the signing device, because users think of authors as people.
    private string AuthorOf(int entry) => _sealed.PersonOf(OuterNumberOf(entry));

    private ContentHash[] InnerHashes()
    {
        var outer = _sealed.Scope.Log.Hashes;
        var numbers = _outerNumbers.Span;
        var hashes = new ContentHash[numbers.Length + SpareEntries];
        for (int entry = 0; entry < numbers.Length; entry++) hashes[entry] = outer[numbers[entry]];
        return hashes;
    }

    private const int SpareEntries = 512;   // Without room, the first new entry would double a restored log's largest array.
}
