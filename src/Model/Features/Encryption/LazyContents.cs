namespace Hhs.Model;

/// <summary>Opens the <see cref="DecryptedContents"/> of a private object when they are first needed. Until then, it asks their outline.</summary>
/// <param name="obj">The private object.</param>
/// <param name="keys">The encryption keys that this device has.</param>
/// <param name="open">Creates the contents.</param>
internal sealed class LazyContents(PrivateObject obj, Keyring keys, Func<DecryptedContents> open)
{
    private readonly ContentsOutline _outline = new(obj, keys);
    private bool _isPartlyRead;

    /// <summary>The contents, which may lack the newest entries. Null until they are opened.</summary>
    public DecryptedContents? Opened { get; private set; }

    /// <summary>The outline, or null once the contents are opened and read.</summary>
    public ContentsOutline? Outline => Opened is null || _isPartlyRead ? _outline : null;

    /// <inheritdoc cref="ContentsOutline.Create"/>
    public Literal.Map? Create => _outline.Create;

    /// <inheritdoc cref="DecryptedContents.MissingEpochs"/>
    public IReadOnlyCollection<ContentHash> MissingEpochs => Outline is { MayLackKeys: false } ? [] : Read().MissingEpochs;

    /// <inheritdoc cref="DecryptedContents.Moves"/>
    public IReadOnlyList<(ContentHash To, string Author)> Moves => Outline is { MayHaveMoved: false } ? [] : Read().Moves;

    /// <summary>Returns about how many entries a read of the contents would decrypt now, or else a read of the moves and missing epochs.</summary>
    public int BacklogFor(bool readsContents)
    {
        if (Create is null) return 0;
        if (Opened is null) return readsContents || _outline.MayLackKeys || _outline.MayHaveMoved ? obj.Scope.Log.Count : 0;
        Opened.CatchUp(entriesMax: 0);   // This notices new keys.
        return Opened.Backlog;
    }

    /// <summary>Returns the contents, after decrypting the entries that are due, up to a limit.</summary>
    public DecryptedContents Read(int entriesMax = int.MaxValue)
    {
        keys.CatchUp();
        Opened ??= open();
        Opened.CatchUp(entriesMax);
        _isPartlyRead = Opened.Backlog > 0;
        return Opened;
    }
}
