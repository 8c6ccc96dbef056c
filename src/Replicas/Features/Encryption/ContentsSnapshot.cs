namespace Hhs.Replicas;

/// <summary>Opens a member's contents from their stored snapshot, and creates the next one. Source: docs/internals/snapshots.md.</summary>
/// <param name="store">The store of snapshots, or null if there is none.</param>
internal sealed class ContentsSnapshot(ISnapshotStore? store)
{
    private (PrivateObject Outer, DecryptedContents Contents)? _opened;
    private (int Outer, int Inner) _saved;

    /// <summary>Raised when the contents have been opened. The handler must not read them.</summary>
    public event Action? Opened;

    public ISnapshotStore? Store => store;

    /// <summary>True if the contents have come from a snapshot.</summary>
    public bool IsRestored { get; private set; }

    /// <summary>The size of the snapshot that was last read or created, or 0.</summary>
    public int SavedBytes { get; private set; }

    /// <summary>The lengths of the encrypted and the decrypted log, or zeros while nobody reads the contents.</summary>
    public (int Outer, int Inner) Lengths => _opened is var (outer, contents) ? (outer.Scope.Log.Count, contents.Log.Count) : default;

    /// <summary>The number of entries that the next start would have to decrypt. After a late key, only the decrypted log has grown.</summary>
    public int UnsavedEntries => Math.Max(Lengths.Outer - _saved.Outer, Lengths.Inner - _saved.Inner);

    /// <summary>Returns the contents from the stored snapshot, or unread contents if there is no valid one.</summary>
    public DecryptedContents Open(PrivateObject obj, Keyring keyring, IReadOnlyList<MemberSecret> keys, Func<string> writingDevice)
    {
        var restored = TryRestore(obj, keyring, keys, writingDevice);
        var contents = restored ?? DecryptedContents.Unread(obj, keyring, writingDevice);
        IsRestored = restored is not null;
        _opened = (obj, contents);
        _saved = (Lengths.Outer - contents.Backlog, Lengths.Inner);
        Opened?.Invoke();
        return contents;
    }

    /// <summary>Returns an encrypted snapshot of the opened contents, or null. In both cases, the present entries count as saved.</summary>
    public byte[]? Create(IReadOnlyList<MemberSecret> keys)
    {
        var (obj, contents) = _opened!.Value;
        _saved = Lengths;
        if (contents.Save() is not { } plain) return null;
        byte[] encrypted = new SnapshotCipher(obj.Id, keys).Encrypt(plain);
        SavedBytes = encrypted.Length;
        return encrypted;
    }

    /// <summary>Decrypts some of the entries that no query has needed yet. Returns false if more remain.</summary>
    public bool TryCatchUp(int entriesMax)
    {
        var contents = _opened!.Value.Contents;
        contents.CatchUp(entriesMax);
        return contents.Backlog == 0;
    }

    private DecryptedContents? TryRestore(PrivateObject obj, Keyring keyring, IReadOnlyList<MemberSecret> keys, Func<string> writingDevice)
    {
        try
        {
            if (store?.Read(obj.Id) is not { } stored) return null;
            SavedBytes = stored.Length;
            byte[]? plain = new SnapshotCipher(obj.Id, keys).Decrypt(stored);
            return plain is null ? null : DecryptedContents.Restore(obj, keyring, plain, writingDevice);
        }
        catch (OutOfMemoryException)
        {
            return null;   // A replay needs no large array.
        }
    }
}
