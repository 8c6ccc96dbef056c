namespace Hhs.Model;

/// <summary>Answers the questions of background work about a private object from its keys and a few entries, without decrypting the log.</summary>
/// <remarks>An answer that begins with "may" is true in case of doubt. The caller then asks the <see cref="DecryptedContents"/>.</remarks>
/// <param name="obj">The private object.</param>
/// <param name="keys">The encryption keys that this device has.</param>
internal sealed class ContentsOutline(PrivateObject obj, Keyring keys)
{
    private readonly ContentReader _reader = new(obj, keys);
    private readonly Dictionary<int, Literal.Map> _contents = [];
    private (int Keys, int Entries) _keysGrewAt;
    private int _searchedCount;

    /// <summary>The create payload of the contents. Null if it is invalid, its type is unknown, or this device lacks its key.</summary>
    public Literal.Map? Create => field ??= ReadCreate();

    /// <summary>True if the log hands out a key that this device lacks.</summary>
    public bool MayLackKeys
    {
        get
        {
            CatchUp();
            return obj.Scope.TagsWithKey(PrivateTags.Epoch).Any(tag => keys.SeedOf(ContentHash.Parse(tag.Value)) is null);
        }
    }

    /// <summary>True if an owner's device may have announced a move. A device writes no edit after that, so its latest content tells.</summary>
    public bool MayHaveMoved
    {
        get
        {
            CatchUp();
            if (keys.Count == 0) return false;
            var judge = obj.JudgeFrom(Latest);
            var devices = obj.Owners.Keys.SelectMany(owner => obj.DevicesNamedBy(owner, Latest).Append(owner));
            int[] latest = [.. devices.Where(device => judge.Of(device, Latest) == Right.Own).SelectMany(LatestContentsOf)];
            return latest.Length > EntriesMax || latest.Any(entry => ContentOf(entry)?.Has("do") != true);
        }
    }

    /// <summary>Returns true if the entries from the given number on may have made a matching content readable.</summary>
    public bool MayHaveNew(int first, Func<Literal.Map, bool> matches)
    {
        CatchUp();
        if (keys.Count == 0) return false;
        var entries = Enumerable.Range(first, obj.Scope.Log.Count - first);
        _searchedCount += entries.Count();
        if (_searchedCount > SearchedMax) return true;
        // A new key can make any earlier entry readable.
        if (_keysGrewAt.Entries > first && entries.Any(entry => obj.Scope.TagsOf(entry, PrivateTags.Epoch).Any())) return true;
        return entries.Where(HasContent).Any(entry => ContentOf(entry) is not { } content || matches(content));
    }

    /// <summary>Returns the entries with content that a key has signed, and that no other such entry follows.</summary>
    public IReadOnlyList<int> LatestContentsOf(string author) =>
        obj.Scope.Log.Cover(Latest, TagFilter.Of(obj.Scope.Tag(PrivateTags.Author, author)), HasContent);

    /// <summary>Returns true if an entry has a ciphertext.</summary>
    public bool HasContent(int entry) => obj.EntryAt(entry).Content is not null;

    /// <summary>Decrypts one entry, without validating its operation. Returns null if that fails.</summary>
    public Literal.Map? ContentOf(int entry)
    {
        if (_contents.TryGetValue(entry, out var known)) return known;
        CatchUp();
        if (_reader.Decrypt(entry, out var content, out _) != DecryptResult.Decrypted) return null;
        if (_contents.Count == CachedMax) _contents.Clear();
        return _contents[entry] = content!;
    }

    /// <summary>Returns the data type that a create payload names, or null if the payload is invalid inside a private object.</summary>
    public static IReplicatedType? TypeOf(Literal.Map create, TypeRegistry types)
    {
        if (types.FindPrivate(create.Text("type") ?? "") is not { } type) return null;
        return type.CheckCreate(create, types, null) is null && Types.Authority.AuthorityRules.Read(create) is null ? type : null;
    }

    private DagVersion Latest => obj.Scope.Log.FrontierVersion;

    private void CatchUp()
    {
        keys.CatchUp();
        if (keys.Count > _keysGrewAt.Keys) _keysGrewAt = (keys.Count, obj.Scope.Log.Count);
    }

    private Literal.Map? ReadCreate()
    {
        if (ContentOf(0) is not { Count: 1 } content || content["do"] is not Literal.Map create) return null;
        return TypeOf(create, obj.Scope.Types) is null ? null : create;
    }

    /// <summary>The most entries that are decrypted for a question about moves or seals.</summary>
    public const int EntriesMax = 8;

    // Searched entries are decrypted again when the object is opened. Beyond this number, opening it now is cheaper.
    private const int SearchedMax = 256;

    private const int CachedMax = 3 * EntriesMax;
}
